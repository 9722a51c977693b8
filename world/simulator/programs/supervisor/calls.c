/* Hands each call to its handler, and answers those that only ask about the process or the machine. */

#include "supervisor.h"

#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/un.h>

#define RANDOM_BYTES_MAX (32 * 1024 * 1024 - 1)

void refuse_call(struct thread *thread) { give_up(UNHANDLED_CALL, call_number(thread)); }

static void on_getpid(struct thread *thread) { answer(thread, thread->process->id); }
static void on_gettid(struct thread *thread) { answer(thread, thread->id); }
static void on_getppid(struct thread *thread) { answer(thread, thread->process->parent ? thread->process->parent->id : 1); }
/* All processes of a program are in one group and one session. */
static void on_group_call(struct thread *thread) { answer(thread, program->first_id); }

static void on_set_tid_address(struct thread *thread) {
  thread->id_address = argument(thread, 0);
  answer(thread, thread->id);
}

static void on_getrandom(struct thread *thread) {
  size_t length = argument(thread, 1) < RANDOM_BYTES_MAX ? argument(thread, 1) : RANDOM_BYTES_MAX;
  write_random(thread, argument(thread, 0), length);
  answer(thread, length);
}

static void on_sched_yield(struct thread *thread) {
  if (is_polling(thread)) return park(thread, ASLEEP, now());
  answer(thread, 0);
  yield_turn();
}

/* Programs see one processor, so they start few threads and do not spin on locks. */
static void on_sched_getaffinity(struct thread *thread) {
  uint64_t processors = 1;
  write_memory(thread, argument(thread, 2), &processors, sizeof processors);
  answer(thread, sizeof processors);
}

static void answer_zeros(struct thread *thread, int which, size_t length, long result) {
  static const char zeros[sizeof(struct rusage)];
  write_memory(thread, argument(thread, which), zeros, length);
  answer(thread, result);
}

static void on_getcpu(struct thread *thread) { answer_zeros(thread, 0, sizeof(unsigned), 0); }
static void on_getrusage(struct thread *thread) { answer_zeros(thread, 1, sizeof(struct rusage), 0); }
static void on_times(struct thread *thread) { answer_zeros(thread, 0, sizeof(struct tms), now() / (10 * MS)); }

static void on_sysinfo(struct thread *thread) {
  struct sysinfo shown = {.uptime = now() / SECOND, .totalram = 8LL << 30, .freeram = 4LL << 30, .procs = 1, .mem_unit = 1};
  write_memory(thread, argument(thread, 0), &shown, sizeof shown);
  answer(thread, 0);
}

static void refuse_socket(struct thread *thread) { give_up(USES_SOCKET, call_number(thread)); }

/* The C library asks these local services for the names of users, and does without them. */
static void on_connect(struct thread *thread) {
  struct sockaddr_un address = {0};
  read_memory(thread, argument(thread, 1), &address, argument(thread, 2) < sizeof address ? argument(thread, 2) : sizeof address - 1);
  const char *path = address.sun_family == AF_UNIX ? address.sun_path : "";
  if (strstr(path, "/nscd/") || strstr(path, "/systemd/userdb/") || strstr(path, "/sss/pipes/")) answer(thread, -ENOENT);
  else refuse_socket(thread);
}

/* Without an address, data can only go to the other end of the program's own socket pair. */
static void on_send(struct thread *thread) {
  uint64_t address = argument(thread, 4);
  if (call_number(thread) == SYS_sendmsg) read_memory(thread, argument(thread, 1), &address, sizeof address);
  if (address != 0) refuse_socket(thread);
}

static handler *const HANDLERS[] = {
    [SYS_getpid] = on_getpid,
    [SYS_gettid] = on_gettid,
    [SYS_getppid] = on_getppid,
    [SYS_getpgrp] = on_group_call,
    [SYS_getpgid] = on_group_call,
    [SYS_getsid] = on_group_call,
    [SYS_setsid] = on_group_call,
    [SYS_set_tid_address] = on_set_tid_address,
    [SYS_exit] = on_thread_exit,
    [SYS_wait4] = on_wait4,
    [SYS_waitid] = on_waitid,

    [SYS_mmap] = on_map_code,
    [SYS_getrandom] = on_getrandom,
    [SYS_sched_yield] = on_sched_yield,
    [SYS_sched_getaffinity] = on_sched_getaffinity,
    [SYS_getcpu] = on_getcpu,
    [SYS_getrusage] = on_getrusage,
    [SYS_times] = on_times,
    [SYS_sysinfo] = on_sysinfo,

    [SYS_clock_gettime] = on_clock_gettime,
    [SYS_gettimeofday] = on_gettimeofday,
    [SYS_time] = on_time,
    [SYS_nanosleep] = on_sleep,
    [SYS_clock_nanosleep] = on_sleep,
    [SYS_futex] = on_futex,

    [SYS_alarm] = on_alarm,
    [SYS_setitimer] = on_setitimer,
    [SYS_timer_create] = on_timer_create,
    [SYS_timer_settime] = on_timer_call,
    [SYS_timer_gettime] = on_timer_call,
    [SYS_timer_delete] = on_timer_call,
    [SYS_timerfd_create] = on_timerfd_create,
    [SYS_timerfd_settime] = on_timerfd_call,
    [SYS_timerfd_gettime] = on_timerfd_call,

    [SYS_fcntl] = on_go_fcntl,
    [SYS_close] = on_close,
    [SYS_dup2] = on_close,
    [SYS_dup3] = on_close,
    [SYS_read] = on_read,
    [SYS_readv] = on_read,
    [SYS_recvfrom] = on_read,
    [SYS_recvmsg] = on_read,
    [SYS_epoll_wait] = on_epoll_wait,
    [SYS_epoll_pwait] = on_epoll_wait,
    [SYS_poll] = on_poll,
    [SYS_ppoll] = on_poll,
    [SYS_select] = on_select,
    [SYS_pselect6] = on_select,

    [SYS_kill] = on_kill,
    [SYS_tkill] = on_thread_kill,
    [SYS_tgkill] = on_thread_kill,
    [SYS_pause] = on_signal_wait,
    [SYS_rt_sigsuspend] = on_signal_wait,
    [SYS_rt_sigtimedwait] = on_signal_wait,

    [SYS_connect] = on_connect,
    [SYS_bind] = refuse_socket,
    [SYS_listen] = refuse_socket,
    [SYS_sendto] = on_send,
    [SYS_sendmsg] = on_send,
};

void handle_call(struct thread *thread) {
  unsigned long number = call_number(thread);
  if (number < COUNT_OF(HANDLERS) && HANDLERS[number] != NULL) HANDLERS[number](thread);
  else refuse_call(thread);
}
