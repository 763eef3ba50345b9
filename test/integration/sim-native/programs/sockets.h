/* Shared by the programs about sockets. */
#include "check.h"
#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

struct address {
  union {
    struct sockaddr any;
    struct sockaddr_in v4;
    struct sockaddr_in6 v6;
  };
  socklen_t size;
};

static inline struct address address_of(const char *host, int port) {
  struct address made = {.v6 = {AF_INET6, htons(port)}, sizeof made.v6};
  if (inet_pton(AF_INET6, host, &made.v6.sin6_addr)) return made;
  return (struct address){.v4 = {AF_INET, htons(port), {inet_addr(host)}}, sizeof made.v4};
}

static inline int bind_to(int fd, const char *host, int port) {
  struct address address = address_of(host, port);
  return bind(fd, &address.any, address.size);
}

static inline int connect_to(int fd, const char *host, int port) {
  struct address address = address_of(host, port);
  return connect(fd, &address.any, address.size);
}

static inline int port_of(int fd) {
  struct address address = {.size = sizeof address.v6};
  return getsockname(fd, &address.any, &address.size) ?: ntohs(address.v4.sin_port);
}

static inline void show_host(struct address address) {
  char host[64] = "";
  getnameinfo(&address.any, address.size, host, sizeof host, 0, 0, NI_NUMERICHOST);
  puts(host);
}

static inline int option(int fd, int level, int name) {
  int value;
  return getsockopt(fd, level, name, &value, &(socklen_t){sizeof value}) ?: value;
}

static inline int set_option(int fd, int level, int name, int value) {
  return setsockopt(fd, level, name, &value, sizeof value);
}
