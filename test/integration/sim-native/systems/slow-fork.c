/* Preloaded into a worker, whose forks then take as long as on an overloaded machine. */
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

static void delay(void) { usleep(600000); }

__attribute__((constructor)) static void install(void) {
  unsetenv("LD_PRELOAD");
  pthread_atfork(delay, 0, 0);
}
