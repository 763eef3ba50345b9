/* UDP: the control messages that QUIC uses. */
#include "sockets.h"

static long send_with(int fd, struct address to, int level, int type, const void *data, int size) {
  struct { struct cmsghdr header; char data[32]; } control = {{CMSG_LEN(size), level, type}};
  memcpy(control.data, data, size);
  return sendmsg(fd, &(struct msghdr){&to, to.size, &(struct iovec){"x", 1}, 1, &control, CMSG_SPACE(size)}, 0);
}

static void show_received(int fd, int capacity) {
  unsigned char control[128] = {0};
  struct address from = {.size = sizeof from.v6};
  struct msghdr in = {&from, from.size, &(struct iovec){buffer, 9}, 1, control, capacity};
  SHOW(recvmsg(fd, &in, 0));
  SHOW(in.msg_flags);
  for (int i = 0; i < in.msg_controllen; i++) printf("%x ", control[i]);
  show_host(from);
}

int main(void) {
  int server = socket(AF_INET, SOCK_DGRAM, 0), client = socket(AF_INET, SOCK_DGRAM, 0);
  bind_to(server, "127.0.0.1", 0);
  struct address to = address_of("127.0.0.1", port_of(server));
  SHOW(send_with(client, to, SOL_IP, IP_TOS, &(int){2}, 4));
  show_received(server, 128);
  SHOW(set_option(server, SOL_IP, IP_PKTINFO, 1));
  struct in_pktinfo source = {.ipi_spec_dst = {inet_addr("127.0.0.2")}};
  SHOW(send_with(client, to, SOL_IP, IP_PKTINFO, &source, 4));
  for (int capacity = 8; capacity <= 48; capacity += 10) {
    SHOW(send_with(client, to, SOL_IP, IP_PKTINFO, &source, sizeof source));
    show_received(server, capacity);
  }

  int dual = socket(AF_INET6, SOCK_DGRAM, 0);
  bind_to(dual, "::ffff:127.0.0.1", 0);
  SHOW(set_option(dual, SOL_IPV6, IPV6_RECVPKTINFO, 1));
  SHOW(set_option(dual, SOL_IPV6, IPV6_RECVTCLASS, 1));
  SHOW(set_option(dual, SOL_IPV6, IPV6_DONTFRAG, 1));
  SHOW(set_option(dual, SOL_IP, IP_PKTINFO, 1));
  to = address_of("::ffff:127.0.0.1", port_of(dual));
  SHOW(send_with(dual, to, SOL_IPV6, IPV6_PKTINFO, &(struct in6_pktinfo){to.v6.sin6_addr}, 20));
  show_received(dual, 128);
}
