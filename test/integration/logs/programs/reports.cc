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
    pthread_create(&thread, nullptr, add, nullptr);
    for (int i = 0; i < 1000000; i++) add(nullptr);
    pthread_join(thread, nullptr);
  }
}
