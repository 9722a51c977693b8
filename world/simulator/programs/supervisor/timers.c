/* Timers that raise a signal, and timerfd. The program gets an eventfd for a timerfd: both are read as a count, and we can write to it. */

#include "supervisor.h"

#include <sys/time.h>

struct timer {
  struct timer *next;
  struct process *process;
  enum { ALARM, POSIX, DESCRIPTOR } kind;
  /* The id of a POSIX timer, or the number of the descriptor. */
  int name;
  int clock;
  /* sigevent, as the kernel reads it. */
  struct {
    union sigval value;
    int signal, notify, thread_id;
  } event;
  int64_t due, interval;
};

static struct timer *find_timer(const struct process *process, unsigned kind, int name) {
  EACH(timer, program->timers) if (timer->process == process && timer->kind == kind && timer->name == name) return timer;
  return NULL;
}

static struct timer *add_timer(struct process *process, unsigned kind, int name, int clock) {
  struct timer *timer = resized(NULL, sizeof *timer);
  *timer = (struct timer){program->timers, process, kind, name, clock, {.signal = SIGALRM, .notify = SIGEV_SIGNAL}, NEVER, 0};
  return program->timers = timer;
}

/* Deletes one timer, or all of the process if there is none. */
static void delete_timer(const struct process *process, const struct timer *only) {
  for (struct timer **link = &program->timers, *timer; (timer = *link) != NULL;) {
    if (only == NULL ? timer->process != process : timer != only) link = &timer->next;
    else {
      *link = timer->next;
      free(timer);
    }
  }
}

void delete_timers(const struct process *process) { delete_timer(process, NULL); }

void close_timer(const struct process *process, int descriptor) {
  struct timer *timer = find_timer(process, DESCRIPTOR, descriptor);
  if (timer != NULL) delete_timer(process, timer);
}

static void fire(struct timer *timer, uint64_t expirations) {
  struct process *process = timer->process;
  if (timer->kind == DESCRIPTOR) {
    if (write(copy_of(process, timer->name).descriptor, &expirations, sizeof expirations) > 0) wake_ready_threads();
    return;
  }
  siginfo_t info = {.si_signo = timer->event.signal, .si_code = SI_TIMER};
  info.si_value = timer->event.value;
  struct thread *thread = timer->event.notify == SIGEV_THREAD_ID ? thread_with_id(timer->event.thread_id) : NULL;
  if (thread != NULL) syscall(SYS_rt_tgsigqueueinfo, process->pid, thread->tid, info.si_signo, &info);
  else if (timer->event.notify == SIGEV_SIGNAL) syscall(SYS_rt_sigqueueinfo, process->pid, info.si_signo, &info);
  process->is_signalled = true;
}

/* Returns when the next timer is due. */
int64_t fire_timers(void) {
  int64_t next = NEVER;
  EACH(timer, program->timers) {
    if (timer->due <= now()) {
      int64_t expirations = timer->interval == 0 ? 1 : 1 + (now() - timer->due) / timer->interval;
      timer->due = timer->interval == 0 ? NEVER : timer->due + expirations * timer->interval;
      fire(timer, expirations);
    }
    if (timer->due < next) next = timer->due;
  }
  return next;
}

static int64_t time_left(const struct timer *timer) { return timer->due == NEVER ? 0 : timer->due > now() ? timer->due - now() : 1; }

/* Both an itimerspec and an itimerval have the interval first, then the time until the timer is due. */
static void get_timer(const struct thread *thread, const struct timer *timer, uint64_t address, int64_t unit_ns) {
  if (address == 0) return;
  write_duration(thread, address, timer->interval, unit_ns);
  write_duration(thread, address + sizeof(struct timespec), time_left(timer), unit_ns);
}

static void set_timer(const struct thread *thread, struct timer *timer, uint64_t address, int64_t unit_ns, bool is_absolute) {
  int64_t interval = read_duration(thread, address, unit_ns), time = read_duration(thread, address + sizeof(struct timespec), unit_ns);
  timer->interval = interval == NEVER ? 0 : interval;
  timer->due = time == 0 ? NEVER : is_absolute ? deadline_at(timer->clock, time) : deadline_after(time);
}

static struct timer *alarm_of(struct process *process) {
  struct timer *timer = find_timer(process, ALARM, 0);
  return timer != NULL ? timer : add_timer(process, ALARM, 0, CLOCK_MONOTONIC);
}

void on_alarm(struct thread *thread) {
  struct timer *timer = alarm_of(thread->process);
  unsigned seconds = argument(thread, 0);
  answer(thread, (time_left(timer) + SECOND - 1) / SECOND);
  timer->interval = 0;
  timer->due = seconds == 0 ? NEVER : now() + seconds * SECOND;
}

void on_setitimer(struct thread *thread) {
  if (argument(thread, 0) != ITIMER_REAL) return refuse_call(thread);
  get_timer(thread, alarm_of(thread->process), argument(thread, 2), US);
  set_timer(thread, alarm_of(thread->process), argument(thread, 1), US, false);
  answer(thread, 0);
}

void on_timer_create(struct thread *thread) {
  int id = 0;
  while (find_timer(thread->process, POSIX, id) != NULL) id++;
  struct timer *timer = add_timer(thread->process, POSIX, id, argument(thread, 0));
  if (argument(thread, 1) != 0) read_memory(thread, argument(thread, 1), &timer->event, sizeof timer->event);
  write_memory(thread, argument(thread, 2), &id, sizeof id);
  answer(thread, 0);
}

/* The calls of both families take the same arguments. */
static void get_or_set(struct thread *thread, struct timer *timer, bool sets) {
  get_timer(thread, timer, argument(thread, sets ? 3 : 1), 1);
  if (sets) set_timer(thread, timer, argument(thread, 2), 1, argument(thread, 1) & TIMER_ABSTIME);
  answer(thread, 0);
}

void on_timer_call(struct thread *thread) {
  struct timer *timer = find_timer(thread->process, POSIX, argument(thread, 0));
  if (timer == NULL) return answer(thread, -EINVAL);
  if (call_number(thread) != SYS_timer_delete) return get_or_set(thread, timer, call_number(thread) == SYS_timer_settime);
  delete_timer(thread->process, timer);
  answer(thread, 0);
}

void on_timerfd_create(struct thread *thread) {
  long descriptor = run_instead(thread, (struct call){SYS_eventfd2, {0, argument(thread, 1)}});
  if (descriptor >= 0) add_timer(thread->process, DESCRIPTOR, descriptor, argument(thread, 0));
  answer(thread, descriptor);
}

void on_timerfd_call(struct thread *thread) {
  struct timer *timer = find_timer(thread->process, DESCRIPTOR, argument(thread, 0));
  // It was duplicated or inherited.
  if (timer == NULL) return refuse_call(thread);
  bool sets = call_number(thread) == SYS_timerfd_settime;
  struct pollfd counter = {copy_of(thread->process, timer->name).descriptor, POLLIN, 0};
  uint64_t unread;
  if (sets && is_ready(&counter, 1) && read(counter.fd, &unread, sizeof unread) < 0) fail("eventfd");
  get_or_set(thread, timer, sets);
}
