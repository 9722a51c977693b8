/* Small programs for the supervisor's tests. The first argument names one. Each prints what it has seen. */

#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/timerfd.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>
#include <x86intrin.h>

static long began_ms;

static long ms_on(clockid_t clock) {
  struct timespec time;
  clock_gettime(clock, &time);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

/* Rounded down to tenths of a second, because timers are a little late. */
static void say(const char *what) { printf("%s at %ld\n", what, (ms_on(CLOCK_MONOTONIC) - began_ms) / 100 * 100); }

static void waits(void) {
  sleep(3600);
  say("sleep");
  poll(NULL, 0, 500);
  say("poll");
  select(0, NULL, NULL, NULL, &(struct timeval){1, 0});
  say("select");
  pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
  pthread_cond_t never = PTHREAD_COND_INITIALIZER;
  struct timespec until;
  clock_gettime(CLOCK_REALTIME, &until);
  until.tv_sec += 2;
  pthread_mutex_lock(&lock);
  if (pthread_cond_timedwait(&never, &lock, &until) == ETIMEDOUT) say("condition");
}

static void on_signal(int signal) { (void)signal; }

static void timers(void) {
  int timer = timerfd_create(CLOCK_MONOTONIC, 0);
  timerfd_settime(timer, 0, &(struct itimerspec){{1, 0}, {2, 0}}, NULL);
  uint64_t count;
  if (read(timer, &count, sizeof count) == sizeof count && count == 1) say("timerfd");
  sleep(3);
  if (read(timer, &count, sizeof count) == sizeof count && count == 3) say("three more");
  close(timer);
  sigaction(SIGALRM, &(struct sigaction){.sa_handler = on_signal}, NULL);
  alarm(2);
  struct timespec left;
  if (nanosleep(&(struct timespec){10, 0}, &left) < 0 && errno == EINTR && left.tv_sec >= 7 && left.tv_sec <= 8) say("alarm");
}

static void chance(void) {
  uint64_t numbers[2] = {0};
  if (getrandom(numbers, 8, 0) != 8 || read(open("/dev/urandom", O_RDONLY), numbers + 1, 8) != 8) exit(1);
  printf("%lx\n%lx\n", numbers[0], numbers[1]);
  printf("%d %d %p %llu %ld\n", getpid(), gettid(), (void *)numbers, __rdtsc(), (long)time(NULL));
}

static void *print_letter(void *letter) {
  for (int turn = 0; turn < 4; turn++, sched_yield()) fputs(letter, stdout);
  return NULL;
}

static void threads(void) {
  pthread_t all[3];
  char *letters[] = {"a", "b", "c"};
  for (int at = 0; at < 3; at++) pthread_create(&all[at], NULL, print_letter, letters[at]);
  for (int at = 0; at < 3; at++) pthread_join(all[at], NULL);
  puts("");
}

static void *outlive(void *unused) {
  sleep(1);
  say("last thread");
  return unused;
}

static void first_thread_exits(void) {
  pthread_t other;
  pthread_create(&other, NULL, outlive, NULL);
  pthread_exit(NULL);
}

static void children(void) {
  int status;
  pid_t child = fork();
  if (child == 0) _exit(sleep(1) + 5);
  if (waitpid(child, &status, 0) == child && WEXITSTATUS(status) == 5) say("exit");
  if ((child = fork()) == 0) _exit(pause());
  sleep(1);
  kill(child, SIGTERM);
  if (wait(&status) == child && WTERMSIG(status) == SIGTERM) say("killed");
  if (system("sleep 2 | cat") == 0) say("shell");
  if (kill(1, 0) < 0 && errno == ESRCH) puts("no other process");
}

static void echo(void) {
  for (int letter; (letter = getchar()) != EOF;) putchar(letter);
}

static void watch_clock(void) {
  while (ms_on(CLOCK_MONOTONIC) < began_ms + 300) continue;
  say("clock");
  while (poll(&(struct pollfd){0, POLLIN, 0}, 1, 0) == 0 && ms_on(CLOCK_MONOTONIC) < began_ms + 600) continue;
  say("poll");
}

static void both_clocks(void) {
  while (getchar() != EOF) printf("%ld %ld\n", ms_on(CLOCK_MONOTONIC) - began_ms, ms_on(CLOCK_REALTIME));
}

static void spin(void) {
  for (volatile int turn = 0;; turn = 0) (void)turn;
}

static void spin_with_calls(void) {
  while (getpid() > 0) continue;
}

static void forks(void) {
  for (;;)
    if (fork() == 0) pause();
}

static void flood(void) {
  static char text[1 << 16];
  while (write(1, text, sizeof text) > 0) continue;
}

static void listens(void) { listen(socket(AF_INET, SOCK_STREAM, 0), 1); }
static void unknown_call(void) { inotify_init1(0); }

static void leaves_children(void) {
  for (int count = 0; count < 3; count++)
    if (fork() == 0) setsid(), pause();
  pause();
}

int main(int count, char **words) {
  static const struct {
    const char *name;
    void (*run)(void);
  } CASES[] = {
#define CASE(name) {#name, name}
      CASE(waits),       CASE(timers),          CASE(chance),  CASE(threads),      CASE(first_thread_exits), CASE(children),
      CASE(echo),        CASE(watch_clock),     CASE(spin),    CASE(forks),        CASE(spin_with_calls),    CASE(flood),
      CASE(both_clocks), CASE(leaves_children), CASE(listens), CASE(unknown_call)};
  setvbuf(stdout, NULL, _IOLBF, 0);
  began_ms = ms_on(CLOCK_MONOTONIC);
  for (size_t at = 0; count > 1 && at < sizeof CASES / sizeof *CASES; at++)
    if (strcmp(words[1], CASES[at].name) == 0) CASES[at].run();
  return 0;
}
