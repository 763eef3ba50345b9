// A store that reads the time for each request: by a direct system call if SETUP is "syscall".
#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static char keys[256][64], values[256][64];

int main(int argc, char **argv) {
  struct sockaddr_in address = {AF_INET, htons(atoi(argv[1])), {htonl(INADDR_LOOPBACK)}};
  int server = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(server, (void *)&address, sizeof address) || listen(server, 64)) return 1;
  for (;;) {
    char request[4096] = "", key[64], value[64];
    int client = accept(server, 0, 0), i = 0;
    struct timespec now;
    if (strcmp(getenv("SETUP"), "syscall")) clock_gettime(CLOCK_REALTIME, &now);
    else __asm__ volatile("syscall" : "=a"(on) : "a"(SYS_clock_gettime), "D"(0), "S"(&now) : "rcx", "r11", "memory");
    read(client, request, sizeof request - 1);
    int fields = sscanf(request, "%*s /%63[^/ ]/%63s", key, value);
    if (fields > 0) {
      while (i < 255 && *keys[i] && strcmp(keys[i], key)) i++;
      if (fields == 2) strcpy(keys[i], key), strcpy(values[i], value);
      dprintf(client, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n%s", *keys[i] ? values[i] : "null");
    }
    close(client);
  }
}
