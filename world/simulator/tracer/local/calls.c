/*
 * Dispatches the system calls that only servers may make, apart from those on TCP, UDP and files: System V IPC, Unix
 * sockets, copies between descriptors, AIO, adjtimex, and optional kernel features that simply fail.
 */

#include "../tracer.h"
#include "local.h"

#include <sys/timex.h>

/*
 * Servers try these as they start, and do without them, because many kernels and containers lack or forbid them. Calls
 * that a server may depend on are not listed: they end the trial, which then names them.
 */
static const unsigned char ERRORS[] = {
    [SYS_io_uring_enter] = ENOSYS,
    [SYS_io_uring_register] = ENOSYS,
    [SYS_perf_event_open] = ENOSYS,
    [SYS_userfaultfd] = ENOSYS,
    [SYS_bpf] = ENOSYS,
    [SYS_seccomp] = ENOSYS,
    [SYS_kcmp] = ENOSYS,
    [SYS_add_key] = ENOSYS,
    [SYS_request_key] = ENOSYS,
    [SYS_keyctl] = ENOSYS,
    [SYS_move_pages] = ENOSYS,
    [SYS_migrate_pages] = ENOSYS,
    [SYS_name_to_handle_at] = ENOSYS,
    [SYS_quotactl] = ENOSYS,
    [SYS_unshare] = EPERM,
    [SYS_setns] = EPERM,
    [SYS_syslog] = EPERM,
};

/* Stores that depend on clocks ask whether theirs is synchronised. It seems so even when a fault has moved it. */
static void on_adjtimex(struct thread *thread) {
  int arg_index = call_number(thread) == SYS_clock_adjtime ? 1 : 0;
  struct timex state;
  if (!read_memory(thread, argument(thread, arg_index), &state, sizeof state)) return answer_call(thread, -EFAULT);
  if (state.modes != 0 && state.modes != ADJ_OFFSET_SS_READ) return refuse_call(thread, EPERM, "to set the clock");
  int64_t ns = read_clock(program->clock, CLOCK_REALTIME);
  memset(&state, 0, sizeof state);
  state.time = (struct timeval){ns / SECOND, ns % SECOND / US};
  state.status = STA_PLL;
  state.maxerror = state.esterror = MS / US;
  state.precision = 1;
  state.tick = 10 * MS / US;
  // 500 ppm, with a 16-bit fraction.
  state.tolerance = 500 << 16;
  answer_with_data(thread, arg_index, &state, sizeof state);
}

static void run_natively(struct thread *thread) { (void)thread; }

static handler *const HANDLERS[] = {
    [SYS_shmget] = on_shmget,
    [SYS_shmat] = on_shmat,
    [SYS_shmdt] = run_natively,
    [SYS_shmctl] = on_shmctl,
    [SYS_semget] = on_semget,
    [SYS_semop] = on_semop,
    [SYS_semtimedop] = on_semop,
    [SYS_semctl] = on_semctl,
    [SYS_io_setup] = on_aio_call,
    [SYS_io_submit] = on_aio_call,
    [SYS_io_getevents] = on_aio_call,
    [SYS_io_pgetevents] = on_aio_call,
    [SYS_io_cancel] = on_aio_call,
    [SYS_io_destroy] = on_aio_call,
    [SYS_sendfile] = on_copy,
    [SYS_splice] = on_copy,
    [SYS_copy_file_range] = on_copy,
    [SYS_adjtimex] = on_adjtimex,
    [SYS_clock_adjtime] = on_adjtimex,
};

/* Returns false if the call is left to the handlers that all programs share. */
bool handle_local_call(struct thread *thread) {
  unsigned long number = call_number(thread);
  if (number < COUNT_OF(HANDLERS) && HANDLERS[number] != NULL) HANDLERS[number](thread);
  else if (number < COUNT_OF(ERRORS) && ERRORS[number] != 0) refuse_call(thread, ERRORS[number], "");
  else return number == SYS_ioctl ? handle_interface_ioctl(thread) : handle_local_socket(thread);
  return true;
}
