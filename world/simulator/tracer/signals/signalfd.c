/* signalfd. Its stand-in is readable while the thread that used it last has one of its signals pending. */

#include "../supervisor.h"

#include <sys/signalfd.h>

static void update(const struct stand_in *stand_in) {
  const struct thread *reader = thread_with_id(stand_in->reader);
  if (reader == NULL) reader = thread_with_id(stand_in->reading_process);
  if (reader != NULL && (pending_signals(reader) & stand_in->signals)) add_count(stand_in, 1);
  else clear_count(stand_in);
}

void update_signalfds(const struct process *process) {
  EACH(stand_in, program->stand_ins) if (stand_in->reading_process == process->id) update(stand_in);
}

/* One stand-in cannot show the signals of two processes at once. */
void watch_signalfd(struct thread *thread, struct stand_in *stand_in) {
  const struct thread *other = thread_with_id(stand_in->reader);
  if (other != NULL && other->process != thread->process && other->state == ON_DESCRIPTORS)
    return give_up(UNHANDLED_CALL, SYS_signalfd4);
  stand_in->reader = thread->id;
  stand_in->reading_process = thread->process->id;
  update(stand_in);
}

void on_signalfd(struct thread *thread) {
  int descriptor = argument(thread, 0), flags = call_number(thread) == SYS_signalfd4 ? argument(thread, 3) : 0;
  uint64_t set;
  if (argument(thread, 2) != sizeof set || !read_memory(thread, argument(thread, 1), &set, sizeof set)) return;
  struct stand_in *stand_in =
      descriptor == -1 ? create_stand_in(thread, flags) : copy_of(thread->process, descriptor).stand_in;
  if (stand_in == NULL || stand_in->timer != NULL) return;
  if (descriptor != -1) answer(thread, descriptor);
  stand_in->signals = set;
  watch_signalfd(thread, stand_in);
}

static struct signalfd_siginfo record_of(const siginfo_t *info) {
  struct signalfd_siginfo record = {.ssi_signo = info->si_signo, .ssi_code = info->si_code};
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

void read_signalfd(struct thread *thread, const struct stand_in *stand_in, struct iovec buffer) {
  struct signalfd_siginfo record;
  if (buffer.iov_len < sizeof record) return answer(thread, -EINVAL);
  size_t length = 0;
  for (siginfo_t info; length + sizeof record <= buffer.iov_len && take_signal(thread, stand_in->signals, &info);) {
    record = record_of(&info);
    write_memory(thread, (uint64_t)buffer.iov_base + length, &record, sizeof record);
    length += sizeof record;
  }
  if (length > 0) answer(thread, length);
  else if (fcntl(stand_in->descriptor, F_GETFL) & O_NONBLOCK) answer(thread, -EAGAIN);
  else await_signals(thread, stand_in->signals, NEVER, RESTARTS_IF_ASKED);
}
