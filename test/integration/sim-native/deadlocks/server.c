// Responds to GET, and blocks each PUT on a lock.
#include <arpa/inet.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;

void put(void) {
  pthread_mutex_lock(&mutex); // waits
}

void *serve(void *client) {
  char request[4096];
  while (read((long)client, request, sizeof request) > 0) {
    if (request[0] == 'P') put(); // calls
    dprintf((long)client, "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nnull");
  }
  return NULL;
}

int main(int argc, char **argv) {
  struct sockaddr_in address = {AF_INET, htons(atoi(argv[1])), {htonl(INADDR_LOOPBACK)}};
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (void *)&address, sizeof address) || listen(listener, 64)) return 1;
  pthread_mutex_lock(&mutex);
  for (pthread_t thread;;) pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, 0, 0));
}
