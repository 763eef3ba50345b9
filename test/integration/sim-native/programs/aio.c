/* Linux AIO on files. */
#include "check.h"
#include <linux/aio_abi.h>
#include <sys/eventfd.h>

static aio_context_t context;
static struct io_event events[4];

static struct iocb *request(int command, int fd, const void *at, long size, long offset) {
  struct iocb *made = malloc(sizeof *made);
  *made = (struct iocb){.aio_data = (1UL << 62) + 1, .aio_lio_opcode = command, .aio_fildes = fd,
                        .aio_buf = (long)at, .aio_nbytes = size, .aio_offset = offset};
  return made;
}

static long take(long least) { return RAW(io_getevents, context, least, 4L, events, 0L); }
static long run(struct iocb *one) { return RAW(io_submit, context, 1L, &one) < 0 ? -1 : take(1) == 1 ? events[0].res : -1000; }

int main(void) {
  int fd = file_with("f", "old text"), counter = eventfd(0, 0);
  SHOW(RAW(io_setup, 0, &context));
  SHOW(RAW(io_setup, 4, &context));
  SHOW(RAW(io_setup, 4, &context));
  /* libaio reads the header of the ring. */
  SHOW(((unsigned *)context)[2]);
  SHOW(take(0));
  SHOW(take(5));
  SHOW(RAW(io_getevents, context, 1L, 1L, events, &(struct timespec){0, 1000}));

  struct iocb *durable = request(IOCB_CMD_PWRITE, fd, "new", 3, 0);
  durable->aio_rw_flags = RWF_DSYNC;
  durable->aio_flags = IOCB_FLAG_RESFD;
  SHOW((durable->aio_resfd = fd, run(durable)));
  SHOW((durable->aio_resfd = counter, RAW(io_submit, context, 1L, &durable)));
  SHOW(await(counter, POLLIN));
  SHOW(take(0));
  SHOW(events[0].data);
  SHOW(events[0].obj == (long)durable);
  SHOW(run(request(IOCB_CMD_PWRITEV, fd, (struct iovec[]){{"a", 1}, {"bc", 2}}, 2, 9)));
  SHOW_READ(run(request(IOCB_CMD_PREAD, fd, buffer, 99, 0)));
  SHOW_READ(run(request(IOCB_CMD_PREADV, fd, &(struct iovec){buffer, 4}, 1, 4)));
  SHOW(lseek(fd, 0, SEEK_CUR));
  SHOW(run(request(IOCB_CMD_PREAD, fd, buffer, 1, -1)));
  SHOW(run(request(IOCB_CMD_PWRITE, fd, (void *)8, 1, 0)));
  SHOW(run(request(IOCB_CMD_PWRITE, open("f", O_RDONLY), "x", 1, 0)));

  struct iocb *syncs[] = {request(IOCB_CMD_FSYNC, fd, 0, 0, 0), request(IOCB_CMD_FDSYNC, fd, 0, 0, 0), request(IOCB_CMD_FSYNC, 99, 0, 0, 0)};
  SHOW(RAW(io_submit, context, 3L, syncs));
  SHOW(take(2));
  IN_CHILD(SHOW(take(0)));
  reap();
  SHOW(RAW(io_submit, context, 1L, syncs));
  SHOW(RAW(io_destroy, context));
  SHOW(take(0));
}
