/* IPv6 and dual-stack sockets, shared ports, name resolution and interfaces. */
#include "sockets.h"
#include <ifaddrs.h>
#include <net/if.h>

static int tcp(const char *host) { return socket(address_of(host, 0).any.sa_family, SOCK_STREAM, 0); }

static void show_connection(const char *bound, const char *dialled) {
  int listener = tcp(bound), client = tcp(dialled);
  struct address address = {.size = 28};
  if (SHOW(bind_to(listener, bound, 0) ?: listen(listener, 1))) return;
  SHOW(connect_to(client, dialled, port_of(listener)));
  accept(listener, &address.any, &address.size);
  show_host(address);
  address.size = 28;
  getpeername(client, &address.any, &address.size);
  show_host(address);
}

static void shared_ports(void) {
  int v4 = tcp("0.0.0.0"), v6 = tcp("::");
  bind_to(v4, "127.0.0.1", 0);
  SHOW(bind_to(v6, "::", port_of(v4)));
  SHOW(set_option(v6, SOL_IPV6, IPV6_V6ONLY, 1));
  SHOW(bind_to(v6, "::ffff:127.0.0.1", 0));
  SHOW(bind_to(v6, "::", port_of(v4)));
  for (int i = 0, port = 0; i < 2; i++) {
    int fd = tcp("0.0.0.0");
    set_option(fd, SOL_SOCKET, SO_REUSEPORT, 1);
    SHOW(bind_to(fd, "127.0.0.1", port) ?: listen(fd, 1));
    port = port_of(fd);
  }
}

static void interfaces(void) {
  struct ifaddrs *one;
  SHOW(getifaddrs(&one));
  for (; one; one = one->ifa_next) {
    struct sockaddr_in *address = (void *)one->ifa_addr;
    if (!address || address->sin_family != AF_INET) continue;
    if (address->sin_addr.s_addr == htonl(INADDR_LOOPBACK)) printf("%s %x\n", one->ifa_name, one->ifa_flags);
  }
  int fd = tcp("0.0.0.0");
  struct ifreq list[32];
  SHOW(ioctl(fd, SIOCGIFCONF, &(struct ifconf){sizeof list, {(char *)list}}));
  show_host((struct address){.any = list->ifr_addr, 16});
  SHOW(ioctl(fd, SIOCGIFFLAGS, list) ?: list->ifr_flags);
  SHOW(ioctl(fd, SIOCGIFNETMASK, list) ?: list->ifr_addr.sa_data[2] & 255);
  SHOW(if_nametoindex("lo"));
  SHOW(if_nametoindex("absent"));
}

int main(void) {
  show_connection("::1", "::1");
  show_connection("::ffff:127.0.0.1", "127.0.0.1");
  show_connection("127.0.0.1", "::ffff:127.0.0.1");
  shared_ports();
  interfaces();
  struct addrinfo *found;
  SHOW(getaddrinfo("localhost", "80", &(struct addrinfo){.ai_family = AF_INET}, &found));
  show_host((struct address){.any = *found->ai_addr, 16});
}
