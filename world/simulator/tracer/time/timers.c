/*
 * Emulates alarm, setitimer, POSIX timers and timerfd in virtual time. An expiry sends a real signal, or increments the
 * eventfd that serves as a timerfd's proxy. Code takes no virtual time, so timers on CPU time never fire.
 */

#include "../tracer.h"

#include <sys/time.h>
#include <sys/timerfd.h>

/* sigevent, as the kernel reads it. */
struct kernel_sigevent {
  union sigval value;
  int signal, notify, thread_id;
};

struct timer {
  struct timer *next;
  /* A timer either signals a process or, as a timerfd, has a proxy. The other field is null. */
  struct process *process;
  struct proxy_fd *proxy;
  /* Negative for the three timers of setitimer. */
  int id;
  int clock;
  struct kernel_sigevent event;
  int64_t due, interval;
  bool is_on_wall_clock, cancels_on_jump, has_seen_jump;
  /* A timer has at most one signal pending, which stands for all expirations until it is taken. */
  bool is_pending;
  int64_t expirations;
  int overrun;
};

static bool is_itimer(const struct timer *timer) { return timer->id < 0; }

static struct timer *find_timer(const struct process *process, int id) {
  EACH(timer, program->timers) if (timer->process == process && timer->id == id) return timer;
  return NULL;
}

static struct timer *add_timer(struct timer fields) {
  struct timer *timer = xrealloc(NULL, sizeof *timer);
  *timer = fields;
  timer->next = program->timers;
  timer->due = NEVER;
  return program->timers = timer;
}

void delete_timer(struct timer *timer) {
  struct timer **link = &program->timers;
  while (*link != timer) link = &(*link)->next;
  *link = timer->next;
  free(timer);
}

/* When a process ends, or executes a program. Interval timers outlast the latter. */
void delete_timers(const struct process *process) {
  for (struct timer *timer = program->timers, *next; timer != NULL; timer = next) {
    next = timer->next;
    if (timer->process == process && (process->has_ended || !is_itimer(timer))) delete_timer(timer);
  }
}

/*
 * Real POSIX timers each queue their own signal, but the kernel merges the standard signals that we send. So a timer
 * holds its signal back while one of the same number is pending.
 */
static void send_signal(struct timer *timer) {
  enum { FIRST_QUEUED_SIGNAL = 32 };
  struct kernel_sigevent event = timer->event;
  bool is_for_thread = event.notify == SIGEV_THREAD_ID;
  const struct thread *thread = find_thread(is_for_thread ? event.thread_id : timer->process->id);
  if (thread == NULL || event.notify == SIGEV_NONE) return;
  if (!is_itimer(timer) && (timer->is_pending || event.signal < FIRST_QUEUED_SIGNAL)) {
    struct signal_sets signals = read_signal_sets(thread);
    if ((is_for_thread ? signals.thread_pending : signals.process_pending) & SIGNAL_BIT(event.signal)) return;
  }
  siginfo_t info = {.si_signo = event.signal, .si_code = SI_TIMER};
  info.si_timerid = timer->id;
  info.si_value = event.value;
  if (is_for_thread) syscall(SYS_rt_tgsigqueueinfo, timer->process->pid, thread->tid, event.signal, &info);
  else syscall(SYS_rt_sigqueueinfo, timer->process->pid, event.signal, &info);
  timer->is_pending = true;
  note_signal(timer->process);
}

/* Runs when the process takes a signal. Fills in a timer's overrun count, and sends signals that were held back. */
void note_timer_signal(const struct process *process, siginfo_t *info) {
  struct timer *sender = info->si_code == SI_TIMER ? find_timer(process, info->si_timerid) : NULL;
  if (sender != NULL) {
    info->si_overrun = sender->overrun = MIN(MAX(sender->expirations - 1, 0), INT32_MAX);
    sender->expirations = 0;
    sender->is_pending = false;
    if (is_itimer(sender)) *info = (siginfo_t){.si_signo = info->si_signo, .si_code = SI_KERNEL};
  }
  EACH(timer, program->timers)
    if (timer->process == process && timer->expirations > 0 && !timer->is_pending) send_signal(timer);
}

static void fire_timer(struct timer *timer) {
  int64_t expirations = timer->interval == 0 ? 1 : 1 + (now() - timer->due) / timer->interval;
  timer->due = timer->interval == 0 ? NEVER : timer->due + expirations * timer->interval;
  if (timer->proxy != NULL) return increment_proxy(timer->proxy, expirations);
  timer->expirations += expirations;
  send_signal(timer);
}

/* Returns when the next timer is due. */
int64_t fire_timers(void) {
  int64_t next = NEVER;
  EACH(timer, program->timers) {
    if (is_cpu_time_clock(timer->clock)) continue;
    if (timer->due <= now()) fire_timer(timer);
    next = MIN(next, timer->due);
  }
  return next;
}

void move_wall_timers(int64_t jump_ns) {
  fire_timers();
  EACH(timer, program->timers) {
    if (!timer->is_on_wall_clock) continue;
    if (timer->due != NEVER) timer->due -= jump_ns;
    timer->has_seen_jump = timer->cancels_on_jump;
    if (timer->cancels_on_jump) increment_proxy(timer->proxy, 1);
  }
}

/* Whether a read of the timerfd must fail, because the wall clock has jumped. It does so once. */
bool consume_clock_jump(struct timer *timer) {
  if (!timer->has_seen_jump) return false;
  timer->has_seen_jump = false;
  reset_proxy(timer->proxy);
  return true;
}

static int64_t time_left(const struct timer *timer) { return timer->due == NEVER ? 0 : MAX(timer->due - now(), US); }

/* Both an itimerspec and an itimerval have the interval first, then the time until the timer is due. */
static int get_timer(const struct thread *thread, const struct timer *timer, uint64_t address, int64_t unit_ns) {
  fire_timers();
  if (!write_duration(thread, address, timer->interval, unit_ns)) return -EFAULT;
  return write_duration(thread, address + sizeof(struct timespec), time_left(timer), unit_ns) ? 0 : -EFAULT;
}

/* The argument `arg_index` has the new setting, and the next takes the old one. */
static int set_timer(const struct thread *thread, struct timer *timer, int arg_index, int64_t unit_ns, int flags) {
  uint64_t address = argument(thread, arg_index);
  int64_t interval = read_duration(thread, address, unit_ns);
  int64_t time = address == 0 ? 0 : read_duration(thread, address + sizeof(struct timespec), unit_ns);
  if (interval < 0 || time < 0) return MIN(interval, time);
  get_timer(thread, timer, argument(thread, arg_index + 1), unit_ns);
  bool is_absolute = flags & TIMER_ABSTIME, is_descriptor = timer->proxy != NULL;
  timer->interval = interval == NEVER || (time == 0 && !is_descriptor) ? 0 : interval;
  timer->due = time == 0 ? NEVER : is_absolute ? deadline_at(timer->clock, time) : deadline_after(time);
  timer->is_on_wall_clock = is_absolute && is_wall_clock(timer->clock);
  timer->cancels_on_jump = is_descriptor && (flags & TFD_TIMER_CANCEL_ON_SET);
  timer->has_seen_jump = false;
  timer->expirations = timer->overrun = 0;
  if (is_descriptor) reset_proxy(timer->proxy);
  fire_timers();
  return 0;
}

static struct timer *get_or_add_itimer(struct process *process, int which) {
  int id = -1 - which, clock = which == ITIMER_REAL ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID;
  if (find_timer(process, id) != NULL) return find_timer(process, id);
  return add_timer((struct timer){.process = process, .id = id, .clock = clock, .event.signal = SIGALRM});
}

void on_alarm(struct thread *thread) {
  fire_timers();
  struct timer *timer = get_or_add_itimer(thread->process, ITIMER_REAL);
  unsigned seconds = argument(thread, 0);
  answer_call(thread, timer->due == NEVER ? 0 : MAX(1, (time_left(timer) + SECOND / 2) / SECOND));
  timer->interval = 0;
  timer->due = seconds == 0 ? NEVER : now() + seconds * SECOND;
}

void on_itimer(struct thread *thread) {
  if ((unsigned)argument(thread, 0) > ITIMER_PROF) return answer_call(thread, -EINVAL);
  struct timer *timer = get_or_add_itimer(thread->process, argument(thread, 0));
  bool is_setter = call_number(thread) == SYS_setitimer;
  answer_call(thread,
              is_setter ? set_timer(thread, timer, 1, US, 0) : get_timer(thread, timer, argument(thread, 1), US));
}

static bool is_valid_sigevent(struct kernel_sigevent event, const struct process *process) {
  const struct thread *thread = find_thread(event.thread_id);
  switch (event.notify) {
  case SIGEV_NONE: return true;
  case SIGEV_SIGNAL:
  case SIGEV_THREAD: return is_signal(event.signal);
  case SIGEV_THREAD_ID: return is_signal(event.signal) && thread != NULL && thread->process == process;
  default: return false;
  }
}

void on_timer_create(struct thread *thread) {
  int clock = argument(thread, 0), id = thread->process->timers_created++;
  struct kernel_sigevent event = {.value.sival_int = id, .signal = SIGALRM, .notify = SIGEV_SIGNAL};
  if (argument(thread, 1) != 0 && !read_memory(thread, argument(thread, 1), &event, sizeof event)) return;
  if (check_timer_clock(clock) != 0) return answer_call(thread, check_timer_clock(clock));
  if (!is_valid_sigevent(event, thread->process)) return answer_call(thread, -EINVAL);
  if (event.notify != SIGEV_NONE && (event.signal == SIGKILL || event.signal == SIGSTOP))
    return abort_unhandled_call(thread);
  add_timer((struct timer){.process = thread->process, .id = id, .clock = clock, .event = event});
  answer_with_data(thread, 2, &id, sizeof id);
}

void on_timer_call(struct thread *thread) {
  struct timer *timer = find_timer(thread->process, argument(thread, 0));
  if (timer == NULL || is_itimer(timer)) return answer_call(thread, -EINVAL);
  switch (call_number(thread)) {
  case SYS_timer_gettime: return answer_call(thread, get_timer(thread, timer, argument(thread, 1), NS));
  case SYS_timer_getoverrun: return answer_call(thread, timer->overrun);
  case SYS_timer_settime:
    return answer_call(thread,
                       argument(thread, 2) == 0 ? -EINVAL : set_timer(thread, timer, 2, NS, argument(thread, 1)));
  }
  delete_timer(timer);
  answer_call(thread, 0);
}

void on_timerfd_create(struct thread *thread) {
  int clock = argument(thread, 0);
  if (check_timer_clock(clock) != 0 || is_cpu_time_clock(clock) || clock == CLOCK_TAI)
    return answer_call(thread, -EINVAL);
  struct proxy_fd *proxy = create_proxy(thread, argument(thread, 1));
  if (proxy != NULL) proxy->timer = add_timer((struct timer){.proxy = proxy, .clock = clock});
}

/* Calls with bad arguments run natively, and fail. */
void on_timerfd_call(struct thread *thread) {
  const struct proxy_fd *proxy = get_fd_copy(thread->process, argument(thread, 0)).proxy;
  if (proxy == NULL || proxy->timer == NULL) return;
  if (call_number(thread) == SYS_timerfd_gettime)
    return answer_call(thread, get_timer(thread, proxy->timer, argument(thread, 1), NS));
  int flags = argument(thread, 1);
  if (argument(thread, 2) == 0 || (flags & ~(TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET))) return;
  answer_call(thread, set_timer(thread, proxy->timer, 2, NS, flags));
}
