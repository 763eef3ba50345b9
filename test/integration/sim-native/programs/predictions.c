/* Random sequences of the calls that the shim may return from without a round trip. */
#include "sockets.h"
#include <pthread.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/inotify.h>

enum { SOCKET, READER, WRITER, REGULAR, DUPLICATE, SLOTS };
static int fds[SLOTS], epolls[2], listener, peer;

static int draw(int bound) {
  static unsigned long state = 1;
  state = state * 6364136223846793005 + 1442695040888963407;
  return (state >> 33) % bound;
}

static void open_all(void) {
  peer = socket(AF_INET, SOCK_STREAM, 0);
  connect_to(peer, "127.0.0.1", port_of(listener));
  await(listener, POLLIN);
  fds[SOCKET] = accept4(listener, 0, 0, SOCK_NONBLOCK);
  pipe2(fds + READER, O_NONBLOCK);
  fds[REGULAR] = file_with("file", "contents");
  fds[DUPLICATE] = -1;
  epolls[0] = epoll_create1(0);
  epolls[1] = draw(2) ? epoll_create1(0) : dup(epolls[0]);
  int has_input = draw(2), has_ended = draw(3) == 0;
  if (has_input) write(peer, "hello", 5);
  if (has_ended) shutdown(peer, SHUT_WR);
  if (has_input || has_ended) await(fds[SOCKET], has_ended ? POLLRDHUP : POLLIN);
}

static int ready_slots(int epoll) {
  struct epoll_event events[16];
  int slots = 0;
  for (int i = epoll_wait(epoll, events, 16, 0); i-- > 0;) slots |= 1 << events[i].data.u32;
  return slots;
}

static void step(void) {
  int slot = draw(3) ? draw(SLOTS) : SOCKET, fd = fds[slot], epoll = epolls[draw(2)], choice = draw(3);
  struct epoll_event event = {draw(3) ? EPOLLIN : EPOLLOUT, {.u32 = slot}};
  switch (draw(20)) {
  case 0 ... 2:
    if (slot == REGULAR || fcntl(fd, F_GETFL) & O_NONBLOCK) SHOW_READ(read(fd, buffer, choice ? 100 : 2));
    break;
  case 3: SHOW_READ(recv(fd, buffer, 100, MSG_DONTWAIT | (choice ? 0 : MSG_PEEK))); break;
  case 4 ... 5: SHOW(choice ? write(fd, "abc", 3) : send(fd, "de", 2, 0)); break;
  case 6: SHOW(choice ? lseek(fd, choice, SEEK_SET) : pwrite(fds[REGULAR], "xy", 2, 3)); break;
  case 7: SHOW(choice ? fcntl(fd, F_SETFL, fcntl(fd, F_GETFL) ^ O_NONBLOCK) : ioctl(fd, FIONBIO, &slot)); break;
  case 8: SHOW(fcntl(fd, F_GETFL) & (O_ACCMODE | O_NONBLOCK)); break;
  case 9 ... 12: SHOW(epoll_ctl(epoll, draw(2) ? EPOLL_CTL_ADD : 1 + choice, fd, &event)); break;
  case 13 ... 15: SHOW(ready_slots(epoll)); break;
  case 16:
    SHOW(set_option(fd, IPPROTO_TCP, TCP_KEEPCNT, choice));
    SHOW(choice ? option(fd, IPPROTO_TCP, TCP_KEEPCNT) : option(fd, SOL_SOCKET, SO_ERROR));
    break;
  case 17: SHOW(choice ? ioctl(fd, TCGETS, buffer) : accept(listener, 0, 0)); break;
  case 18:
    if (fds[DUPLICATE] < 0) fds[DUPLICATE] = fcntl(fd, F_DUPFD, 100);
    break;
  default: SHOW(close(fd));
  }
}

static int counter, loop;

static void *wait_for_event(void *data) {
  struct epoll_event events[2] = {0};
  *(long *)data = epoll_wait(loop, events, 2, -1) == 1 && events[0].events == EPOLLIN ? events[0].data.u64 : -1;
  return 0;
}

/* An event loop that is woken through an eventfd, while it waits or before. */
static void wake_loop(int flags) {
  long seen, added, taken = 0;
  pthread_t waiter;
  counter = eventfd(0, EFD_NONBLOCK);
  loop = epoll_create1(0);
  int alias = dup(loop);
  struct epoll_event ready, event = {EPOLLIN | flags, {.u64 = 0x1122334480000002}};
  epoll_ctl(alias, EPOLL_CTL_ADD, counter, &event);
  for (int i = 0; i < 120; i++) {
    switch (draw(6)) {
    case 0: SHOW(read(counter, &taken, 8) < 0 ? -1 : taken); break;
    case 1: SHOW(epoll_wait(draw(2) ? loop : alias, &ready, 1, 0)); break;
    case 2: SHOW(write(counter, &(long){draw(3)}, draw(5) ? 8 : 4) < 0); epoll_wait(loop, &ready, 1, 0); break;
    case 3: added = 1; SHOW(write(counter, &added, 8)); break;
    default:
      if (flags & EPOLLONESHOT) epoll_ctl(loop, EPOLL_CTL_MOD, counter, &event);
      if (draw(2)) read(counter, &taken, 8);
      /* Otherwise the waiter could return before the write, whose event would then remain. */
      if (flags & EPOLLET) epoll_wait(loop, &ready, 1, 0);
      pthread_create(&waiter, 0, wait_for_event, &seen);
      if (draw(3)) usleep(50);
      added = 1 + draw(3);
      SHOW(write(counter, &added, 8));
      pthread_join(waiter, 0);
      SHOW(seen);
    }
  }
  close(counter);
  close(loop);
  close(alias);
}

/* Each of these could notice a write that is still queued. */
static void observe_writes(void) {
  int fd = file_with("mapped", "old"), other = open("mapped", O_RDONLY);
  char *mapped = mmap(0, 3, PROT_READ, MAP_SHARED, other, 0);
  write(fd, "new", 3);
  SHOW(mapped[0] == 'n');
}

static void watch_writes(void) {
  int fd = file_with("watched", ""), epoll = epoll_create1(0), watcher = inotify_init1(0);
  inotify_add_watch(watcher, "watched", IN_MODIFY | IN_CLOSE_WRITE);
  epoll_ctl(epoll, EPOLL_CTL_ADD, watcher, &(struct epoll_event){EPOLLIN});
  write(fd, "x", 1);
  SHOW(ready_slots(epoll));
  read(watcher, buffer, 100);
  SHOW(ready_slots(epoll));
  close(fd);
  SHOW(ready_slots(epoll));
}

static void fill_pipe_of_child(void) {
  int ends[2], count = 0;
  pipe2(ends, O_NONBLOCK);
  int child = fork();
  if (child == 0) pause();
  close(ends[0]);
  while (write(ends[1], buffer, 4096) > 0) count++;
  SHOW(count);
  kill(child, SIGKILL);
  reap();
  SHOW(write(ends[1], buffer, 1));
}

int main(void) {
  signal(SIGPIPE, SIG_IGN);
  listener = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  bind_to(listener, "127.0.0.1", 0);
  listen(listener, 1);
  for (int round = 0; round < 150; round++) {
    open_all();
    for (int i = 0; i < 40; i++) step();
    for (int slot = 0; slot < SLOTS; slot++) close(fds[slot]);
    for (int i = 0; i < 2; i++) close(epolls[i]);
    close(peer);
  }
  wake_loop(0);
  wake_loop(EPOLLET);
  wake_loop(EPOLLONESHOT);
  fill_pipe_of_child();
  IN_CHILD(observe_writes());
  reap();
  watch_writes();
}
