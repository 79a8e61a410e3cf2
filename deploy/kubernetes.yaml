# Three nodes with a volume each. kubectl apply -f kubernetes.yaml
apiVersion: v1
kind: Service
metadata:
  name: gossip
spec:
  # headless: the name resolves to the addresses of all pods
  clusterIP: None
  # the nodes must find each other before they are ready
  publishNotReadyAddresses: true
  selector:
    app: gossip
  ports:
    - { name: gossip-udp, port: 7946, protocol: UDP }
    - { name: gossip-tcp, port: 7946, protocol: TCP }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: gossip
spec:
  serviceName: gossip
  replicas: 3
  # all pods start at once; an update still replaces them one by one
  podManagementPolicy: Parallel
  # wait until the new node has received the data of the others, before the next one is replaced
  minReadySeconds: 10
  selector:
    matchLabels:
      app: gossip
  template:
    metadata:
      labels:
        app: gossip
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "8080"
    spec:
      # longer than the leave of a node, which takes at most 5 s
      terminationGracePeriodSeconds: 30
      securityContext:
        fsGroup: 1000
      containers:
        - name: app
          image: your-registry/your-app:1
          env:
            - { name: GOSSIP_SEEDS, value: "gossip:7946" }
            # kubectl create secret generic gossip --from-literal=keys="$(openssl rand -base64 32)"
            - name: GOSSIP_KEYS
              valueFrom: { secretKeyRef: { name: gossip, key: keys } }
            - { name: GOSSIP_DIRECTORY, value: /data }
            - name: GOSSIP_ADVERTISE
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
          ports:
            - { name: gossip-udp, containerPort: 7946, protocol: UDP }
            - { name: gossip-tcp, containerPort: 7946, protocol: TCP }
            - { name: http, containerPort: 8080 }
          readinessProbe:
            httpGet: { path: /ready, port: http }
            periodSeconds: 2
          livenessProbe:
            httpGet: { path: /live, port: http }
          resources:
            requests: { cpu: 100m, memory: 192Mi }
            limits: { memory: 384Mi }
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
---
# a drain of machines stops at most one node at a time
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: gossip
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: gossip
