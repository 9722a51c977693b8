/* A program's virtual clock. It lies in a page that the supervisor shares with the program, so that reading it needs no stop. */

#include <stdint.h>

#define US 1000LL
#define MS (1000 * US)
#define SECOND (1000 * MS)

#define PAGE_BYTES 4096
/* Every so many readings, one is a real call. Other threads then get their turn, even if this one does nothing but watch the clock. */
#define READINGS_PER_STOP 64

struct clock_page {
  /* Time since the trial began. It never jumps. */
  int64_t steady_ns;
  /* The wall clock's reading when `steady_ns` is 0. */
  int64_t wall_origin_ns;
  uint32_t readings;
};

/* Takes a clock id of clock_gettime. Clocks of processor time run like the monotonic one. */
static inline int is_wall_clock(int clock) {
  enum { REALTIME = 0, REALTIME_COARSE = 5, REALTIME_ALARM = 8, TAI = 11 };
  return clock == REALTIME || clock == REALTIME_COARSE || clock == REALTIME_ALARM || clock == TAI;
}

static inline int64_t origin_of(const struct clock_page *page, int clock) {
  return is_wall_clock(clock) ? page->wall_origin_ns : 1000 * SECOND;
}

/* Each reading takes a little time, so that no two are equal. */
static inline int64_t read_clock(struct clock_page *page, int clock) {
  page->steady_ns += 101;
  return origin_of(page, clock) + page->steady_ns;
}
