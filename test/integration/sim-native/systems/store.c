// A key-value store on one node, with a file for each key. Usage: store PORT, in a directory that contains `keys`.
// Unless it is compiled with -DFIXED, it acknowledges a write before the rename is durable.

#define _GNU_SOURCE
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static int keys;

static void require(int condition, const char *what) {
  if (condition) return;
  perror(what);
  exit(1);
}

static void put(const char *key, const char *value, int size) {
  int file = openat(keys, ".new", O_WRONLY | O_CREAT | O_TRUNC, 0600);
  require(write(file, value, size) == size && fsync(file) == 0, "write");
  close(file);
  require(renameat(keys, ".new", keys, key) == 0, "rename");
#ifdef FIXED
  require(fsync(keys) == 0, "fsync");
#endif
}

static int get(const char *key, char *value, int capacity) {
  int file = openat(keys, key, O_RDONLY);
  if (file < 0) return -1;
  int size = read(file, value, capacity);
  close(file);
  return size;
}

static void *serve(void *stream) {
  char line[512], method[8], key[128], value[4096];
  while (fgets(line, sizeof line, stream) && sscanf(line, "%7s /kv/%127s", method, key) == 2) {
    int size = 0;
    while (fgets(line, sizeof line, stream) && line[0] != '\r')
      if (strncasecmp(line, "content-length:", 15) == 0) size = atoi(line + 15);
    if (size > (int)sizeof value || (int)fread(value, 1, size, stream) != size) break;
    pthread_mutex_lock(&lock);
    if (strcmp(method, "PUT") == 0) put(key, value, size);
    else size = get(key, value, sizeof value);
    pthread_mutex_unlock(&lock);
    if (size < 0) dprintf(fileno(stream), "HTTP/1.1 404 Not Found\r\ncontent-length: 0\r\n\r\n");
    else dprintf(fileno(stream), "HTTP/1.1 200 OK\r\ncontent-length: %d\r\n\r\n%.*s", size, size, value);
  }
  fclose(stream);
  return NULL;
}

static void report_start(void) {
  FILE *output = fopen(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), "w");
  require(output != NULL && fchmod(fileno(output), 0644) == 0, "assertions");
  fputs("{\"antithesis_assert\":{\"id\":\"started\",\"message\":\"started\",\"assert_type\":\"reachability\","
        "\"display_type\":\"Reachable\",\"hit\":true,\"must_hit\":true,\"condition\":true}}\n", output);
  // Like the C++ SDK, it neither flushes nor closes the file.
}

int main(int count, char **args) {
  signal(SIGPIPE, SIG_IGN);
  keys = open("keys", O_RDONLY);
  require(count == 2 && fsync(keys) == 0, "keys");
  int listener = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  struct sockaddr_in address = {AF_INET, htons(atoi(args[1])), {htonl(INADDR_LOOPBACK)}};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  require(bind(listener, (void *)&address, sizeof address) == 0 && listen(listener, 64) == 0, "listen");
  report_start();
  for (;;) {
    FILE *stream = fdopen(accept(listener, NULL, NULL), "r");
    pthread_t thread;
    if (stream && pthread_create(&thread, NULL, serve, stream) == 0) pthread_detach(thread);
  }
}
