events:
  preset: etcd
  apply: 'applied (?<index>\d+) (?<value>\d+)'
