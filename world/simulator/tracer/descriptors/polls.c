/*
 * Handles poll, select, epoll_wait and their variants, with timeouts in virtual time. If a descriptor is ready or an
 * argument is invalid, the handler just returns and the kernel runs the call. Otherwise the thread is parked, and the
 * handler runs again when it wakes.
 */

#include "../tracer.h"

/* select's readfds, writefds and exceptfds, which are its arguments 1 to 3. */
#define SETS 3

static int64_t timeout_ms_to_ns(int timeout) { return timeout < 0 ? NEVER : timeout * MS; }

/* Returns true if the call's time is over and nothing is ready. Otherwise the call is parked, or may run natively. */
static bool park_or_time_out(struct thread *thread, const struct pollfd *requested, size_t count, int64_t timeout_ns) {
  struct pollfd copies[count + 1];
  size_t copied = 0;
  for (size_t i = 0; i < count; i++) {
    if (requested[i].fd < 0) continue;
    struct fd_copy copy = get_fd_copy(thread->process, requested[i].fd);
    if (copy.descriptor < 0) return false;
    bool is_signalfd = copy.proxy != NULL && copy.proxy->timer == NULL;
    if (is_signalfd) watch_signalfd(thread, copy.proxy);
    copies[copied++] = (struct pollfd){copy.descriptor, requested[i].events, 0};
  }
  if (is_ready(copies, copied) || park_until_ready(thread, copies, copied, timeout_ns, -EINTR)) return false;
  // Even with no time to wait, a mask may let a signal in.
  return timeout_ns != 0 || !thread->has_mask;
}

/* Three calls leave the remaining time in an argument. */
void write_time_left(const struct thread *thread, int64_t ns) {
  if (call_number(thread) == SYS_ppoll) write_duration(thread, argument(thread, 2), ns, NS);
  if (call_number(thread) == SYS_pselect6) write_duration(thread, argument(thread, 4), ns, NS);
  if (call_number(thread) == SYS_select) write_duration(thread, argument(thread, 4), ns, US);
}

static void wait_for_events(struct thread *thread, int64_t timeout_ns) {
  struct pollfd requested = {argument(thread, 0), POLLIN, 0};
  bool may_be_epoll = requested.fd >= 0 && get_fd_copy(thread->process, requested.fd).type == ANON_INODE_TYPE;
  int max_events = argument(thread, 2);
  if (!may_be_epoll || max_events <= 0) return;
  if (call_number(thread) != SYS_epoll_wait && !load_wait_mask(thread, argument(thread, 4), argument(thread, 5)))
    return;
  if (park_or_time_out(thread, &requested, 1, timeout_ns)) answer_call(thread, 0);
}

void on_epoll_wait(struct thread *thread) { wait_for_events(thread, timeout_ms_to_ns(argument(thread, 3))); }

/* Without this call, Bun spins through the last millisecond before each timer. The host's kernel may lack it. */
void on_epoll_pwait2(struct thread *thread) {
  int64_t timeout = read_duration(thread, argument(thread, 3), NS);
  if (timeout < 0) return answer_call(thread, timeout);
  wait_for_events(thread, timeout);
  bool is_parked_or_answered = thread->state != RUNNABLE || call_number(thread) == NO_CALL;
  if (is_parked_or_answered) return;
  // Fetch the events, or the error, by an epoll_pwait with a timeout of zero.
  struct call fallback = thread->call;
  fallback.number = SYS_epoll_pwait;
  fallback.arguments[3] = 0;
  answer_call(thread, run_substitute(thread, fallback));
}

void on_poll(struct thread *thread) {
  size_t count = (unsigned)argument(thread, 1);
  if (count > DESCRIPTORS_MAX) return answer_call(thread, -EINVAL);
  struct pollfd requested[count + 1];
  if (count > 0 && !read_memory(thread, argument(thread, 0), requested, count * sizeof *requested)) return;
  bool is_ppoll = call_number(thread) == SYS_ppoll;
  if (is_ppoll && !load_wait_mask(thread, argument(thread, 3), argument(thread, 4))) return;
  int64_t timeout = is_ppoll ? read_duration(thread, argument(thread, 2), NS) : timeout_ms_to_ns(argument(thread, 2));
  if (timeout < 0) return;
  // The results of an earlier call are gone even if a signal ends this one.
  bool has_results = false;
  for (size_t i = 0; i < count; requested[i++].revents = 0) has_results |= requested[i].revents != 0;
  if (has_results) write_memory(thread, argument(thread, 0), requested, count * sizeof *requested);
  if (!park_or_time_out(thread, requested, count, timeout)) return;
  write_time_left(thread, 0);
  answer_call(thread, 0);
}

/* poll always reports a hang-up or an error, but select does so only in some of its sets. */
static bool is_ready_for_poll_only(struct process *process, struct pollfd requested) {
  requested.fd = get_fd_copy(process, requested.fd).descriptor;
  if (requested.events == POLLIN || !is_ready(&requested, 1)) return false;
  return !(requested.revents & (requested.events == POLLOUT ? POLLOUT | POLLERR : POLLPRI));
}

/* Returns how many entries it has filled in, or -1 if a set cannot be read. */
static int read_sets(const struct thread *thread, int limit, struct pollfd *requested) {
  static const short EVENTS[SETS] = {POLLIN, POLLOUT, POLLPRI};
  int count = 0;
  for (int set = 0; set < SETS && limit > 0; set++) {
    unsigned char bits[DESCRIPTORS_MAX / 8];
    if (argument(thread, 1 + set) == 0) continue;
    if (!read_memory(thread, argument(thread, 1 + set), bits, (limit + 7) / 8)) return -1;
    for (struct pollfd entry = {0, EVENTS[set], 0}; entry.fd < limit; entry.fd++)
      if ((bits[entry.fd / 8] >> entry.fd % 8 & 1) && !is_ready_for_poll_only(thread->process, entry))
        requested[count++] = entry;
  }
  return count;
}

void on_select(struct thread *thread) {
  static const char EMPTY[DESCRIPTORS_MAX / 8];
  int limit = MIN((int)argument(thread, 0), DESCRIPTORS_MAX);
  // The kernel looks no further than its own table, and the sets may be no longer.
  if (limit > FD_SETSIZE) limit = MIN(limit, read_proc_number(thread->tid, "status", "\nFDSize:"));
  // pselect6 passes the address and the size of its signal mask as a pair.
  uint64_t mask[2] = {0};
  if (call_number(thread) == SYS_pselect6) read_memory(thread, argument(thread, 5), mask, sizeof mask);
  int64_t timeout = read_duration(thread, argument(thread, 4), call_number(thread) == SYS_select ? US : NS);
  if (limit < 0 || timeout < 0 || !load_wait_mask(thread, mask[0], mask[1])) return;
  struct pollfd requested[SETS * limit + 1];
  int count = read_sets(thread, limit, requested);
  if (count < 0) return;
  if (park_or_time_out(thread, requested, count, timeout)) {
    for (int set = 0; set < SETS; set++) write_memory(thread, argument(thread, 1 + set), EMPTY, (limit + 63) / 64 * 8);
    write_time_left(thread, 0);
    answer_call(thread, 0);
  } else if (thread->state == RUNNABLE && timeout != 0 && timeout != NEVER) {
    // The kernel would subtract real time from the timeout, so it gets zero and we write the remainder.
    write_time_left(thread, 0);
    long result = run_to_syscall_stop(thread);
    write_time_left(thread, thread->is_retrying ? time_left_of(thread) : timeout);
    answer_call(thread, result <= RESTART_SYS ? -EINTR : result);
  }
}
