#include <cassert>
#include <cstdlib>
#include <cstring>
#include <pthread.h>
#include <stdexcept>

int count;
void *add(void *) { count++; return nullptr; }

int main(int argc, char **argv) {
  auto is = [&](const char *name) { return strcmp(argv[1], name) == 0; };
  char *freed = (char *)malloc(8);
  free(freed);
  assert(!is("assert"));
  if (is("throw")) throw std::runtime_error("no entry");
  if (is("free")) free(freed);
  if (is("use")) return freed[1];
  if (is("overflow")) count = 2147483647 + argc;
  if (is("race")) {
    pthread_t thread;
    // The sanitizer can miss simultaneous accesses. A relaxed flag orders them without synchronizing.
    static int done;
    pthread_create(&thread, nullptr, [](void *) -> void * {
      add(nullptr);
      __atomic_store_n(&done, 1, __ATOMIC_RELAXED);
      return nullptr;
    }, nullptr);
    while (!__atomic_load_n(&done, __ATOMIC_RELAXED)) sched_yield();
    add(nullptr);
    pthread_join(thread, nullptr);
  }
}
