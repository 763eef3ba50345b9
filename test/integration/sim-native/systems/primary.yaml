name: rust-primary
options: { mode: correct }
command: ./primary {mode} {client} {peer} {first.peer}
leads: { run: 'echo {node}', has: n1 }
client:
  program: ./primary client {host}:{port}
excludeFaults: [kill]
