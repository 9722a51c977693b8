/* Reading the clock, and sleeping. */

#include "supervisor.h"

/* Any longer wait is one for ever. */
#define SECONDS_MAX 4000000000LL

/* Reads a timespec, or a timeval if the unit is US. A null pointer means NEVER. */
int64_t read_duration(const struct thread *thread, uint64_t address, int64_t unit_ns) {
  int64_t time[2];
  if (address == 0) return NEVER;
  read_memory(thread, address, time, sizeof time);
  return time[0] > SECONDS_MAX ? NEVER : time[0] < 0 ? 0 : time[0] * SECOND + time[1] % SECOND * unit_ns;
}

void write_duration(const struct thread *thread, uint64_t address, int64_t ns, int64_t unit_ns) {
  int64_t time[2] = {ns / SECOND, ns % SECOND / unit_ns};
  write_memory(thread, address, time, sizeof time);
}

int64_t deadline_after(int64_t duration_ns) { return duration_ns == NEVER ? NEVER : now() + duration_ns; }

int64_t deadline_at(int clock, int64_t reading_ns) { return reading_ns == NEVER ? NEVER : reading_ns - origin_of(program->clock, clock); }

void on_clock_gettime(struct thread *thread) {
  write_duration(thread, argument(thread, 1), read_clock(program->clock, argument(thread, 0)), 1);
  answer(thread, 0);
  // Time must pass quickly for a thread that only watches the clock. The call stands for those that the vDSO has answered, too.
  if (is_polling(thread)) program->clock->steady_ns += READINGS_PER_STOP * 8 * US;
  yield_turn();
}

void on_gettimeofday(struct thread *thread) {
  write_duration(thread, argument(thread, 0), read_clock(program->clock, CLOCK_REALTIME), US);
  answer(thread, 0);
}

void on_time(struct thread *thread) {
  int64_t seconds = read_clock(program->clock, CLOCK_REALTIME) / SECOND;
  write_memory(thread, argument(thread, 0), &seconds, sizeof seconds);
  answer(thread, seconds);
}

static bool is_absolute(const struct thread *thread) {
  return call_number(thread) == SYS_clock_nanosleep && (argument(thread, 1) & TIMER_ABSTIME);
}

static int time_argument(const struct thread *thread) { return call_number(thread) == SYS_nanosleep ? 0 : 2; }

void on_sleep(struct thread *thread) {
  int64_t time = read_duration(thread, argument(thread, time_argument(thread)), 1);
  park(thread, ASLEEP, is_absolute(thread) ? deadline_at(argument(thread, 0), time) : deadline_after(time));
}

void interrupt_sleep(struct thread *thread) {
  int64_t left = thread->asked_deadline > now() ? thread->asked_deadline - now() : 0;
  if (call_number(thread) != SYS_sched_yield && !is_absolute(thread))
    write_duration(thread, argument(thread, time_argument(thread) + 1), left, 1);
  answer(thread, call_number(thread) == SYS_sched_yield ? 0 : -EINTR);
}
