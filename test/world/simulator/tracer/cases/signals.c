/* Which thread gets a signal, what the signal says, and what becomes of a wait. */

#include "cases.h"

static struct waiter waiter;
static const struct wait *chosen;
static _Atomic int returned, other_thread;

static long wait_as_chosen(void) {
  long result = chosen->run(&waiter);
  returned = true;
  return result;
}

/* A wait that has begun again is ended by a second signal. */
static void interrupt(const struct wait *wait) {
  handle(SIGUSR1, SA_RESTART);
  handle(SIGUSR2, 0);
  chosen = wait;
  returned = false;
  pthread_t thread = start_thread(wait_as_chosen);
  settle();
  pthread_kill(thread, SIGUSR1);
  settle();
  printf("%s, ", returned ? "ends" : "restarts");
  if (!returned) pthread_kill(thread, SIGUSR2);
  show(wait->name, or_error(join(thread)));
}

CASE(waits_restart_or_fail_after_a_handler) {
  open_waiter(&waiter, &(int){0}, SIGHUP);
  for (int at = 0; at < WAIT_COUNT; at++) interrupt(&WAITS[at]);
  waiter.timeout_ms = LONG_MS;
  for (int at = 0; at < WAIT_COUNT; at++)
    if (WAITS[at].can_time_out) interrupt(&WAITS[at]);
}

static long in_wait(struct waiter *unused) { return (void)unused, wait(NULL); }
static long in_waitid(struct waiter *unused) { return (void)unused, waitid(P_ALL, 0, &(siginfo_t){0}, WEXITED); }
static long in_flock(struct waiter *unused) { return (void)unused, flock(open(".", O_RDONLY), LOCK_EX); }

CASE(waits_for_children_and_locks_restart) {
  pid_t child = start_child(wait_forever);
  interrupt(&(struct wait){"wait", in_wait, false});
  interrupt(&(struct wait){"waitid", in_waitid, false});
  in_flock(NULL);
  interrupt(&(struct wait){"flock", in_flock, false});
  kill(child, SIGKILL);
}

static long signal_the_process(void) { return settle(), kill(getpid(), SIGUSR1); }

static long pause_once(void) {
  other_thread = gettid();
  return pause();
}

CASE(the_first_thread_gets_a_signal_unless_it_blocks_it) {
  handle(SIGUSR1, 0);
  pthread_t paused = start_thread(pause_once);
  start_thread(signal_the_process);
  SHOW(pause());
  SHOW(handling_thread == getpid());
  set_blocked(SIGUSR1, true);
  signal_the_process();
  SHOW(join(paused));
  SHOW(handling_thread == other_thread);
}

static pid_t child;
static long create_child(void) { return child = start_child(wait_forever), pause_once(); }

CASE(the_creator_of_a_child_hears_of_its_end) {
  handle(SIGCHLD, 0);
  pthread_t creator = start_thread(create_child);
  settle();
  kill(child, SIGTERM);
  SHOW(join(creator));
  SHOW(handling_thread == other_thread && handled_info.si_pid == child);
  SHOW(handled_info.si_status);
}

static long signal_parent(void) {
  sigqueue(getppid(), SIGRTMIN, (union sigval){7});
  return kill(getppid(), SIGRTMIN) + tgkill(getppid(), getppid(), SIGRTMIN);
}

CASE(a_signal_names_its_sender_even_after_its_end) {
  sigset_t set = only(SIGRTMIN);
  sigaddset(&set, SIGCHLD);
  sigprocmask(SIG_BLOCK, &set, NULL);
  SHOW(reap(child = start_child(signal_parent)));
  settle();
  for (siginfo_t info; sigtimedwait(&set, &info, &MILLISECONDS(0)) > 0;)
    printf("%d %d %d %d\n", info.si_signo, info.si_code, info.si_pid == child, info.si_value.sival_int);
  SHOW(reap(child = start_child(signal_parent)));
  int descriptor = signalfd(-1, &set, SFD_NONBLOCK);
  for (struct signalfd_siginfo info; read(descriptor, &info, sizeof info) > 0;)
    printf("%d %d %d %d\n", info.ssi_signo, info.ssi_code, (pid_t)info.ssi_pid == child, info.ssi_int);
}

CASE(a_signalfd_wakes_epoll) {
  set_blocked(SIGUSR1, true);
  sigset_t wrong = only(SIGUSR2), right = only(SIGUSR1);
  int descriptor = signalfd(-1, &wrong, 0), epoll = epoll_create1(0);
  struct epoll_event event = {.events = EPOLLIN};
  struct signalfd_siginfo info;
  epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, &event);
  raise(SIGUSR1);
  SHOW(epoll_wait(epoll, &event, 1, 0));
  SHOW(signalfd(descriptor, &right, 0) == descriptor);
  SHOW(epoll_wait(epoll, &event, 1, 0));
  SHOW(read(descriptor, &info, 8));
  SHOW(read(descriptor, &info, sizeof info));
  SHOW(epoll_wait(epoll, &event, 1, 0));
  start_thread(signal_the_process);
  SHOW(epoll_wait(epoll, &event, 1, -1));
  close(descriptor);
  SHOW(epoll_wait(epoll, &event, 1, 0));
}

static long write_later(void) { return settle(), write(waiter.input[1], "x", 1); }

CASE(the_owner_of_a_descriptor_is_signalled) {
  open_waiter(&waiter, NULL, SIGIO);
  set_blocked(SIGIO, true);
  SHOW(fcntl(waiter.input[0], F_SETOWN, getpid()));
  fcntl(waiter.input[0], F_SETFL, O_ASYNC);
  start_thread(write_later);
  SHOW(sigwaitinfo(&waiter.awaited, NULL));
}

CASE(a_waiting_thread_can_be_cancelled) {
  pthread_t thread = start_thread(wait_forever);
  void *result;
  settle();
  SHOW(pthread_cancel(thread));
  SHOW(pthread_join(thread, &result) == 0 && result == PTHREAD_CANCELED);
}

CASE(bad_arguments_about_signals) {
  sigset_t set = only(SIGUSR1);
  SHOW(kill(getpid(), 65));
  SHOW(kill(getpid(), -1));
  SHOW(kill(INT_MAX, 0));
  SHOW(kill(-INT_MAX, 0));
  SHOW(tgkill(getpid(), 0, 0));
  SHOW(tgkill(INT_MAX, gettid(), 0));
  SHOW(sigtimedwait(&set, NULL, &(struct timespec){0, -1}));
  SHOW(syscall(SYS_rt_sigtimedwait, BAD_ADDRESS, NULL, NULL, 8L));
  SHOW(syscall(SYS_rt_sigsuspend, &set, 4L));
  SHOW(syscall(SYS_rt_sigsuspend, NULL, 8L));
  SHOW(signalfd(-1, &set, 1));
  SHOW(signalfd(STDOUT_FILENO, &set, 0));
  SHOW(signalfd(999, &set, 0));
}

static char *guarded_page;

static void read_counter(void) {
#ifdef __x86_64__
  __asm__ volatile("rdtsc" ::: "eax", "edx");
#else
  __asm__ volatile("mrs x0, cntvct_el0" ::: "x0");
#endif
}

/* A handler runs with its own signal blocked. */
static void open_guarded_page(int signal) {
  handled[signal]++;
  read_counter();
  mprotect(guarded_page, 1, PROT_READ | PROT_WRITE);
}

static long touch_guarded_page(void) {
  guarded_page = mmap(NULL, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  *(volatile char *)guarded_page = 1;
  return handled[SIGSEGV];
}

/* Returns whether the signal is still blocked. */
static long read_counter_while_blocked(void) {
  sigset_t mask;
  set_blocked(SIGSEGV, true);
  read_counter();
  pthread_sigmask(SIG_BLOCK, NULL, &mask);
  return sigismember(&mask, SIGSEGV);
}

CASE(reading_the_counter_keeps_the_action_for_faults) {
  signal(SIGSEGV, open_guarded_page);
  SHOW(join(start_thread(read_counter_while_blocked)));
  SHOW(reap(start_child(read_counter_while_blocked)));
  SHOW(touch_guarded_page());
  SHOW(touch_guarded_page());
  sigaction(SIGSEGV, &(struct sigaction){.sa_handler = open_guarded_page, .sa_flags = SA_RESETHAND}, NULL);
  SHOW(touch_guarded_page());
  SHOW(signal(SIGSEGV, SIG_IGN) == SIG_DFL);
  read_counter();
  SHOW(signal(SIGSEGV, SIG_DFL) == SIG_IGN);
}
