# An image of the chat. In the root of the repository: docker build --file add-ons/examples/chat/deploy/Dockerfile --tag chat .
FROM node:26-slim AS build
WORKDIR /source
# fetch the packages before the sources are copied, so that a change of the sources does not download them again
COPY package.json pnpm-lock.yaml pnpm-workspace.yaml ./
RUN npx --yes pnpm@12.32.0 fetch
COPY . .
# this downloads nothing, and only links the packages
RUN npx --yes pnpm@12.32.0 install --frozen-lockfile --offline
RUN npx rolldown add-ons/examples/chat/main.ts --platform node --dir /bundle && cp add-ons/examples/chat/page.* /bundle

FROM node:26-slim
WORKDIR /app
COPY --from=build /bundle .
# with NODE_ENV=production, a container that lacks its discovery fails, and does not become a cluster of its own
ENV NODE_ENV=production HOST=0.0.0.0 PORT=8080
# a new Docker volume at /data gets the owner of this folder, so GOSSIP_DIRECTORY=/data is writable
RUN mkdir /data && chown 1000:1000 /data
# the user "node". Kubernetes needs the number for runAsNonRoot
USER 1000
EXPOSE 8080
# start Node.js directly: npm and shells do not pass SIGTERM on, and the node could not hand its data over
CMD ["node", "main.js"]
