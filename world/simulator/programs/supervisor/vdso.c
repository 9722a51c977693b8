/* Takes the place of the kernel's vDSO, through which programs read the clock without a system call. It is compiled on its own. */

#include <sys/syscall.h>

#include "clock.h"

long __vdso_clock_gettime(int clock, int64_t time[2]) {
  struct clock_page *page = (struct clock_page *)CLOCK_ADDRESS;
  if (++page->readings % READINGS_PER_STOP == 0) {
    long result;
    __asm__ volatile("syscall" : "=a"(result) : "a"(SYS_clock_gettime), "D"(clock), "S"(time) : "rcx", "r11", "memory");
    return result;
  }
  int64_t ns = read_clock(page, clock);
  time[0] = ns / SECOND;
  time[1] = ns % SECOND;
  return 0;
}
