/*
 * A seeded sequence of calls. The first thread gives a worker an order, or does something that may end a worker's wait.
 * After each step it waits until all threads rest, and prints what has happened. So the result is certain.
 */

#include "cases.h"

#define WORKERS 3
#define STEPS 120
#define INTERRUPTING SIGUSR1
#define RESTARTING SIGUSR2
#define IGNORED SIGWINCH
/* No thread blocks it, so the first one gets it. */
#define COMMON SIGHUP

static struct worker {
  struct waiter waiter;
  pthread_t thread;
  /* All other threads block its own signal, so that only one can take it from the process. */
  int id, own_signal;
  sem_t has_order;
  enum order { WAIT, BLOCK, UNBLOCK, SIGNAL_PROCESS, LIST_PENDING, END } order;
  int detail;
  _Atomic enum { IDLE, BUSY, DONE } state;
  long result;
} workers[WORKERS];

static int words[2];
static uint64_t seed;

static int below(int limit) {
  seed = seed * 6364136223846793005 + 1442695040888963407;
  return (seed >> 33) % limit;
}

static long obey(struct worker *worker) {
  uint64_t pending = 0;
  switch (worker->order) {
  case WAIT: return WAITS[worker->detail].run(&worker->waiter);
  case SIGNAL_PROCESS: return kill(getpid(), COMMON);
  case LIST_PENDING: syscall(SYS_rt_sigpending, &pending, sizeof pending); return pending;
  default: set_blocked(worker->detail, worker->order == BLOCK); return 0;
  }
}

static void *work(void *given) {
  struct worker *worker = given;
  worker->id = gettid();
  for (;; worker->state = DONE) {
    while (sem_wait(&worker->has_order) != 0) continue;
    if (worker->order == END) return NULL;
    worker->result = or_error(obey(worker));
  }
}

static void start(struct worker *worker) {
  worker->state = IDLE;
  pthread_create(&worker->thread, NULL, work, worker);
}

static void give(struct worker *worker, enum order order, int detail) {
  printf("order %d %d\n", order, detail);
  worker->order = order;
  worker->detail = detail;
  worker->state = BUSY;
  sem_post(&worker->has_order);
}

static void await_result(const struct worker *worker) {
  while (worker->state == BUSY) usleep(500);
}

static int some_signal(const struct worker *worker) {
  return (int[]){INTERRUPTING, RESTARTING, worker->own_signal}[below(3)];
}

static void begin_wait(struct worker *worker) {
  struct waiter *waiter = &worker->waiter;
  int which = below(WAIT_COUNT);
  waiter->timeout_ms = WAITS[which].can_time_out ? (int[]){-1, -1, LONG_MS, LONG_MS, 0, 1}[below(6)] : -1;
  waiter->word = &words[below(2)];
  waiter->mask = only(below(2) ? RESTARTING : worker->own_signal);
  for (struct worker *other = workers; other < workers + WORKERS; other++)
    if (other != worker) sigaddset(&waiter->mask, other->own_signal);
  printf("%s for %d ms, ", WAITS[which].name, waiter->timeout_ms);
  give(worker, WAIT, which);
  if (waiter->timeout_ms == 0 || waiter->timeout_ms == 1) await_result(worker);
}

static bool waits_in(const struct worker *worker, const char *name) {
  return worker->state == BUSY && strcmp(WAITS[worker->detail].name, name) == 0;
}

static void give_some_order(struct worker *worker) {
  if (below(3) > 0) return begin_wait(worker);
  enum order order = BLOCK + below(END);
  // Any signal wakes the reader of a signalfd, which then races the first thread for it.
  for (int at = 0; at < WORKERS; at++)
    if (order == SIGNAL_PROCESS && waits_in(&workers[at], "signalfd")) order = LIST_PENDING;
  give(worker, order, some_signal(worker));
  if (order != END) return;
  pthread_join(worker->thread, NULL);
  start(worker);
}

/* Each is a new timer, because kernels differ in what they do with the pending signal of one that is set again. */
static void fire_timer(const struct worker *worker) {
  struct sigevent event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = worker->own_signal};
  if (below(2)) {
    event = (struct sigevent){.sigev_notify = SIGEV_THREAD_ID, .sigev_signo = some_signal(worker)};
    // The thread's id follows, under a name that differs between libraries.
    memcpy((char *)&event + sizeof(union sigval) + 2 * sizeof(int), &worker->id, sizeof worker->id);
  }
  printf("timer %d with signal %d\n", event.sigev_notify, event.sigev_signo);
  timer_t timer;
  timer_create(CLOCK_MONOTONIC, &event, &timer);
  timer_settime(timer, 0, ONCE_IN(1), NULL);
  for (struct itimerspec left; timer_gettime(timer, &left) == 0 && left.it_value.tv_nsec > 0;) usleep(500);
}

static void fire_timerfd(const struct worker *worker) {
  bool is_read = waits_in(worker, "timerfd");
  int copy = dup(worker->waiter.timer);
  SHOW(timerfd_settime(copy, below(2), ONCE_IN(1), NULL));
  if (is_read) await_result(worker);
  else poll(&(struct pollfd){copy, POLLIN, 0}, 1, -1);
  close(copy);
}

static void act_on(struct worker *worker) {
  struct waiter *waiter = &worker->waiter;
  switch (below(15)) {
  case 0: return SHOW(write(waiter->input[1], "abc", 3));
  case 1: return SHOW(send(waiter->sockets[1], "abc", 3, 0));
  case 2: return SHOW(eventfd_write(waiter->counter, 2));
  case 3: return SHOW(drain(waiter->output[0]));
  case 4: return SHOW(sem_post(&waiter->semaphore));
  case 5: return SHOW(futex(&words[below(2)], FUTEX_WAKE_PRIVATE, WORKERS, 0, NULL, 0));
  case 6: return SHOW(futex(&words[0], FUTEX_CMP_REQUEUE_PRIVATE, 0, WORKERS, &words[1], 0));
  case 7: return fire_timer(worker);
  case 8: return fire_timerfd(worker);
  case 9: return SHOW(kill(getpid(), worker->own_signal));
  case 10: return SHOW(pthread_sigqueue(worker->thread, worker->own_signal, (union sigval){0}));
  case 11: return SHOW(below(2) ? pthread_kill(worker->thread, IGNORED) : kill(getpid(), IGNORED));
  case 12: return SHOW(pthread_kill(worker->thread, RESTARTING));
  default: return SHOW(pthread_kill(worker->thread, INTERRUPTING));
  }
}

static void report(void) {
  settle();
  for (int at = 0; at < WORKERS; at++) {
    if (handling_thread == workers[at].id) printf("  worker %d has handled a signal\n", at);
    if (workers[at].state != DONE) continue;
    printf("  worker %d", at);
    show("", workers[at].result);
    workers[at].state = IDLE;
  }
  for (int signal = 1; signal < NSIG; handled[signal++] = 0)
    if (handled[signal] > 0) printf("  signal %d: %d times\n", signal, handled[signal]);
  handling_thread = 0;
}

PROGRAM(sequence) {
  seed = parameter;
  handle(INTERRUPTING, 0);
  handle(COMMON, 0);
  handle(RESTARTING, SA_RESTART);
  for (int at = 0; at < WORKERS; at++) {
    int signal = workers[at].own_signal = at == 0 ? SIGALRM : SIGRTMIN + at;
    handle(signal, below(2) ? SA_RESTART : 0);
    set_blocked(signal, true);
    open_waiter(&workers[at].waiter, words, signal);
    sem_init(&workers[at].has_order, 0, 0);
  }
  for (int at = 0; at < WORKERS; at++) start(&workers[at]);
  settle();
  for (int step = 0; step < STEPS; step++) {
    int at = below(WORKERS);
    printf("worker %d: ", at);
    if (workers[at].state == IDLE && below(5) > 0) give_some_order(&workers[at]);
    else act_on(&workers[at]);
    report();
  }
}
