/*
 * Small programs that print what they see. Each runs on the real kernel and in the simulator, and must print the same.
 * So a case prints no id and no time, and it waits for states, never for time: the machine may be very busy.
 */

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#define COUNT_OF(array) (int)(sizeof(array) / sizeof *(array))
#define MILLISECONDS(ms) ((struct timespec){(ms) / 1000, (ms) % 1000 * 1000000L})
#define ONCE_IN(ms) (&(struct itimerspec){.it_value = MILLISECONDS(ms)})
/* Longer than any test may take. */
#define LONG_MS 1000000
#define BAD_ADDRESS 8L

#define NAMED(name)                                                                           \
  static void case_##name(void);                                                              \
  __attribute__((constructor)) static void add_##name(void) { add_case(#name, case_##name); } \
  static void case_##name(void)

/* run-cases.ts finds the cases by these words at the beginning of a line. */
#define CASE NAMED
/* The simulator must refuse its last call. */
#define REFUSED NAMED
/* A test of its own runs it, or another case does. */
#define PROGRAM NAMED

/* Prints an expression with its value, or with errno if that is -1. */
#define SHOW(...) show(#__VA_ARGS__, or_error(__VA_ARGS__))

typedef long job(void);

/* The word after the case's name, as a number. */
extern int parameter;
/* How often this process has handled each signal, and the thread and the details of the latest. */
extern _Atomic int handled[NSIG], handling_thread;
extern siginfo_t handled_info;

void add_case(const char *name, void (*run)(void));
long or_error(long result);
void show(const char *what, long result);

pthread_t start_thread(job *);
/* Returns the job's result, with its errno. */
long join(pthread_t);
pid_t start_child(job *);
/* Returns the wait status. */
int reap(pid_t);
long wait_forever(void);
/* Returns when all other threads of this process, and all its children, wait or have ended. */
void settle(void);

void handle(int signal, int flags);
sigset_t only(int signal);
void set_blocked(int signal, bool);

long ms_on(clockid_t);
struct timespec ms_from_now(clockid_t, long ms);
long futex(void *word, int operation, int value, long timeout_or_count, void *second_word, int third_value);

/* waiter.c: things that one thread can wait for, and every way to do so. */
struct waiter {
  int input[2], output[2], sockets[2], counter, timer, signals, epoll;
  int *word;
  sem_t semaphore;
  /* What sigtimedwait and the signalfd wait for, and the mask of those waits that take one. */
  sigset_t awaited, mask;
  /* Negative for none. Some waits cannot have one. */
  int timeout_ms;
};

struct wait {
  const char *name;
  long (*run)(struct waiter *);
  bool can_time_out;
};

extern const struct wait WAITS[];
extern const int WAIT_COUNT;
void open_waiter(struct waiter *, int *word, int awaited_signal);
/* Reads all that a descriptor has, without blocking. */
long drain(int descriptor);
