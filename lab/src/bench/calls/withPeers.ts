/** The sides of `pnpm bench calls` that use gRPC and NATS. Both send JSON, and check no schema. */
import * as Grpc from "@grpc/grpc-js"
import * as Nats from "@nats-io/transport-node"
import { once } from "node:events"
import { promisify } from "node:util"
import { elementsOf, host, type Job, type Program } from "./orders.ts"

const toBytes = (job: Job): Buffer => Buffer.from(JSON.stringify(job))
const toJob = (bytes: Buffer): Job => JSON.parse(bytes.toString())

const method = (path: string, responseStream: boolean): Grpc.MethodDefinition<Job, Job> => ({
  path,
  requestStream: false,
  responseStream,
  requestSerialize: toBytes,
  requestDeserialize: toJob,
  responseSerialize: toBytes,
  responseDeserialize: toJob
})

const service = { run: method("/jobs/Run", false), many: method("/jobs/Many", true) }

export const grpc: Program = {
  serve: (ports, index) => {
    const server = new Grpc.Server()
    server.addService(service, {
      run: (call: Grpc.ServerUnaryCall<Job, Job>, answer: Grpc.sendUnaryData<Job>) => answer(null, call.request),
      many: async (call: Grpc.ServerWritableStream<Job, Job>) => {
        for (const element of elementsOf(call.request)) {
          const hasRoom = call.write(element)
          if (!hasRoom) await once(call, "drain")
        }
        call.end()
      }
    })
    return promisify(server.bindAsync.bind(server))(`${host}:${ports[index]}`, Grpc.ServerCredentials.createInsecure())
  },
  connect: async (ports) => {
    const target = `ipv4:${ports.map((port) => `${host}:${port}`).join(",")}`
    const client = new Grpc.Client(target, Grpc.credentials.createInsecure(), {
      "grpc.enable_http_proxy": 0,
      "grpc.service_config": JSON.stringify({ loadBalancingConfig: [{ round_robin: {} }] })
    })
    return {
      call: (job) =>
        new Promise((resolve, reject) => {
          client.makeUnaryRequest(
            service.run.path,
            toBytes,
            toJob,
            job,
            (error, answer) => error ? reject(error) : resolve(answer!)
          )
        }),
      stream: async (job) =>
        (await Array.fromAsync(client.makeServerStreamRequest(service.many.path, toBytes, toJob, job))).length
    }
  }
}

/** The workers form a queue group. A stream has no back-pressure, unlike at the other sides. */
export const nats: Program = {
  serve: async ([port]) => {
    const connection = await Nats.connect({ servers: `${host}:${port}` })
    const answer = (subject: string, answersTo: (job: Job) => Iterable<Job>): void => {
      connection.subscribe(subject, {
        queue: "workers",
        callback: (_, message) => {
          for (const job of answersTo(message.json<Job>())) message.respond(JSON.stringify(job))
        }
      })
    }
    answer("run", (job) => [job])
    answer("many", elementsOf)
    await connection.flush()
  },
  connect: async ([port]) => {
    const connection = await Nats.connect({ servers: `${host}:${port}` })
    return {
      call: async (job) => (await connection.request("run", JSON.stringify(job), { timeout: 30_000 })).json<Job>(),
      stream: async (job) => {
        const reply = Nats.createInbox()
        const answers = connection.subscribe(reply, { max: job.id })
        connection.publish("many", JSON.stringify(job), { reply })
        return (await Array.fromAsync(answers, (message) => message.json<Job>())).length
      }
    }
  }
}
