/* Takes the place of the kernel's vDSO, through which programs read the clock without a system call. It is compiled on its own. */

#include "../processor/architecture.h"

long VDSO_CLOCK_GETTIME(int clock, int64_t time[2]) {
  // The supervisor answers for clocks that do not exist, and for those that hold an id.
  if ((unsigned)clock > CLOCK_TAI || clock == 10) return call_kernel(SYS_clock_gettime, clock, (long)time);
  struct clock_page *page = (struct clock_page *)CLOCK_ADDRESS;
  if (page->free_readings <= 0) return call_kernel(SYS_clock_gettime, clock, (long)time);
  int64_t ns = read_clock(page, clock);
  time[0] = ns / SECOND;
  time[1] = ns % SECOND;
  return 0;
}
