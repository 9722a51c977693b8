/*
 * A program's virtual clock. It lies in a page that the tracer shares with the program, so that reading it needs no
 * stop. No two readings are equal, because programs make ids from them. Yet a reading takes no time, because loggers
 * read the clock. So readings run a little ahead, until time catches up with them.
 */

#include <stdint.h>

#include "../protocol.h"

#define NS 1LL
#define US 1000LL
#define MS (1000 * US)
#define SECOND (1000 * MS)
/* The unit of times() and of the times in /proc. */
#define CLOCK_TICK (10 * MS)

#define PAGE_BYTES 4096
/* The only id below CLOCK_TAI for which Linux has no clock. */
#define UNUSED_CLOCK 10

struct clock_page {
  /* Time since the trial began. It never jumps. */
  int64_t steady_ns;
  /* Each clock's reading when `steady_ns` is 0. */
  int64_t wall_origin_ns, monotonic_origin_ns;
  /* The latest reading of each clock, without its origin. Reading one does not move the others. */
  int64_t last_wall_reading_ns, last_monotonic_ns, last_cycles;
  /*
   * How many more readings take no virtual time. After them, a reading is a system call, in which the tracer advances
   * time. Otherwise a thread that polls the clock would wait forever.
   */
  int32_t free_readings;
  /* Readings of the monotonic clock lie this much further apart, for a runtime that needs it. */
  int32_t extra_step_ns;
  /* The ids of the running thread, and how many more times it may ask for one without a stop (threads/id-calls.c). */
  int32_t process_id, thread_id, free_id_calls;
};

/* Takes a clock id of clock_gettime. Clocks of processor time run like the monotonic one. */
static inline int is_wall_clock(int clock) {
  enum { REALTIME = 0, REALTIME_COARSE = 5, REALTIME_ALARM = 8, TAI = 11 };
  return clock == REALTIME || clock == REALTIME_COARSE || clock == REALTIME_ALARM || clock == TAI;
}

static inline int64_t origin_of(const struct clock_page *page, int clock) {
  return is_wall_clock(clock) ? page->wall_origin_ns : page->monotonic_origin_ns;
}

/* How many free readings one reading uses up. Larger steps cost more, so that no clock runs far ahead. */
static inline int cost_of_reading(int64_t step_ns) { return 1 + step_ns / 64; }

static inline int64_t next_reading(struct clock_page *page, int64_t *latest, int64_t step_ns) {
  page->free_readings -= cost_of_reading(step_ns);
  return *latest = (*latest > page->steady_ns ? *latest : page->steady_ns) + step_ns;
}

/* Timestamps often have only microseconds. Deadlines come from the monotonic clock, so it moves as little as it can. */
static inline int64_t read_clock(struct clock_page *page, int clock) {
  if (is_wall_clock(clock)) return page->wall_origin_ns + next_reading(page, &page->last_wall_reading_ns, US);
  return page->monotonic_origin_ns + next_reading(page, &page->last_monotonic_ns, 1 + page->extra_step_ns);
}

/* The processor's own counter, at 1 GHz. Go seeds each new thread's random numbers from it. */
static inline int64_t read_cycles(struct clock_page *page) {
  enum { CYCLES_PER_READING = 101 };
  return page->monotonic_origin_ns + next_reading(page, &page->last_cycles, CYCLES_PER_READING);
}
