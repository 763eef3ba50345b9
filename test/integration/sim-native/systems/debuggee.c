// A register to debug. Usage: debuggee PORT, in its data directory. It forgets its value when it
// restarts. Writing 7 ends a thread as a panic does in Rust, and writing 13 is a segmentation fault.

#define _GNU_SOURCE
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

static int stored = -1, journal, ticks, traps;
static char *mapped;

// Successive calls have the same registers, stack and clock.
static void tick(void) { __asm__ volatile("incl %0; xor %%eax, %%eax" : "+m"(ticks) : : "eax"); }

static void on_trap(int signal) { traps++; }

static void give_up(void) {
  // Without a mapped file, writes return before the simulator performs them. It notices at the next mmap.
  munmap(mapped, 1 << 30);
  mmap(NULL, 1, PROT_READ, MAP_PRIVATE, open("/bin/sh", O_RDONLY), 0);
  mapped = malloc(1);
  write(journal, "before\n", 7);
  fputs("thread 'connection' panicked at src/main.rs:1:1:\nunlucky\n", stderr);
  write(journal, "after\n", 6);
  pthread_exit(NULL);
}

static void put(int value) {
  double half = value / 2.0;
  if (value == 7) give_up();
  if (value == 13) __asm__ volatile("fault: movl $0, 0");
  dprintf(journal, "%d\n", value);
  *mapped = '0' + value;
  stored = value;
  for (ticks = 0; ticks < 4;) tick();
  __asm__ volatile("int3");
  // The child inherits the breakpoints.
  if (fork() == 0) tick(), _exit(0);
  int status;
  if (wait(&status) < 0 || status != 0) abort();
}

static void *serve(void *stream) {
  pthread_setname_np(pthread_self(), "connection");
  for (char line[512]; fgets(line, sizeof line, stream);) {
    int value;
    if (sscanf(line, "PUT /%*[^/]/%d", &value) == 1) {
      // The harness checks the client with a large value.
      if (value > 99) stored = value;
      else put(value);
    }
    while (fgets(line, sizeof line, stream) && line[0] != '\r') {}
    if (stored < 0) dprintf(fileno(stream), "HTTP/1.1 404 Not Found\r\ncontent-length: 0\r\n\r\n");
    else dprintf(fileno(stream), "HTTP/1.1 200 OK\r\ncontent-length: %d\r\n\r\n%d", snprintf(NULL, 0, "%d", stored), stored);
  }
  fclose(stream);
  return NULL;
}

int main(int count, char **args) {
  signal(SIGPIPE, SIG_IGN);
  signal(SIGTRAP, on_trap);
  journal = open("journal", O_WRONLY | O_CREAT | O_APPEND, 0600);
  symlink("journal", "link");
  int file = open("mapped", O_RDWR | O_CREAT, 0600);
  ftruncate(file, 1);
  mapped = mmap(NULL, 1 << 30, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  int listener = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  struct sockaddr_in address = {AF_INET, htons(atoi(args[1]))};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  if (bind(listener, (void *)&address, sizeof address) < 0 || listen(listener, 64) < 0) return 1;
  for (pthread_t thread;;) pthread_create(&thread, NULL, serve, fdopen(accept(listener, NULL, NULL), "r"));
}
