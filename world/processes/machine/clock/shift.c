/*
 * Preloaded into a node's programs to shift their wall clock. It adds an offset to each reading of that clock, and
 * subtracts it from each deadline on that clock before the kernel sees it.
 *
 * libfaketime does the same and much more, but it also moves some monotonic deadlines, which breaks correct leases, and
 * it allocates while it starts, which hangs jemalloc. This library never allocates, so an allocator may call it.
 */

#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <mqueue.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <threads.h>
#include <time.h>
#include <unistd.h>

/* Before 2.34, dlsym allocates. */
#if !defined __LP64__ || (defined __GLIBC__ && __GLIBC__ == 2 && __GLIBC_MINOR__ < 34)
#error "a 64-bit system with glibc 2.34 or newer is needed"
#endif

/*
 * The file that ORDEAL_CLOCK names. fake-clock.ts writes the offset that is not in use and then switches, so none is
 * read half written.
 */
static volatile struct {
  int64_t offsets_ms[2];
  uint8_t in_use;
  uint8_t was_read;
} *shared;
static int is_writable;

__attribute__((constructor)) static void map_clock(void) {
  const char *path = getenv("ORDEAL_CLOCK");
  if (path == NULL) return;
  int file = open(path, O_RDWR);
  is_writable = file >= 0;
  if (!is_writable) file = open(path, O_RDONLY);
  if (file < 0) return;
  void *memory = mmap(NULL, sizeof *shared, PROT_READ | (is_writable ? PROT_WRITE : 0), MAP_SHARED, file, 0);
  if (memory != MAP_FAILED) shared = memory;
  close(file);
}

static int64_t offset_ms(void) {
  return shared == NULL ? 0 : shared->offsets_ms[__atomic_load_n(&shared->in_use, __ATOMIC_ACQUIRE) & 1];
}

#define SECOND_NS 1000000000

static void add_ms(struct timespec *time, int64_t ms) {
  int64_t ns = time->tv_nsec + ms % 1000 * 1000000 + SECOND_NS;
  time->tv_sec += ms / 1000 + ns / SECOND_NS - 1;
  time->tv_nsec = ns % SECOND_NS;
}

/*
 * NEXT(f) is the function that ours replaces. It is looked up at load time, or sooner if another library calls ours
 * while it starts.
 */
#define NEXT(name) ((__typeof__(name) *)find_##name())
#define REPLACES(name, version)                                                        \
  static void *find_##name(void) {                                                     \
    static void *found;                                                                \
    return found != NULL ? found : (found = look_up(#name, version));                  \
  }                                                                                    \
  __attribute__((constructor)) static void load_##name(void) { find_##name(); }

/* On x86-64, glibc keeps obsolete variants of two of these functions, and before 2.36 dlsym prefers them. */
static void *look_up(const char *name, __attribute__((unused)) const char *version) {
#if defined __GLIBC__ && defined __x86_64__
  if (version != NULL) return dlvsym(RTLD_NEXT, name, version);
#endif
  return dlsym(RTLD_NEXT, name);
}

/* Readings */

REPLACES(clock_gettime, NULL)
int clock_gettime(clockid_t clock, struct timespec *now) {
  int result = NEXT(clock_gettime)(clock, now);
  int is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE || clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
  int64_t ms = result == 0 && is_wall ? offset_ms() : 0;
  if (ms == 0) return result;
  add_ms(now, ms);
  if (is_writable && !shared->was_read) shared->was_read = 1;
  return 0;
}

REPLACES(gettimeofday, NULL)
int gettimeofday(struct timeval *now, void *zone) {
  struct timespec exact;
  /* The header declares `now` as never null, but Linux accepts null. */
  struct timeval *volatile wanted = now;
  if (zone != NULL && NEXT(gettimeofday)(now, zone) != 0) return -1;
  clock_gettime(CLOCK_REALTIME, &exact);
  if (wanted != NULL) *wanted = (struct timeval){exact.tv_sec, exact.tv_nsec / 1000};
  return 0;
}

time_t time(time_t *copy) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME_COARSE, &now);
  if (copy != NULL) *copy = now.tv_sec;
  return now.tv_sec;
}

REPLACES(timespec_get, NULL)
int timespec_get(struct timespec *now, int base) {
  if (base != TIME_UTC) return NEXT(timespec_get)(now, base);
  return clock_gettime(CLOCK_REALTIME, now) == 0 ? base : 0;
}

/* Deadlines */

/*
 * A condition variable or a timer does not tell which clock it uses, but the deadline does: wall time counts from 1970,
 * and monotonic time from the boot. A monotonic deadline or a duration in this range is over 31 years away. A time
 * beyond the range means "never".
 */
#define WALL_SECONDS_MIN 1000000000
#define WALL_SECONDS_MAX 9000000000

static const struct timespec *unshift(const struct timespec *deadline, struct timespec *copy) {
  if (deadline == NULL || deadline->tv_sec < WALL_SECONDS_MIN || deadline->tv_sec > WALL_SECONDS_MAX) return deadline;
  if (deadline->tv_nsec < 0 || deadline->tv_nsec >= SECOND_NS) return deadline;
  *copy = *deadline;
  add_ms(copy, -offset_ms());
  return copy;
}

static const struct itimerspec *unshift_timer(const struct itimerspec *setting, struct itimerspec *copy) {
  if (setting == NULL) return NULL;
  *copy = *setting;
  unshift(&setting->it_value, &copy->it_value);
  return copy;
}

/* WAIT defines a wrapper that calls the C library's function with its deadline converted back to the true clock. */
#define UNTIL const struct timespec *until
#define UNSHIFTED unshift(until, &(struct timespec){0, 0})
#define SETTING const struct itimerspec *setting, struct itimerspec *old
#define UNSHIFTED_SETTING unshift_timer(setting, &(struct itimerspec){{0, 0}, {0, 0}}), old
#define WAIT(type, name, version, parameters, ...) \
  REPLACES(name, version)                          \
  type name parameters { return NEXT(name)(__VA_ARGS__); }

WAIT(int, clock_nanosleep, NULL, (clockid_t c, int flags, UNTIL, struct timespec *left), c, flags, UNSHIFTED, left)
WAIT(int, timerfd_settime, NULL, (int file, int flags, SETTING), file, flags, UNSHIFTED_SETTING)
WAIT(int, timer_settime, "GLIBC_2.3.3", (timer_t timer, int flags, SETTING), timer, flags, UNSHIFTED_SETTING)
WAIT(int, pthread_cond_timedwait, "GLIBC_2.3.2", (pthread_cond_t *v, pthread_mutex_t *m, UNTIL), v, m, UNSHIFTED)
WAIT(int, pthread_cond_clockwait, NULL, (pthread_cond_t *v, pthread_mutex_t *m, clockid_t c, UNTIL), v, m, c, UNSHIFTED)
WAIT(int, pthread_mutex_timedlock, NULL, (pthread_mutex_t *m, UNTIL), m, UNSHIFTED)
WAIT(int, pthread_mutex_clocklock, NULL, (pthread_mutex_t *m, clockid_t c, UNTIL), m, c, UNSHIFTED)
WAIT(int, pthread_rwlock_timedrdlock, NULL, (pthread_rwlock_t *lock, UNTIL), lock, UNSHIFTED)
WAIT(int, pthread_rwlock_timedwrlock, NULL, (pthread_rwlock_t *lock, UNTIL), lock, UNSHIFTED)
WAIT(int, pthread_rwlock_clockrdlock, NULL, (pthread_rwlock_t *lock, clockid_t c, UNTIL), lock, c, UNSHIFTED)
WAIT(int, pthread_rwlock_clockwrlock, NULL, (pthread_rwlock_t *lock, clockid_t c, UNTIL), lock, c, UNSHIFTED)
WAIT(int, pthread_timedjoin_np, NULL, (pthread_t thread, void **result, UNTIL), thread, result, UNSHIFTED)
WAIT(int, pthread_clockjoin_np, NULL, (pthread_t thread, void **result, clockid_t c, UNTIL), thread, result, c, UNSHIFTED)
WAIT(int, sem_timedwait, NULL, (sem_t *semaphore, UNTIL), semaphore, UNSHIFTED)
WAIT(int, sem_clockwait, NULL, (sem_t *semaphore, clockid_t c, UNTIL), semaphore, c, UNSHIFTED)
WAIT(int, cnd_timedwait, NULL, (cnd_t *v, mtx_t *m, UNTIL), v, m, UNSHIFTED)
WAIT(int, mtx_timedlock, NULL, (mtx_t *m, UNTIL), m, UNSHIFTED)
WAIT(int, mq_timedsend, NULL, (mqd_t q, const char *text, size_t size, unsigned rank, UNTIL), q, text, size, rank, UNSHIFTED)
WAIT(ssize_t, mq_timedreceive, NULL, (mqd_t q, char *text, size_t size, unsigned *rank, UNTIL), q, text, size, rank, UNSHIFTED)

/* FUTEX_WAIT_BITSET with FUTEX_CLOCK_REALTIME, and FUTEX_PRIVATE_FLAG. The kernel's headers may not be installed. */
#define WAIT_FOR_WALL_CLOCK (9 | 256)
#define PRIVATE 128

/* C++ libraries wait on futexes themselves, as in std::future::wait_until. */
REPLACES(syscall, NULL)
long syscall(long number, ...) {
  long a[6];
  struct timespec copy;
  va_list given;
  va_start(given, number);
  for (int at = 0; at < 6; at++) a[at] = va_arg(given, long);
  va_end(given);
  if (number == SYS_clock_gettime && a[1] != 0) return clock_gettime(a[0], (struct timespec *)a[1]);
  if (number == SYS_futex && ((int)a[1] & ~PRIVATE) == WAIT_FOR_WALL_CLOCK) a[3] = (long)unshift((struct timespec *)a[3], &copy);
  return NEXT(syscall)(number, a[0], a[1], a[2], a[3], a[4], a[5]);
}
