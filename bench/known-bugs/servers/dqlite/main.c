// A dqlite node without role management. Node 1 bootstraps the cluster.
// Arguments: ID ADDRESS DIR ELECTION_TIMEOUT_MS SNAPSHOT TRAILING BUSY_TIMEOUT_MS

#include <dqlite.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

static dqlite_node *node;

static void check(int status) {
  if (status == 0) return;
  fprintf(stderr, "fatal: error %d: %s\n", status, dqlite_node_errmsg(node));
  exit(1);
}

int main(int argc, char **argv) {
  if (argc != 8) return 2;
  signal(SIGPIPE, SIG_IGN);
  sigset_t stop;
  sigemptyset(&stop);
  sigaddset(&stop, SIGTERM);
  sigprocmask(SIG_BLOCK, &stop, NULL);

  check(dqlite_node_create(atoi(argv[1]), argv[2], argv[3], &node));
  check(dqlite_node_set_bind_address(node, argv[2]));
  // The election timeout is 15 times the latency.
  check(dqlite_node_set_network_latency_ms(node, atoi(argv[4]) / 15));
  check(dqlite_node_set_snapshot_params(node, atoi(argv[5]), atoi(argv[6])));
  check(dqlite_node_set_busy_timeout(node, atoi(argv[7])));
  check(dqlite_node_start(node));

  int received;
  sigwait(&stop, &received);
  check(dqlite_node_stop(node));
  dqlite_node_destroy(node);
}
