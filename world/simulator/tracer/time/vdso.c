/*
 * Replaces the kernel's vDSO, through which programs read the clock without a system call. It is compiled separately
 * and runs inside the tracee, where it reads the virtual clock (clock.h). Once a thread has used up its free readings,
 * it makes the real system call, so that the tracer can advance time. It also answers the calls for ids that
 * threads/id-calls.c sends here.
 */

#include "../processor/architecture.h"

static struct clock_page *const page = (struct clock_page *)CLOCK_ADDRESS;

long VDSO_NAME(clock_gettime)(int clock, int64_t time[2]) {
  // The tracer answers for invalid clocks, and for the CPU-time clock of a given process or thread.
  if ((unsigned)clock > CLOCK_TAI || clock == UNUSED_CLOCK) return raw_syscall(SYS_clock_gettime, clock, (long)time);
  if (page->free_readings <= 0) return raw_syscall(SYS_clock_gettime, clock, (long)time);
  int64_t ns = read_clock(page, clock);
  time[0] = ns / SECOND;
  time[1] = ns % SECOND;
  return 0;
}

long VDSO_NAME(gettimeofday)(int64_t time[2], void *zone) {
  if (time == NULL || zone != NULL || page->free_readings <= cost_of_reading(US))
    return raw_syscall(SYS_gettimeofday, (long)time, (long)zone);
  int64_t ns = read_clock(page, CLOCK_REALTIME);
  time[0] = ns / SECOND;
  time[1] = ns % SECOND / US;
  return 0;
}

/* Unused on aarch64, which has no time system call. */
long VDSO_NAME(time)(int64_t *seconds) {
  if (seconds != NULL || page->free_readings <= cost_of_reading(US)) return raw_syscall(SYS_time, (long)seconds, 0);
  return read_clock(page, CLOCK_REALTIME) / SECOND;
}

/* Allocators ask this very often, and .NET measures how long it takes. */
long VDSO_NAME(getcpu)(unsigned *processor, unsigned *node) {
  if (processor != NULL) *processor = 0;
  if (node != NULL) *node = 0;
  return 0;
}

__attribute__((used)) static long answer_id_call(long number) {
  if (page->free_id_calls <= 0 || page->free_readings <= 0) return raw_syscall(number, 0, 0);
  page->free_id_calls--;
  return number == SYS_getpid ? page->process_id : page->thread_id;
}

long __vdso_getpid(void) { return answer_id_call(SYS_getpid); }
long __vdso_gettid(void) { return answer_id_call(SYS_gettid); }
__asm__(VDSO_SYSCALL);
