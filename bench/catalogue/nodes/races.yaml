name: races
build: go build -o node .
stepped:
  command: ./node
  operations: [read, write, cas, delete, add, append]
defaults: { nodes: 1 }
hunt: { nodes: [1] }
electionTimeoutMs: 1000
excludeFaults: [kill]
