/*
 * Emulates the system calls that read clocks and sleep, in virtual time (clock.h), and moves absolute deadlines when a
 * fault makes the wall clock jump. Most readings never get here, because vdso.c answers them.
 */

#include "../tracer.h"

/* A longer timeout counts as infinite. */
#define SECONDS_MAX 4000000000LL

/* Reads a timespec, or a timeval if the unit is US. A null pointer means NEVER. Errors are negative. */
int64_t read_duration(const struct thread *thread, uint64_t address, int64_t unit_ns) {
  int64_t time[2], per_second = SECOND / unit_ns;
  if (address == 0) return NEVER;
  if (!read_memory(thread, address, time, sizeof time)) return -EFAULT;
  // The fields are the seconds and their fraction. Only select accepts a fraction of a second or more.
  if (time[0] < 0 || time[1] < 0 || (time[1] >= per_second && call_number(thread) != SYS_select)) return -EINVAL;
  return time[0] > SECONDS_MAX - time[1] / per_second ? NEVER : time[0] * SECOND + time[1] * unit_ns;
}

bool write_duration(const struct thread *thread, uint64_t address, int64_t ns, int64_t unit_ns) {
  int64_t time[2] = {ns / SECOND, ns % SECOND / unit_ns};
  return write_memory(thread, address, time, sizeof time);
}

int64_t deadline_after(int64_t duration_ns) { return duration_ns == NEVER ? NEVER : now() + duration_ns; }
int64_t time_left_of(const struct thread *thread) { return MAX(0, thread->requested_deadline - now()); }

int64_t deadline_at(int clock, int64_t reading_ns) {
  return reading_ns == NEVER ? NEVER : reading_ns - origin_of(program->clock, clock);
}

/* Besides the fixed ids there are CPU-time clocks: the inverted id of a task, above three bits for the kind. */
static bool is_clock(int clock) {
  if (clock >= 0 && clock <= CLOCK_TAI) return clock != UNUSED_CLOCK;
  EACH(thread, program->threads) if (~(unsigned)thread->id << 3 == (clock & ~7u)) return true;
  // The task id 0 means the caller.
  return ~clock >> 3 == 0;
}

bool is_cpu_time_clock(int clock) {
  return clock == CLOCK_PROCESS_CPUTIME_ID || clock == CLOCK_THREAD_CPUTIME_ID || clock < 0 || clock > CLOCK_TAI;
}

/* Returns 0 if the clock supports sleeps and timers, or else a negative error. */
int check_timer_clock(int clock) {
  if (!is_clock(clock)) return -EINVAL;
  return clock >= CLOCK_MONOTONIC_RAW && clock <= CLOCK_MONOTONIC_COARSE ? -EOPNOTSUPP : 0;
}

void on_clock_gettime(struct thread *thread) {
  if (!is_clock(argument(thread, 0))) return answer_call(thread, -EINVAL);
  int64_t reading = read_clock(program->clock, argument(thread, 0));
  answer_call(thread, write_duration(thread, argument(thread, 1), reading, NS) ? 0 : -EFAULT);
}

void on_clock_getres(struct thread *thread) {
  if (!is_clock(argument(thread, 0))) return answer_call(thread, -EINVAL);
  int64_t resolution_ns = 1;
  write_duration(thread, argument(thread, 1), resolution_ns, NS);
  answer_call(thread, 0);
}

void on_gettimeofday(struct thread *thread) {
  static const int ZONE[2];
  write_duration(thread, argument(thread, 0), read_clock(program->clock, CLOCK_REALTIME), US);
  write_memory(thread, argument(thread, 1), ZONE, sizeof ZONE);
  answer_call(thread, 0);
}

void on_time(struct thread *thread) {
  int64_t seconds = read_clock(program->clock, CLOCK_REALTIME) / SECOND;
  write_memory(thread, argument(thread, 0), &seconds, sizeof seconds);
  answer_call(thread, seconds);
}

static bool is_absolute(const struct thread *thread) {
  return call_number(thread) == SYS_clock_nanosleep && (argument(thread, 1) & TIMER_ABSTIME);
}

static int time_argument(const struct thread *thread) { return call_number(thread) == SYS_nanosleep ? 0 : 2; }

void on_sleep(struct thread *thread) {
  int clock = call_number(thread) == SYS_nanosleep ? CLOCK_MONOTONIC : argument(thread, 0);
  if (check_timer_clock(clock) != 0) return answer_call(thread, check_timer_clock(clock));
  uint64_t address = argument(thread, time_argument(thread));
  int64_t time = address == 0 ? -EFAULT : read_duration(thread, address, NS);
  if (time < 0) answer_call(thread, time);
  else park_thread(thread, ASLEEP, is_absolute(thread) ? deadline_at(clock, time) : deadline_after(time));
}

void interrupt_sleep(struct thread *thread) {
  if (call_number(thread) == SYS_sched_yield) return answer_call(thread, 0);
  uint64_t address = is_absolute(thread) ? 0 : argument(thread, time_argument(thread) + 1);
  write_duration(thread, address, time_left_of(thread), NS);
  answer_call(thread, -EINTR);
}

static bool awaits_wall_time(const struct thread *thread) {
  if (thread->state == ON_FUTEX) return has_realtime_futex_timeout(thread);
  return thread->state == ASLEEP && is_absolute(thread) && is_wall_clock(argument(thread, 0));
}

/* When the wall clock jumps, a wait until one of its readings ends sooner or later. A wait for a duration does not. */
void set_wall_origin(int64_t origin_ns) {
  int64_t jump_ns = origin_ns - program->clock->wall_origin_ns;
  if (jump_ns == 0) return;
  program->clock->wall_origin_ns = origin_ns;
  move_wall_timers(jump_ns);
  EACH(thread, program->threads) {
    if (!awaits_wall_time(thread) || thread->deadline == NEVER || thread->requested_deadline <= now()) continue;
    thread->deadline -= jump_ns;
    thread->requested_deadline -= jump_ns;
  }
}
