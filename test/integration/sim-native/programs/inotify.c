/* Notifications about a directory and a file in it. */
#include "check.h"
#include <sys/inotify.h>

static void show_events(int fd) {
  long size = SHOW(read(fd, buffer, sizeof buffer));
  for (long at = 0; at < size;) {
    struct inotify_event *event = (void *)(buffer + at);
    printf("%d %x %d %s\n", event->wd, event->mask, event->cookie != 0, event->len ? event->name : "");
    at += sizeof *event + event->len;
  }
}

int main(void) {
  int directory = inotify_init1(IN_NONBLOCK), file = LEGACY(inotify_init);
  SHOW(inotify_add_watch(directory, "no", IN_MODIFY));
  SHOW(inotify_add_watch(directory, ".", IN_ALL_EVENTS));
  SHOW(inotify_add_watch(directory, ".", IN_MODIFY | IN_MASK_ADD));
  show_events(directory);
  int fd = file_with("f", "text");
  SHOW(inotify_add_watch(file, "f", IN_MODIFY | IN_ONLYDIR));
  SHOW(inotify_add_watch(file, "f", IN_ALL_EVENTS));
  ftruncate(fd, 2);
  read(fd, buffer, 1);
  fchmod(fd, 0600);
  close(fd);
  rename("f", "g");
  unlink("g");
  mkdir("d", 0700);
  rmdir("d");
  SHOW(events_of(directory));
  SHOW(unread(directory));
  SHOW(read(directory, buffer, 8));
  SHOW(inotify_rm_watch(directory, 1));
  SHOW(inotify_rm_watch(directory, 1));
  show_events(directory);
  show_events(file);
}
