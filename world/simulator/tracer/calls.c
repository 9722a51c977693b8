/*
 * Dispatches each system call at which the seccomp filter has stopped a thread, and has the handlers that fit no other
 * file. A handler answers the call, parks the thread, or just returns, in which case the kernel runs the call. Calls of
 * servers go to their own dispatchers first, so the network calls that are aborted here come from Maelstrom nodes.
 */

#include "tracer.h"
#include "disk/disk.h"
#include "files/files.h"

#include <netinet/in.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/sysinfo.h>
#include <sys/times.h>
#include <sys/un.h>

#define RANDOM_BYTES_MAX (32 * 1024 * 1024 - 1)
/* Later calls without a handler fail as they do on Linux 5.8, and programs fall back to older ones. */
#define NEWEST_CALL SYS_faccessat2
/* Older headers lack it. */
#define EPOLL_PWAIT2 441

/* Ends the program. The simulator then tells the user which call is not supported. */
void abort_unhandled_call(struct thread *thread) { end_program_with(OUTCOME_UNHANDLED_CALL, call_number(thread)); }

static void run_natively(struct thread *thread) { (void)thread; }

static void on_set_tid_address(struct thread *thread) {
  thread->clear_child_tid = argument(thread, 0);
  answer_call(thread, thread->id);
}

static void on_getrandom(struct thread *thread) {
  size_t length = argument(thread, 1) < RANDOM_BYTES_MAX ? argument(thread, 1) : RANDOM_BYTES_MAX;
  // Let the kernel validate the flags.
  if (syscall(SYS_getrandom, NULL, 0, argument(thread, 2)) < 0) return answer_call(thread, -errno);
  if (length > 0 && !write_memory(thread, argument(thread, 0), "", 1)) return answer_call(thread, -EFAULT);
  write_random(thread, argument(thread, 0), length);
  answer_call(thread, length);
}

static void on_sched_yield(struct thread *thread) {
  // A thread that keeps yielding is busy-waiting. Let it sleep, so that virtual time passes.
  if (count_empty_poll(thread)) return park_thread(thread, ASLEEP, now());
  answer_call(thread, 0);
  yield_thread(thread);
}

static void answer_zeros(struct thread *thread, int arg_index, size_t length, long result) {
  static const char zeros[sizeof(struct rusage)];
  write_memory(thread, argument(thread, arg_index), zeros, length);
  answer_call(thread, result);
}

static void on_getcpu(struct thread *thread) { answer_zeros(thread, 0, sizeof(unsigned), 0); }
static void on_getrusage(struct thread *thread) { answer_zeros(thread, 1, sizeof(struct rusage), 0); }
static void on_times(struct thread *thread) { answer_zeros(thread, 0, sizeof(struct tms), uptime_ns() / CLOCK_TICK); }

static void on_sysinfo(struct thread *thread) {
  struct sysinfo reported = {.uptime = uptime_ns() / SECOND,
                             .totalram = TOTAL_MEMORY_BYTES,
                             .freeram = FREE_MEMORY_BYTES,
                             .procs = 1,
                             .mem_unit = 1};
  write_memory(thread, argument(thread, 0), &reported, sizeof reported);
  answer_call(thread, 0);
}

static void abort_socket_use(struct thread *thread) { end_program_with(OUTCOME_USES_SOCKET, call_number(thread)); }

static void on_connect(struct thread *thread) {
  struct sockaddr_un address = {0};
  read_memory(thread, argument(thread, 1), &address, MIN(argument(thread, 2), sizeof address - 1));
  if (address.sun_family == AF_UNIX && is_optional_service(address.sun_path)) answer_call(thread, -ENOENT);
  else abort_socket_use(thread);
}

/* Erlang binds a socket to any port only to ask for the host's name. It stays unbound, and can do nothing else. */
static void on_bind(struct thread *thread) {
  union {
    struct sockaddr_un local;
    struct sockaddr_in internet;
  } address = {0};
  read_memory(thread, argument(thread, 1), &address, MIN(argument(thread, 2), sizeof address.local - 1));
  if (address.internet.sin_family == AF_INET && address.internet.sin_port == 0) answer_call(thread, 0);
  else if (is_dotnet_diagnostics_path(address.local.sun_path)) answer_call(thread, -EACCES);
  else abort_socket_use(thread);
}

/* Opening a named pipe would block. */
static void on_mknod(struct thread *thread) {
  char path[PATH_MAX] = "";
  int path_arg = call_number(thread) == SYS_mknodat ? 1 : 0;
  read_memory(thread, argument(thread, path_arg), path, sizeof path - 1);
  if (is_dotnet_diagnostics_path(path)) answer_call(thread, -EACCES);
  else abort_unhandled_call(thread);
}

static bool has_credentials(const struct thread *thread, const struct msghdr *message) {
  struct cmsghdr part;
  for (size_t offset = 0; offset + sizeof part <= message->msg_controllen; offset += CMSG_ALIGN(part.cmsg_len)) {
    read_memory(thread, (uint64_t)message->msg_control + offset, &part, sizeof part);
    if (part.cmsg_len < sizeof part || part.cmsg_len > INT32_MAX) break;
    if (part.cmsg_level == SOL_SOCKET && part.cmsg_type == SCM_CREDENTIALS) return true;
  }
  return false;
}

/* Without an address, data can only go to the other end of the program's own socket pair. */
static void on_send(struct thread *thread) {
  struct msghdr message = {.msg_name = (void *)argument(thread, 4)};
  if (call_number(thread) == SYS_sendmsg) read_memory(thread, argument(thread, 1), &message, sizeof message);
  if (message.msg_name != NULL) abort_socket_use(thread);
  else if (has_credentials(thread, &message)) abort_unhandled_call(thread);
  else on_stream_write(thread);
}

static void on_fcntl(struct thread *thread) {
  switch ((int)argument(thread, 1)) {
  case F_SETFL: return on_go_fcntl(thread);
  case F_SETLKW:
  case F_OFD_SETLKW: return on_set_lock(thread);
  case F_GETLK:
  case F_OFD_GETLK: return on_get_lock(thread);
  // The kernel would send their signals without our knowledge.
  case F_SETLEASE:
  case F_NOTIFY: return abort_unhandled_call(thread);
  default: on_fcntl_with_id(thread);
  }
}

static handler *const HANDLERS[] = {
    [SYS_getpid] = on_getpid,
    [SYS_gettid] = on_gettid,
    [SYS_getppid] = on_getppid,
    [SYS_getpgrp] = on_get_group,
    [SYS_getpgid] = on_get_group,
    [SYS_getsid] = on_get_group,
    [SYS_setpgid] = on_setpgid,
    [SYS_setsid] = on_setsid,
    [SYS_prlimit64] = on_call_with_id,
    [SYS_get_robust_list] = on_call_with_id,
    [SYS_process_vm_readv] = on_call_with_id,
    [SYS_process_vm_writev] = on_call_with_id,
    [SYS_capget] = on_capabilities,
    [SYS_capset] = on_capabilities,
    [SYS_ioprio_get] = on_io_priority,
    [SYS_ioprio_set] = on_io_priority,
    [SYS_ioctl] = on_ioctl,
    [SYS_prctl] = on_prctl,
    [SYS_getsockopt] = on_credentials_option,
    [SYS_setsockopt] = on_credentials_option,
    [SYS_getpriority] = on_priority,
    [SYS_setpriority] = on_priority,
    [SYS_sched_getscheduler] = on_policy,
    [SYS_sched_setscheduler] = on_policy,
    [SYS_sched_getparam] = on_policy,
    [SYS_sched_setparam] = on_policy,
    [SYS_sched_rr_get_interval] = on_policy,

    [SYS_open] = on_path,
    [SYS_openat] = on_path,
    [SYS_stat] = on_path,
    [SYS_lstat] = on_path,
    [SYS_newfstatat] = on_path,
    [SYS_statx] = on_path,
    [SYS_access] = on_path,
    [SYS_faccessat] = on_path,
    [SYS_faccessat2] = on_path,
    [SYS_readlink] = on_path,
    [SYS_readlinkat] = on_path,
    [SYS_unlink] = on_path,
    [SYS_unlinkat] = on_path,
    [SYS_chdir] = on_path,
    [SYS_creat] = on_path,
    [SYS_statfs] = on_path,
    [SYS_mknod] = on_mknod,
    [SYS_mknodat] = on_mknod,
    [SYS_execve] = on_execve,

    [SYS_set_tid_address] = on_set_tid_address,
    [SYS_exit] = on_thread_exit,
    [SYS_exit_group] = on_process_exit,
    [SYS_wait4] = on_wait4,
    [SYS_waitid] = on_waitid,

    [SYS_mmap] = on_map_code,
    [SYS_getrandom] = on_getrandom,
    [SYS_sched_yield] = on_sched_yield,
    [SYS_sched_getaffinity] = on_affinity,
    [SYS_sched_setaffinity] = on_affinity,
    [SYS_getcpu] = on_getcpu,
    [SYS_getrusage] = on_getrusage,
    [SYS_times] = on_times,
    [SYS_sysinfo] = on_sysinfo,

    [SYS_clock_gettime] = on_clock_gettime,
    [SYS_clock_getres] = on_clock_getres,
    [SYS_gettimeofday] = on_gettimeofday,
    [SYS_time] = on_time,
    [SYS_nanosleep] = on_sleep,
    [SYS_clock_nanosleep] = on_sleep,
    [SYS_futex] = on_futex,

    [SYS_alarm] = on_alarm,
    [SYS_setitimer] = on_itimer,
    [SYS_getitimer] = on_itimer,
    [SYS_timer_create] = on_timer_create,
    [SYS_timer_settime] = on_timer_call,
    [SYS_timer_gettime] = on_timer_call,
    [SYS_timer_getoverrun] = on_timer_call,
    [SYS_timer_delete] = on_timer_call,
    [SYS_timerfd_create] = on_timerfd_create,
    [SYS_timerfd_settime] = on_timerfd_call,
    [SYS_timerfd_gettime] = on_timerfd_call,

    [SYS_fcntl] = on_fcntl,
    [SYS_flock] = on_flock,
    [SYS_write] = on_write,
    [SYS_writev] = on_write,
    [SYS_pwrite64] = on_write,
    [SYS_pwritev] = on_write,
    [SYS_pwritev2] = on_write,
    [SYS_fsync] = on_sync,
    [SYS_fdatasync] = on_sync,
    [SYS_sync_file_range] = on_sync,
    [SYS_sync] = on_sync,
    [SYS_syncfs] = on_sync,
    [SYS_ftruncate] = run_natively,
    [SYS_fallocate] = run_natively,
    [SYS_msync] = on_msync,
    [SYS_close] = on_close,
    [SYS_dup2] = on_close,
    [SYS_dup3] = on_close,
    [SYS_read] = on_read,
    [SYS_readv] = on_read,
    [SYS_preadv2] = on_read,
    [SYS_recvfrom] = on_read,
    [SYS_recvmsg] = on_read,
    [SYS_epoll_wait] = on_epoll_wait,
    [SYS_epoll_pwait] = on_epoll_wait,
    [EPOLL_PWAIT2] = on_epoll_pwait2,
    [SYS_poll] = on_poll,
    [SYS_ppoll] = on_poll,
    [SYS_select] = on_select,
    [SYS_pselect6] = on_select,

    [SYS_kill] = on_kill,
    [SYS_tkill] = on_kill,
    [SYS_tgkill] = on_kill,
    [SYS_rt_sigqueueinfo] = on_kill,
    [SYS_rt_tgsigqueueinfo] = on_kill,
    [SYS_pause] = on_pause,
    [SYS_rt_sigsuspend] = on_sigsuspend,
    [SYS_rt_sigtimedwait] = on_sigtimedwait,
    [SYS_signalfd] = on_signalfd,
    [SYS_signalfd4] = on_signalfd,

    [SYS_connect] = on_connect,
    [SYS_bind] = on_bind,
    [SYS_listen] = abort_socket_use,
    [SYS_sendto] = on_send,
    [SYS_sendmsg] = on_send,
};

void handle_call(struct thread *thread) {
  if (is_server() && handle_socket_call(thread)) return;
  if (is_server() && handle_local_call(thread)) return;
  if (is_server() && handle_machine_call(thread)) return;
  if (is_server() && handle_disk_call(thread)) return;
  unsigned long number = call_number(thread);
  if (number < COUNT_OF(HANDLERS) && HANDLERS[number] != NULL) HANDLERS[number](thread);
  else if (number > NEWEST_CALL) refuse_call(thread, ENOSYS, "");
  else abort_unhandled_call(thread);
}
