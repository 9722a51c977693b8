/* The times and owners of files, limits, and /proc. */

#include "../cases.h"

#include <glob.h>
#include <sys/auxv.h>
#include <sys/resource.h>
#include <sys/stat.h>

static struct stat status_of(const char *path) {
  struct stat status = {0};
  lstat(path, &status);
  return status;
}

static void make_old(const char *path) { utimes(path, (struct timeval[]){{1000, 1}, {2000, 2}}); }
static bool is_recent(const char *path) { return labs(status_of(path).st_mtime - time(NULL)) < LONG_MS / 1000; }

CASE(times_of_files) {
  int file = creat("file", 0644);
  SHOW(is_recent("file"));
  make_old("file");
  SHOW(status_of("file").st_mtim.tv_nsec);
  SHOW(futimens(file, (struct timespec[]){{0, UTIME_OMIT}, {3000, 0}}));
  SHOW(status_of("file").st_atime);
  make_old(".");
  ino_t number = status_of("file").st_ino;
  SHOW(rename("file", "moved") == 0 && is_recent("."));
  SHOW(status_of("moved").st_mtime);
  SHOW(link("moved", "file") == 0 && status_of("file").st_ino == number && status_of("file").st_nlink == 2);
  SHOW(write(file, "x", 1) == 1 && is_recent("file"));
  make_old("file");
  SHOW(creat("file", 0644) >= 0 && is_recent("file"));
}

CASE(own_user) {
  mkdir("folder", 0700);
  SHOW(status_of("folder").st_uid == geteuid() && getauxval(AT_UID) == getuid());
  SHOW(chown("folder", getuid(), getgid()));
  SHOW(chown("missing", -1, -1));
  SHOW(setgid(getgid()));
  SHOW(setresuid(-1, getuid(), -1));
  SHOW(setuid(-1));
}

static long use_limit(void) {
  SHOW(sysconf(_SC_OPEN_MAX));
  SHOW(dup2(STDOUT_FILENO, 40));
  return 0;
}

CASE(limits) {
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){60, 50}));
  SHOW(setrlimit(RLIMIT_NOFILE, &(struct rlimit){40, 50}));
  SHOW(reap(start_child(use_limit)));
}

CASE(processes_in_proc) {
  glob_t threads;
  pthread_attr_t attributes;
  int id;
  char path[32];
  start_thread(wait_forever);
  SHOW(glob("/proc/self/task/*/stat", 0, NULL, &threads) == 0 ? threads.gl_pathc : 0);
  SHOW(fscanf(fopen("/proc/self/stat", "r"), "%d", &id) == 1 && id == getpid());
  SHOW(pthread_getattr_np(pthread_self(), &attributes));
  pid_t child = start_child(wait_forever);
  sprintf(path, "/proc/%d/status", child);
  SHOW(access(path, R_OK));
  kill(child, SIGKILL);
  reap(child);
  SHOW(access(path, R_OK));
}

/* Redis does not start on arm64 if the advice works and the file is missing. */
CASE(lazy_freeing) {
  void *page = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
#ifdef __aarch64__
  SHOW(madvise(page, 1, MADV_FREE) == 0 ? access("/proc/self/smaps", R_OK) == 0 : errno == EINVAL);
#else
  SHOW(madvise(page, 1, MADV_FREE));
#endif
  SHOW(madvise(page, 1, MADV_DONTNEED));
}

/* Any real path that the kernel has put on the stack would show. */
PROGRAM(stack) {
  const char *name = (char *)getauxval(AT_EXECFN);
  long sum = 0;
  for (const char *byte = program_invocation_name; byte < name + PATH_MAX; byte++) sum += *byte;
  printf("%s %ld %ld\n", name, (long)name % 4096, sum);
}
