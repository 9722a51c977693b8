/*
 * Emulates signalfd. The program holds an eventfd as a proxy (descriptors/proxies.c). We keep that readable while the
 * thread that used it last has one of its signals pending, and answer reads ourselves.
 */

#include "../tracer.h"

#include <sys/signalfd.h>

static void update_readiness(const struct proxy_fd *proxy) {
  const struct thread *reader = find_thread(proxy->reader_thread_id);
  if (reader == NULL) reader = find_thread(proxy->reader_process_id);
  if (reader != NULL && (pending_signals(reader) & proxy->signals)) increment_proxy(proxy, 1);
  else reset_proxy(proxy);
}

void update_signalfds(const struct process *process) {
  EACH(proxy, program->proxies) if (proxy->reader_process_id == process->id) update_readiness(proxy);
}

/* Makes the proxy follow this thread's signals. It cannot do so for two processes at once. */
void watch_signalfd(struct thread *thread, struct proxy_fd *proxy) {
  const struct thread *other = find_thread(proxy->reader_thread_id);
  if (other != NULL && other->process != thread->process && other->state == ON_DESCRIPTORS)
    return end_program_with(OUTCOME_UNHANDLED_CALL, SYS_signalfd4);
  proxy->reader_thread_id = thread->id;
  proxy->reader_process_id = thread->process->id;
  update_readiness(proxy);
}

void on_signalfd(struct thread *thread) {
  int descriptor = argument(thread, 0), flags = call_number(thread) == SYS_signalfd4 ? argument(thread, 3) : 0;
  uint64_t set;
  if (argument(thread, 2) != sizeof set || !read_memory(thread, argument(thread, 1), &set, sizeof set)) return;
  struct proxy_fd *proxy =
      descriptor == -1 ? create_proxy(thread, flags) : get_fd_copy(thread->process, descriptor).proxy;
  bool is_signalfd = proxy != NULL && proxy->timer == NULL;
  if (!is_signalfd) return;
  if (descriptor != -1) answer_call(thread, descriptor);
  proxy->signals = set;
  watch_signalfd(thread, proxy);
}

static struct signalfd_siginfo build_signalfd_siginfo(const siginfo_t *info) {
  struct signalfd_siginfo record = {.ssi_signo = info->si_signo, .ssi_code = info->si_code};
  // A positive si_code means that the kernel sent the signal. A negative one, as from sigqueue, comes with a value.
  if (info->si_code == SI_TIMER) {
    record.ssi_tid = info->si_timerid;
    record.ssi_overrun = info->si_overrun;
  } else if (info->si_code > 0 && info->si_signo != SIGCHLD) {
    record.ssi_band = info->si_band;
    record.ssi_fd = info->si_fd;
  } else {
    record.ssi_pid = info->si_pid;
    record.ssi_uid = info->si_uid;
    if (info->si_code > 0) record.ssi_status = info->si_status;
  }
  if (info->si_code < 0) {
    record.ssi_int = info->si_value.sival_int;
    record.ssi_ptr = (uint64_t)info->si_value.sival_ptr;
  }
  return record;
}

void read_signalfd(struct thread *thread, const struct proxy_fd *proxy, struct iovec buffer) {
  struct signalfd_siginfo record;
  if (buffer.iov_len < sizeof record) return answer_call(thread, -EINVAL);
  size_t length = 0;
  for (siginfo_t info; length + sizeof record <= buffer.iov_len && dequeue_signal(thread, proxy->signals, &info);) {
    record = build_signalfd_siginfo(&info);
    write_memory(thread, (uint64_t)buffer.iov_base + length, &record, sizeof record);
    length += sizeof record;
  }
  if (length > 0) answer_call(thread, length);
  else if (fcntl(proxy->descriptor, F_GETFL) & O_NONBLOCK) answer_call(thread, -EAGAIN);
  else await_signals(thread, proxy->signals, NEVER, RESTART_SYS);
}
