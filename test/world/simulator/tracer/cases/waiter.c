/* The ways in which a thread can wait. The cases about timeouts and restarts use them all, and so do the sequences. */

#include "cases.h"

#include <sys/ioctl.h>

#define TIMEOUT(w) ((w)->timeout_ms < 0 ? NULL : &MILLISECONDS((w)->timeout_ms))
#define POLLED(w) {{(w)->input[0], POLLIN, 0}, {(w)->counter, POLLIN, 0}, {(w)->signals, POLLIN, 0}}

static char buffer[1 << 18];

void open_waiter(struct waiter *w, int *word, int awaited_signal) {
  *w = (struct waiter){.word = word, .awaited = only(awaited_signal), .timeout_ms = -1};
  if (pipe(w->input) != 0 || pipe(w->output) != 0 || socketpair(AF_UNIX, SOCK_STREAM, 0, w->sockets) != 0) abort();
  fcntl(w->output[1], F_SETPIPE_SZ, getpagesize());
  w->counter = eventfd(0, 0);
  w->timer = timerfd_create(CLOCK_MONOTONIC, 0);
  w->signals = signalfd(-1, &w->awaited, 0);
  w->epoll = epoll_create1(0);
  sem_init(&w->semaphore, 0, 0);
  epoll_ctl(w->epoll, EPOLL_CTL_ADD, w->input[0], &(struct epoll_event){.events = EPOLLIN});
  epoll_ctl(w->epoll, EPOLL_CTL_ADD, w->counter, &(struct epoll_event){.events = EPOLLIN | EPOLLET});
}

long drain(int descriptor) {
  int length = 0;
  ioctl(descriptor, FIONREAD, &length);
  return read(descriptor, buffer, length);
}

static long count_of(int descriptor) {
  long count;
  return read(descriptor, &count, sizeof count) < 0 ? -1 : count;
}

static long in_read(struct waiter *w) { return read(w->input[0], buffer, 4); }
static long in_readv(struct waiter *w) { return readv(w->input[0], (struct iovec[]){{buffer, 0}, {buffer, 9}}, 2); }
static long in_preadv2(struct waiter *w) { return preadv2(w->input[0], &(struct iovec){buffer, 2}, 1, -1, 0); }
static long in_eventfd(struct waiter *w) { return count_of(w->counter); }
static long in_timerfd(struct waiter *w) { return count_of(w->timer); }
static long in_signalfd(struct waiter *w) { return read(w->signals, buffer, 2 * sizeof(struct signalfd_siginfo)); }
static long in_write(struct waiter *w) { return write(w->output[1], buffer, 2 * getpagesize()); }

static long in_writev(struct waiter *w) {
  return writev(w->output[1], (struct iovec[]){{buffer, 2 * getpagesize()}, {buffer, getpagesize()}}, 2);
}

static long receive(struct waiter *w, int flags) {
  struct timeval limit = {w->timeout_ms / 1000, w->timeout_ms < 0 ? 0 : w->timeout_ms % 1000 * 1000};
  setsockopt(w->sockets[0], SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  return recv(w->sockets[0], buffer, 5, flags | (w->timeout_ms == 0 ? MSG_DONTWAIT : 0));
}

static long in_recv(struct waiter *w) { return receive(w, 0); }
static long in_recv_all(struct waiter *w) { return receive(w, MSG_WAITALL); }
static long in_poll(struct waiter *w) { return poll((struct pollfd[])POLLED(w), 3, w->timeout_ms); }
static long in_ppoll(struct waiter *w) { return ppoll((struct pollfd[])POLLED(w), 3, TIMEOUT(w), &w->mask); }

static long select_with(struct waiter *w, const sigset_t *mask) {
  fd_set set;
  FD_ZERO(&set);
  FD_SET(w->sockets[0], &set);
  long ready = pselect(w->sockets[0] + 1, &set, NULL, NULL, TIMEOUT(w), mask);
  return ready < 0 ? -1 : ready + FD_ISSET(w->sockets[0], &set);
}

static long epoll_with(struct waiter *w, const sigset_t *mask) {
  struct epoll_event events[2];
  return epoll_pwait(w->epoll, events, 2, w->timeout_ms, mask);
}

/* Linux has it from 5.11 on. */
static long in_epoll_pwait2(struct waiter *w) {
  enum { EPOLL_PWAIT2 = 441 };
  struct epoll_event events[2];
  long ready = syscall(EPOLL_PWAIT2, w->epoll, events, 2, TIMEOUT(w), &w->mask, 8L);
  return ready < 0 && errno == ENOSYS ? epoll_with(w, &w->mask) : ready;
}

static long in_select(struct waiter *w) { return select_with(w, NULL); }
static long in_pselect(struct waiter *w) { return select_with(w, &w->mask); }
static long in_epoll_wait(struct waiter *w) { return epoll_with(w, NULL); }
static long in_epoll_pwait(struct waiter *w) { return epoll_with(w, &w->mask); }
static long in_futex(struct waiter *w) { return futex(w->word, FUTEX_WAIT_PRIVATE, 0, (long)TIMEOUT(w), NULL, 0); }
static long in_sleep(struct waiter *w) { return w->timeout_ms < 0 ? pause() : usleep(w->timeout_ms * 1000); }
static long in_sigsuspend(struct waiter *w) { return sigsuspend(&w->mask); }
static long in_sigtimedwait(struct waiter *w) { return sigtimedwait(&w->awaited, NULL, TIMEOUT(w)); }

static long in_semaphore(struct waiter *w) {
  struct timespec until = ms_from_now(CLOCK_REALTIME, w->timeout_ms);
  return w->timeout_ms < 0 ? sem_wait(&w->semaphore) : sem_timedwait(&w->semaphore, &until);
}

#define ENDLESS(name) {#name, in_##name, false}
#define TIMED(name) {#name, in_##name, true}

const struct wait WAITS[] = {
    ENDLESS(read),  ENDLESS(readv),  ENDLESS(preadv2),    ENDLESS(eventfd),  ENDLESS(timerfd),   ENDLESS(signalfd),
    ENDLESS(write), ENDLESS(writev), ENDLESS(sigsuspend), TIMED(recv),       TIMED(recv_all),    TIMED(poll),
    TIMED(ppoll),   TIMED(select),   TIMED(pselect),      TIMED(epoll_wait), TIMED(epoll_pwait), TIMED(futex),
    TIMED(sleep),   TIMED(semaphore), TIMED(sigtimedwait), TIMED(epoll_pwait2)};
const int WAIT_COUNT = COUNT_OF(WAITS);
