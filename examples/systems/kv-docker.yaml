# The store of kv-server.js, with one Docker container per node, on Linux. For Podman, replace docker in `engine` and `command`.
name: kv-docker
engine: docker                                # kills and pauses go through it
command: >-
  docker run --rm --name {container} --network host -v ./kv-server.js:/kv-server.js:ro -v {dir}:/data node:26-alpine
  node /kv-server.js --name={node} --data=/data --host={client.host} --port={client.port} --peer-port={peer.port} {peers}
peers: --peer={node}={host}:{port}
files: [kv-server.js]
leads: { GET: /status, has: '"leader":"{node}"' }
client:
  read: { GET: '/kv/{key}' }
  write: { PUT: '/kv/{key}', body: '{value}' }
  cas: { POST: '/kv/{key}', body: '{"from":{from},"to":{to}}', no: 409 }
  refused: [421, 503]
