/* Every call that takes or returns an id is translated or refused. Other files test signals, waits and locks. */

#include "cases.h"

#include <linux/capability.h>
#include <sys/ioctl.h>
#include <sys/ptrace.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/statfs.h>

static char *path_with(const char *format, int id) {
  static char path[64];
  snprintf(path, sizeof path, format, id, id);
  return path;
}

/* None of these changes the process. */
static void ask_about(int id) {
  long room[128];
  clockid_t clock;
  int ends[2];
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  SHOW(kill(id, 0));
  SHOW(tgkill(id, id, 0));
  SHOW(syscall(SYS_tkill, id, 0));
  SHOW(sigqueue(id, 0, (union sigval){0}));
  SHOW(getpgid(id) < 0 ? -1 : 0);
  SHOW(getsid(id) < 0 ? -1 : 0);
  SHOW(prlimit(id, RLIMIT_NOFILE, NULL, (void *)room));
  SHOW(syscall(SYS_getpriority, PRIO_PROCESS, id) < 0 ? -1 : 0);
  SHOW(syscall(SYS_ioprio_get, 1, id) < 0 ? -1 : 0);
  SHOW(syscall(SYS_sched_getscheduler, id) < 0 ? -1 : 0);
  SHOW(syscall(SYS_sched_getparam, id, room));
  SHOW(sched_rr_get_interval(id, (void *)room));
  SHOW(sched_getaffinity(id, sizeof room, (void *)room));
  SHOW(syscall(SYS_get_robust_list, id, room, room + 1));
  SHOW(syscall(SYS_capget, (int[]){_LINUX_CAPABILITY_VERSION_3, id}, room));
  SHOW(process_vm_readv(id, &(struct iovec){room, 4}, 1, &(struct iovec){&parameter, 4}, 1, 0));
  SHOW((errno = clock_getcpuclockid(id, &clock)) != 0 ? -1 : clock_gettime(clock, (void *)room));
  SHOW(fcntl(ends[0], F_SETOWN, id));
  SHOW(fcntl(ends[0], F_SETOWN_EX, &(struct f_owner_ex){F_OWNER_TID, id}));
  SHOW(ioctl(ends[0], FIOSETOWN, &id));
  SHOW(ioctl(ends[0], SIOCSPGRP, &id));
}

CASE(calls_find_a_process_by_its_id) {
  pid_t child = start_child(wait_forever);
  ask_about(getpid());
  ask_about(child);
  kill(child, SIGKILL);
  reap(child);
  ask_about(child);
  SHOW(kill(getppid(), 0));
  SHOW(prctl(PR_SET_PTRACER, (long)getpid()));
}

PROGRAM(asks_about_a_stranger) { ask_about(parameter); }

CASE(calls_return_the_ids_that_the_program_knows) {
  int ends[2], owner;
  struct ucred peer;
  struct f_owner_ex typed;
  socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
  SHOW(getsockopt(ends[0], SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof peer}) == 0 && peer.pid == getpid());
  for (int sign = -1; sign <= 1; sign++) {
    SHOW(fcntl(ends[0], F_SETOWN, sign * getpid()));
    SHOW(fcntl(ends[0], F_GETOWN_EX, &typed) == 0 && typed.pid == abs(sign) * getpid());
    SHOW(ioctl(ends[0], FIOGETOWN, &owner) == 0 && owner == sign * getpid());
    SHOW(ioctl(ends[0], SIOCGPGRP, &owner) == 0 && owner == sign * getpid());
  }
  SHOW(syscall(SYS_fcntl, ends[0], F_GETOWN) == getpid());
}

CASE(a_thread_has_a_name_a_clock_and_a_priority) {
  pthread_t thread = start_thread(wait_forever);
  char name[16];
  int policy;
  clockid_t clock;
  struct sched_param priority = {0};
  SHOW(pthread_setname_np(thread, "timer"));
  SHOW(pthread_getname_np(thread, name, sizeof name) == 0 && strcmp(name, "timer") == 0);
  SHOW(pthread_getcpuclockid(thread, &clock) == 0 && clock_gettime(clock, &(struct timespec){0}) == 0);
  SHOW(pthread_getschedparam(thread, &policy, &priority));
  SHOW(pthread_setschedparam(thread, SCHED_BATCH, &priority));
  SHOW(pthread_setschedparam(thread, SCHED_FIFO, &priority));
  SHOW(pthread_setschedparam(thread, 99, &priority));
  SHOW(syscall(SYS_sched_setparam, gettid(), &priority));
  SHOW(getpriority(9, 0));
  SHOW(setpriority(PRIO_PGRP, getpgrp(), 30));
  SHOW(getpriority(PRIO_PROCESS, getpid()));
}

CASE(paths_in_proc_may_hold_ids) {
  static const char *const FORMATS[] = {"/proc/%d", "/proc/%d/exe", "/proc/self/task/%d/stat", "/proc/%d/task/%d/"};
  char text[PATH_MAX] = "";
  SHOW(readlink("/proc/self", text, 64) > 0 && atoi(text) == getpid());
  SHOW(readlink("/proc/thread-self", text, 64) > 0 && strcmp(text, path_with("%d/task/%d", getpid())) == 0);
  for (int at = 0; at < COUNT_OF(FORMATS); at++) {
    const char *path = path_with(FORMATS[at], getpid());
    SHOW(close(open(path, O_RDONLY)));
    SHOW(stat(path, &(struct stat){0}));
    SHOW(statfs(path, &(struct statfs){0}));
    SHOW(access(path, R_OK));
    SHOW(realpath(path, text) != NULL);
  }
  SHOW(access(path_with("/proc/%d", getppid()), F_OK));
  SHOW(close(openat(open("/proc", O_RDONLY), path_with("%d/stat", getpid()), O_RDONLY)));
  SHOW(mkdir(path_with("%d", getpid()), 0700));
  SHOW(chdir(path_with("%d", getpid())));
}

REFUSED(execve) { execl(path_with("/proc/%d/exe", getpid()), "cases", NULL); }
REFUSED(kcmp) { syscall(SYS_kcmp, getpid(), getpid(), 0, 0L, 0L); }
REFUSED(ptrace) { ptrace(PTRACE_PEEKDATA, getpid(), NULL, NULL); }
REFUSED(move_pages) { syscall(SYS_move_pages, getpid(), 0L, NULL, NULL, NULL, 0); }
REFUSED(migrate_pages) { syscall(SYS_migrate_pages, getpid(), 0L, NULL, NULL); }
REFUSED(perf_event_open) { syscall(SYS_perf_event_open, NULL, getpid(), -1, -1, 0L); }
REFUSED(shmctl) { syscall(SYS_shmctl, -1, 0, NULL); }
REFUSED(semctl) { syscall(SYS_semctl, -1, 0, 0, NULL); }
REFUSED(msgctl) { syscall(SYS_msgctl, -1, 0, NULL); }
REFUSED(setsockopt) { setsockopt(socket(AF_UNIX, SOCK_STREAM, 0), SOL_SOCKET, SO_PASSCRED, &(int){1}, sizeof(int)); }

REFUSED(sendmsg) {
  struct {
    size_t length;
    int level, type;
    struct ucred sender;
  } part = {CMSG_LEN(sizeof part.sender), SOL_SOCKET, SCM_CREDENTIALS, {getpid(), getuid(), getgid()}};
  sendmsg(socket(AF_UNIX, SOCK_STREAM, 0), &(struct msghdr){.msg_control = &part, .msg_controllen = sizeof part}, 0);
}

PROGRAM(newer_calls) {
  enum { PROCESS_MADVISE = 440, FCHMODAT2 = 452, NOT_YET_INVENTED = 800 };
  SHOW(syscall(SYS_pidfd_open, getpid(), 0));
  SHOW(syscall(SYS_sched_getattr, getpid(), NULL, 0, 0));
  SHOW(syscall(SYS_sched_setattr, getpid(), NULL, 0));
  SHOW(syscall(SYS_clone3, NULL, 0L));
  SHOW(syscall(PROCESS_MADVISE, -1, NULL, 0L, 0, 0));
  SHOW(syscall(FCHMODAT2, -1, "", 0, 0));
  SHOW(syscall(NOT_YET_INVENTED));
}

/* Whether every way to ask gives the ids that the tracer or the kernel has for this thread. */
static long has_right_ids(void) {
  char link[64] = "";
  int process, thread;
  if (readlink("/proc/thread-self", link, sizeof link - 1) < 0 || sscanf(link, "%d/task/%d", &process, &thread) != 2)
    return false;
  return getpid() == process && syscall(SYS_getpid) == process && gettid() == thread && syscall(SYS_gettid) == thread;
}

static long has_right_ids_in_turns(void) {
  for (int turn = 0; turn < 20; turn++, sched_yield())
    if (!has_right_ids()) return false;
  return true;
}

static int check_ids_in_clone(void *unused) { return (void)unused, has_right_ids(); }

static long check_ids_after_exec(void) { return execl(program_invocation_name, "cases", "exits_with_right_ids", NULL); }

/* The simulator then cannot map its vDSO. */
static long check_ids_without_descriptors(void) {
  for (int descriptor = 3; descriptor < 1024; descriptor++) close(descriptor);
  return check_ids_after_exec();
}

PROGRAM(exits_with_right_ids) { _exit(has_right_ids()); }

CASE(every_task_gets_its_own_ids) {
  SHOW(has_right_ids());
  pthread_t thread = start_thread(has_right_ids_in_turns);
  pid_t child = start_child(has_right_ids_in_turns);
  SHOW(has_right_ids_in_turns());
  SHOW(join(thread));
  SHOW(reap(child));
  if ((child = vfork()) == 0) _exit(has_right_ids());
  SHOW(reap(child));
  static char stack[1 << 16] __attribute__((aligned(16)));
  SHOW(reap(clone(check_ids_in_clone, stack + sizeof stack, CLONE_VM | SIGCHLD, NULL)));
  SHOW(reap(start_child(check_ids_after_exec)));
  SHOW(reap(start_child(check_ids_without_descriptors)));
  SHOW(has_right_ids());
}

CASE(syscall_passes_six_arguments_and_sets_errno) {
  int file = memfd_create("pages", 0), page = getpagesize();
  SHOW(pwrite(file, "x", 1, page));
  SHOW(*(char *)syscall(SYS_mmap, NULL, 1L, (long)PROT_READ, (long)MAP_PRIVATE, (long)file, (long)page));
  SHOW(syscall(SYS_close, -1L));
}
