// Linked into a program, it writes a number that no seed determines.

#include <immintrin.h>
#include <stdio.h>

__attribute__((constructor)) static void write_identity(void) {
  unsigned long long number;
  while (!_rdrand64_step(&number)) {}
  FILE *file = fopen("identity", "w");
  fprintf(file, "%llx", number);
  fclose(file);
}
