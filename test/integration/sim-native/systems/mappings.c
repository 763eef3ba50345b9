// Registers in a mapped file. Usage: mappings PORT, in its data directory. It also counts writes in
// every kind of memory that a plain fork shares, wipes or drops, and aborts if two counts differ.
// Writing -1 never returns.

#define _GNU_SOURCE
#include <assert.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/wait.h>
#include <unistd.h>

#define RW (PROT_READ | PROT_WRITE)
#define PAGE 4096
#define KEYS 1009

static volatile int *anonymous, *segment, *protected, *wiped, *dropped, *view, *private;
static long *registers;
static int writes, file, wake[2], done[2];
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

static void *advised(int advice) {
  void *page = mmap(NULL, PAGE, RW, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  madvise(page, PAGE, advice);
  return page;
}

static void count_write(void) {
  assert(*view == writes && *private == writes && private[PAGE / sizeof(int)]++ == writes);
  writes++;
  pwrite(file, &writes, sizeof writes, 0);
  char byte = 0;
  write(wake[1], &byte, 1);
  read(done[0], &byte, 1);
  assert(*anonymous == writes && *segment == writes && ++*wiped == writes && ++*dropped == writes);
  assert(write(file, (void *)protected, 1) < 0);
  mprotect((void *)protected, PAGE, RW);
  assert(++*protected == writes);
  mprotect((void *)protected, PAGE, PROT_NONE);
  if (fork() == 0) _exit(*wiped);
  int status;
  assert(wait(&status) > 0 && status == 0);
}

static void *serve(void *stream) {
  for (char line[512], key[64]; fgets(line, sizeof line, stream);) {
    long value;
    int fields = sscanf(line, "%*s /%63[^/ ]/%ld", key, &value);
    unsigned hash = 0;
    for (char *c = key; fields > 0 && *c; c++) hash = 31 * hash + *c;
    pthread_mutex_lock(&lock);
    for (volatile long i = 0; fields == 2 && value == -1;) i++;
    if (fields == 2) count_write(), registers[hash % KEYS] = value + 1;
    value = registers[hash % KEYS] - 1;
    pthread_mutex_unlock(&lock);
    while (fgets(line, sizeof line, stream) && line[0] != '\r') {}
    if (value < 0) dprintf(fileno(stream), "HTTP/1.1 404 Not Found\r\ncontent-length: 0\r\n\r\n");
    else dprintf(fileno(stream), "HTTP/1.1 200 OK\r\ncontent-length: %d\r\n\r\n%ld", snprintf(NULL, 0, "%ld", value), value);
  }
  fclose(stream);
  return NULL;
}

int main(int count, char **args) {
  signal(SIGPIPE, SIG_IGN);
  int data = open("registers", O_RDWR | O_CREAT, 0600);
  ftruncate(data, KEYS * sizeof(long));
  registers = mmap(NULL, 1 << 30, RW, MAP_SHARED, data, 0);
  file = open("count", O_RDWR | O_CREAT | O_TRUNC, 0600);
  ftruncate(file, 2 * PAGE);
  view = mmap(NULL, PAGE, PROT_READ, MAP_SHARED, open("count", O_RDONLY), 0);
  private = mmap(NULL, 4 * PAGE, RW, MAP_PRIVATE, file, 0);
  anonymous = mmap(NULL, 1 << 30, RW, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  protected = mmap(NULL, PAGE, PROT_NONE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  segment = shmat(shmget(IPC_PRIVATE, PAGE, IPC_CREAT | 0600), NULL, 0);
  wiped = advised(MADV_WIPEONFORK);
  dropped = advised(MADV_DONTFORK);
  pipe(wake);
  pipe(done);
  if (fork() == 0) {
    for (char byte; read(wake[0], &byte, 1) == 1; write(done[1], &byte, 1)) ++*anonymous, ++*segment;
    return 0;
  }
  int listener = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  struct sockaddr_in address = {AF_INET, htons(atoi(args[1])), {htonl(INADDR_LOOPBACK)}};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  if (bind(listener, (void *)&address, sizeof address) < 0 || listen(listener, 64) < 0) return 1;
  for (pthread_t thread;;) pthread_create(&thread, NULL, serve, fdopen(accept(listener, NULL, NULL), "r"));
}
