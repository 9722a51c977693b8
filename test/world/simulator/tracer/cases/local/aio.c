/* Linux's native AIO. */

#include "../cases.h"

#include <linux/aio_abi.h>
#include <linux/magic.h>
#include <sys/vfs.h>

static aio_context_t context;
static struct io_event events[4];
static int file;

static void set_up(void) {
  file = open("file", O_RDWR | O_CREAT, 0600);
  SHOW(syscall(SYS_io_setup, 4, &context));
}

static struct iocb request(int opcode, const void *buffer, size_t length, off_t offset) {
  return (struct iocb){.aio_data = 100 + opcode,
                       .aio_lio_opcode = opcode,
                       .aio_fildes = file,
                       .aio_buf = (uintptr_t)buffer,
                       .aio_nbytes = length,
                       .aio_offset = offset};
}

static long submit(struct iocb iocb) { return syscall(SYS_io_submit, context, 1L, (struct iocb *[]){&iocb}); }

static long fetch(long least, long timeout_ms) {
  long count = syscall(SYS_io_getevents, context, least, (long)COUNT_OF(events), events, &MILLISECONDS(timeout_ms));
  for (long i = 0; i < count; i++) printf("event %d: %d\n", (int)events[i].data, (int)events[i].res);
  return count;
}

static long await_one(void) { return fetch(1, LONG_MS); }

CASE(buffered_aio_completes_in_order_within_the_submission) {
  set_up();
  char text[9] = "";
  struct iocb all[] = {request(IOCB_CMD_PWRITE, "abcd", 4, 0),
                       request(IOCB_CMD_PWRITEV, (struct iovec[]){{"X", 1}, {"YZ", 2}}, 2, 3),
                       request(IOCB_CMD_PREAD, text, 8, 1), request(99, NULL, 0, 0)};
  all[0].aio_rw_flags = RWF_DSYNC;
  SHOW(syscall(SYS_io_submit, context, 4L, (struct iocb *[]){all, all + 1, all + 2, all + 3}));
  puts(text);
  SHOW(fetch(4, 1));
  SHOW(events[1].obj == (uintptr_t)&all[1]);
  SHOW(fetch(0, LONG_MS));
  SHOW(lseek(file, 0, SEEK_CUR));
}

CASE(aio_signals_its_eventfd_and_outlasts_its_descriptor) {
  static _Alignas(4096) char block[4096] = "direct";
  set_up();
  // If the file system lacks O_DIRECT, the results are the same.
  fcntl(file, F_SETFL, O_DIRECT);
  struct iocb iocb = request(IOCB_CMD_PWRITE, block, sizeof block, 0);
  iocb.aio_flags = IOCB_FLAG_RESFD;
  iocb.aio_resfd = eventfd(0, 0);
  SHOW(submit(iocb));
  close(file);
  eventfd_t count;
  SHOW(eventfd_read(iocb.aio_resfd, &count));
  SHOW(fetch(count, 0));
  file = open("file", O_RDONLY);
  SHOW(submit(request(IOCB_CMD_PREADV, &(struct iovec){block + 6, 3}, 1, 0)));
  SHOW(submit(request(IOCB_CMD_FSYNC, NULL, 0, 0)));
  SHOW(syscall(SYS_io_destroy, context));
  puts(block);
}

CASE(direct_aio_takes_only_whole_sectors) {
  static _Alignas(4096) char block[4096];
  set_up();
  SHOW(write(file, block, sizeof block));
  struct statfs system;
  // Other file systems may accept these requests. The simulator poses as ext4.
  bool is_strict = fstatfs(file, &system) == 0 && system.f_type == EXT4_SUPER_MAGIC && !fcntl(file, F_SETFL, O_DIRECT);
  struct iocb misaligned[] = {request(IOCB_CMD_PWRITE, block, 100, 0), request(IOCB_CMD_PWRITE, block, 512, 100),
                              request(IOCB_CMD_PREAD, block, 100, 0)};
  for (int i = 0; i < COUNT_OF(misaligned); i++) {
    SHOW(submit(misaligned[i]));
    SHOW(syscall(SYS_io_getevents, context, 1L, 1L, events, NULL));
    SHOW(!is_strict || events[0].res == -EINVAL);
  }
  SHOW(submit(request(IOCB_CMD_PREAD, block, 100, 5000)));
  SHOW(syscall(SYS_io_getevents, context, 1L, 1L, events, NULL));
  SHOW(!is_strict || events[0].res == 0);
}

CASE(a_wait_for_aio_ends_by_a_completion_or_a_signal) {
  set_up();
  pthread_t thread = start_thread(await_one);
  settle();
  submit(request(IOCB_CMD_FDSYNC, NULL, 0, 0));
  SHOW(join(thread));
  handle(SIGUSR1, SA_RESTART);
  thread = start_thread(await_one);
  settle();
  pthread_kill(thread, SIGUSR1);
  SHOW(join(thread));
  set_blocked(SIGUSR1, true);
  raise(SIGUSR1);
  sigset_t mask = only(SIGUSR2);
  SHOW(syscall(SYS_io_pgetevents, context, 1L, 1L, events, NULL, (uintptr_t[]){(uintptr_t)&mask, 8}));
  SHOW(handled[SIGUSR1]);
}

CASE(aio_checks_its_arguments) {
  SHOW(syscall(SYS_io_setup, 0, &context));
  SHOW(syscall(SYS_io_setup, 1, NULL));
  SHOW(await_one());
  set_up();
  SHOW(syscall(SYS_io_setup, 1, &context));
  SHOW(syscall(SYS_io_submit, context, 1L, BAD_ADDRESS));
  SHOW(syscall(SYS_io_cancel, context, &(struct iocb){0}, events));
  SHOW(fetch(5, 0));
  SHOW(submit(request(IOCB_CMD_PWRITE, "x", 1, -1)));
  SHOW(submit(request(IOCB_CMD_FSYNC, "x", 1, 0)));
  SHOW(submit(request(IOCB_CMD_PWRITE, (void *)BAD_ADDRESS, 1, 0)));
  SHOW(await_one());
  file = open("file", O_RDONLY);
  SHOW(submit(request(IOCB_CMD_PWRITE, "x", 1, 0)));
  while (submit(request(IOCB_CMD_PREAD, NULL, 0, 0)) == 1) continue;
  SHOW(errno == EAGAIN);
}
