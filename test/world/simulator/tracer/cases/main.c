/* cases NAME [NUMBER]: runs one case. This file also has the tools that cases.h describes. */

#include "cases.h"

#include <dirent.h>

static struct {
  const char *name;
  void (*run)(void);
} cases[256];
static pid_t children[256];
static int case_count, child_count;

int parameter;
_Atomic int handled[NSIG], handling_thread;
siginfo_t handled_info;

void add_case(const char *name, void (*run)(void)) {
  cases[case_count].name = name;
  cases[case_count++].run = run;
}

long or_error(long result) { return result == -1 ? -errno : result; }

void show(const char *what, long result) {
  if (result < 0) printf("%s: %s\n", what, strerror(-result));
  else printf("%s: %ld\n", what, result);
}

static void *run_job(void *work) { return (void *)or_error(((job *)work)()); }

pthread_t start_thread(job *work) {
  pthread_t thread;
  if (pthread_create(&thread, NULL, run_job, work) != 0) abort();
  return thread;
}

long join(pthread_t thread) {
  void *result;
  pthread_join(thread, &result);
  errno = -(long)result;
  return (long)result < 0 ? -1 : (long)result;
}

pid_t start_child(job *work) {
  pid_t child = fork();
  if (child < 0) abort();
  if (child > 0) return children[child_count++] = child;
  child_count = 0;
  _exit(work());
}

int reap(pid_t child) {
  int status;
  return waitpid(child, &status, 0) == child ? status : -1;
}

long wait_forever(void) {
  for (;;) pause();
}

static bool read_about(int id, const char *name, char text[4096]) {
  sprintf(text, "/proc/%d/task/%d/%s", id, id, name);
  int file = open(text, O_RDONLY), length = read(file, text, 4095);
  close(file);
  text[length < 0 ? 0 : length] = 0;
  return length > 0;
}

/*
 * Adds how often the thread has gone to sleep. A simulated one is always stopped, but has run during our own sleep.
 * One that was preempted may seem to sleep, which only its file "syscall" reveals.
 */
static bool rests(int id, long *sleeps) {
  static const char COUNT[] = "\nvoluntary_ctxt_switches:";
  char text[4096];
  if (!read_about(id, "status", text) || strstr(text, "State:\tt") || strstr(text, "State:\tZ")) return true;
  if (!strstr(text, "State:\tS") || (read_about(id, "syscall", text) && strstr(text, "running"))) return false;
  if (!read_about(id, "status", text) || !strstr(text, "State:\tS")) return false;
  *sleeps += 1 + atol(strstr(text, COUNT) + strlen(COUNT));
  return true;
}

/* Returns -1 unless all rest. The caller is the one that does not. */
static long sleeps_of_all(void) {
  long sleeps = 0, running = 0;
  DIR *threads = opendir("/proc/self/task");
  for (struct dirent *entry; (entry = readdir(threads)) != NULL;)
    if (entry->d_name[0] != '.') running += !rests(atoi(entry->d_name), &sleeps);
  closedir(threads);
  for (int at = 0; at < child_count; at++) running += !rests(children[at], &sleeps);
  return running == 1 ? sleeps : -1;
}

/* It looks twice, because a thread may wake one that it has already seen. */
void settle(void) {
  for (long sleeps; usleep(500) != 0 || (sleeps = sleeps_of_all()) < 0 || sleeps != sleeps_of_all();) continue;
}

static void note(int signal, siginfo_t *info, void *context) {
  (void)context;
  handled_info = *info;
  handling_thread = gettid();
  handled[signal]++;
}

void handle(int signal, int flags) {
  sigaction(signal, &(struct sigaction){.sa_sigaction = note, .sa_flags = flags | SA_SIGINFO}, NULL);
}

sigset_t only(int signal) {
  sigset_t set;
  sigemptyset(&set);
  sigaddset(&set, signal);
  return set;
}

void set_blocked(int signal, bool is_blocked) {
  sigset_t set = only(signal);
  pthread_sigmask(is_blocked ? SIG_BLOCK : SIG_UNBLOCK, &set, NULL);
}

struct timespec ms_from_now(clockid_t clock, long ms) {
  struct timespec time;
  clock_gettime(clock, &time);
  long ns = time.tv_nsec + ms * 1000000;
  return (struct timespec){time.tv_sec + ns / 1000000000, ns % 1000000000};
}

long ms_on(clockid_t clock) {
  struct timespec time = ms_from_now(clock, 0);
  return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

long futex(void *word, int operation, int value, long timeout_or_count, void *second_word, int third_value) {
  return syscall(SYS_futex, word, operation, value, timeout_or_count, second_word, third_value);
}

int main(int count, char **words) {
  setvbuf(stdout, NULL, _IOLBF, 0);
  if (count > 2) parameter = atoi(words[2]);
  for (int at = 0; count > 1 && at < case_count; at++) {
    if (strcmp(words[1], cases[at].name) != 0) continue;
    cases[at].run();
    return 0;
  }
  return 2;
}
