/** Redis's limits for hunts. `maxmemory` stays unset: an evicted key would count as lost. */

export const limits = {
  'repl-backlog-size': ['16kb'],
  'client-output-buffer-limit': ['replica 256kb 0 0'],
  'auto-aof-rewrite-min-size': ['4kb', '64kb'],
  'list-max-listpack-size': [1, 4],
  'list-compress-depth': [1],
  'set-max-intset-entries': [2],
};
