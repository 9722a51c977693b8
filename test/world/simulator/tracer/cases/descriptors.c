/* Pipes, socket pairs and locks on files. */

#include "cases.h"

#include <sys/inotify.h>

static int ends[2], file;
static char sent[1 << 21], received[sizeof sent];

static long write_all(void) { return write(ends[1], sent, sizeof sent); }

static long send_in_parts(void) {
  struct iovec parts[] = {{sent, 300001}, {sent, 0}, {sent + 300001, sizeof sent - 300001}};
  return sendmsg(ends[1], &(struct msghdr){.msg_iov = parts, .msg_iovlen = 3}, 0);
}

CASE(a_long_write_waits_for_its_reader) {
  for (size_t at = 0; at < sizeof sent; at += 7) sent[at] = at % 251;
  SHOW(pipe(ends));
  pthread_t writer = start_thread(write_all);
  for (size_t done = 0; done < sizeof sent;) done += read(ends[0], received + done, sizeof sent - done);
  SHOW(join(writer));
  SHOW(memcmp(sent, received, sizeof sent) == 0);
  SHOW(fcntl(ends[1], F_GETFL) & O_NONBLOCK);
  memset(received, 0, sizeof received);
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  writer = start_thread(send_in_parts);
  SHOW(recv(ends[0], received, sizeof received, MSG_WAITALL));
  SHOW(join(writer));
  SHOW(memcmp(sent, received, sizeof sent) == 0);
}

CASE(a_write_ends_when_its_reader_leaves) {
  handle(SIGPIPE, 0);
  SHOW(pipe(ends));
  pthread_t writer = start_thread(write_all);
  settle();
  close(ends[0]);
  SHOW(join(writer) == fcntl(ends[1], F_GETPIPE_SZ));
  SHOW(write_all());
  SHOW(handled[SIGPIPE]);
}

CASE(a_send_times_out) {
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  setsockopt(ends[1], SOL_SOCKET, SO_SNDBUF, &(int){8192}, sizeof(int));
  setsockopt(ends[1], SOL_SOCKET, SO_SNDTIMEO, &(struct timeval){0, 1000}, sizeof(struct timeval));
  SHOW(write_all());
  SHOW(write_all());
}

CASE(select_and_poll_differ_about_a_hang_up) {
  SHOW(pipe(ends));
  close(ends[1]);
  fd_set set;
  FD_ZERO(&set);
  FD_SET(ends[0], &set);
  SHOW(select(ends[0] + 1, &set, NULL, NULL, NULL));
  long began = ms_on(CLOCK_MONOTONIC);
  SHOW(select(ends[0] + 1, NULL, NULL, &set, &(struct timeval){0, 3000}));
  SHOW(ms_on(CLOCK_MONOTONIC) - began >= 3);
  struct pollfd asked[] = {{ends[0], 0, 0}, {ends[1], POLLIN, 0}, {-1, POLLIN, 1}};
  SHOW(poll(asked, 3, -1));
  printf("%d %d %d\n", asked[0].revents, asked[1].revents, asked[2].revents);
}

static long open_file(void) { return open("file", O_RDWR | O_CREAT, 0600); }
static long lock_whole(void) { return flock(open_file(), LOCK_EX); }

static long lock_byte(int descriptor, int command, int at) {
  return fcntl(descriptor, command, &(struct flock){.l_type = F_WRLCK, .l_start = at, .l_len = 1});
}

static long lock_description(void) { return lock_byte(open_file(), F_OFD_SETLKW, 0); }
static long lock_both(void) { return lock_byte(file, F_SETLKW, 1), lock_byte(file, F_SETLKW, 0); }

CASE(a_lock_waits_for_its_holder) {
  SHOW(flock(file = open_file(), LOCK_SH));
  SHOW(lock_byte(file, F_OFD_SETLKW, 0));
  pthread_t waiters[] = {start_thread(lock_whole), start_thread(lock_description)};
  settle();
  for (int at = 0; at < 2; at++) SHOW(pthread_tryjoin_np(waiters[at], NULL));
  close(file);
  for (int at = 0; at < 2; at++) SHOW(join(waiters[at]));
}

CASE(locks_name_their_holder_and_find_a_deadlock) {
  SHOW(lock_byte(file = open_file(), F_SETLKW, 0));
  pid_t child = start_child(lock_both);
  settle();
  struct flock asked = {.l_type = F_WRLCK};
  SHOW(fcntl(file, F_GETLK, &asked) == 0 && asked.l_pid == child);
  SHOW(lock_byte(file, F_SETLKW, 1));
  close(file);
  SHOW(reap(child));
}

static long read_some(void) { return read(ends[0], received, 100); }

CASE(inotify_tells_of_a_new_file) {
  SHOW(inotify_add_watch(ends[0] = inotify_init1(0), ".", IN_CREATE));
  pthread_t reader = start_thread(read_some);
  settle();
  open_file();
  SHOW(join(reader));
}

CASE(bad_arguments_about_descriptors) {
  struct epoll_event event;
  SHOW(pipe(ends));
  SHOW(read(ends[0], received, 0));
  SHOW(read(ends[1], received, 1));
  SHOW(write(ends[0], sent, 1));
  SHOW(read(999, received, 1));
  SHOW(recv(ends[0], received, 1, 0));
  SHOW(syscall(SYS_readv, ends[0], BAD_ADDRESS, 1L));
  SHOW(preadv2(ends[0], &(struct iovec){received, 1}, 1, 0, 0));
  SHOW(read(eventfd(0, 0), received, 4));
  SHOW(epoll_wait(ends[0], &event, 1, -1));
  SHOW(epoll_wait(-1, &event, 1, -1));
  SHOW(syscall(SYS_epoll_pwait, epoll_create1(0), &event, 0, -1, NULL, 8L));
  SHOW(syscall(SYS_ppoll, BAD_ADDRESS, 1, NULL, NULL, 8L));
  SHOW(ppoll(NULL, 0, &(struct timespec){0, -1}, NULL));
  SHOW(select(-1, NULL, NULL, NULL, NULL));
  SHOW(syscall(SYS_pselect6, 1, BAD_ADDRESS, NULL, NULL, NULL, NULL));
  SHOW(flock(999, LOCK_EX));
  SHOW(flock(ends[0], 0));
  SHOW(syscall(SYS_getrandom, received, 1L, 1024));
  SHOW(syscall(SYS_getrandom, BAD_ADDRESS, 1L, 0));
}
