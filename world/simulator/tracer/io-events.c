/*
 * Numbers the sends, receives, storage calls and kills of all servers and clients, and reports them to the simulator
 * (servers/io/recorder.ts) if it has asked for them. Recording takes no virtual time and draws nothing, so a run is the
 * same with and without it.
 */

#include "tracer.h"

#include <sys/ioctl.h>

static bool is_recording;
int64_t last_event_number, last_other_point;

void on_io_record(const struct record *record, const char *data) {
  (void)record, (void)data;
  is_recording = true;
}

bool is_recording_io(void) { return is_recording; }

/* `thread` is stopped in the call that makes the event. It is null for a kill, which has yet to happen. */
static int64_t number_event(struct thread *thread) {
  if (thread != NULL) program->latest_io_process_id = thread->process->id;
  stop_if_chosen(++last_event_number, thread);
  return last_event_number;
}

/* Wake-ups, signals and exits are no events, but a replay can stop at them (StopPoint in debug-stops.ts). */
static int64_t number_other_point(const struct thread *thread) {
  stop_if_chosen(--last_other_point, thread);
  return last_other_point;
}

static void emit_with_data(struct record record, const void *data) { memcpy(emit_record(record), data, record.length); }

static void emit_with_executable(enum io_report kind, const struct process *process, int64_t value) {
  char link[32], path[PATH_MAX];
  snprintf(link, sizeof link, "/proc/%d/exe", process->pid);
  ssize_t length = readlink(link, path, sizeof path);
  emit_with_data((struct record){SUBJECT_IO, kind, MAX(length, 0), .values = {process->id, value}}, path);
}

/* Runs after each exec. The address of the entry point tells where the executable was loaded. */
void record_executable(const struct process *process) {
  if (is_recording && process->is_go) emit_with_executable(IO_EXECUTABLE, process, process->entry_address);
}

/* Goes by the name of a file that is being opened. Its contents are read only if the trial fails. */
void record_if_library(const char *path) {
  if (is_recording && (strstr(path, ".so") != NULL || strstr(path, ".node") != NULL))
    emit_with_data((struct record){SUBJECT_IO, IO_LIBRARY, .length = strlen(path)}, path);
}

void record_wake(const struct thread *waker, struct thread *woken) {
  if (is_recording) woken->wake_point = number_other_point(waker);
}

static bool is_crash_signal(int signal) {
  return signal == SIGSEGV || signal == SIGABRT || signal == SIGBUS || signal == SIGILL || signal == SIGFPE ||
         signal == SIGTRAP;
}

/* A handler may yet catch the signal, so only the end of the process shows whether it was fatal. */
void record_signal(const struct thread *thread, int signal) {
  struct process *process = thread->process;
  if (!is_recording || process->is_go || !is_crash_signal(signal)) return;
  process->signal_point = number_other_point(thread);
  emit_with_executable(IO_SIGNAL, process, process->signal_point);
}

/* A failing exit is reported like a fatal signal, with the number 0. */
void record_exit(const struct thread *thread, uint8_t code) {
  if (!is_recording || thread->process->is_go || code == 0) return;
  emit_with_executable(IO_SIGNAL, thread->process, number_other_point(thread));
  emit_record((struct record){SUBJECT_IO, IO_CRASHED, 0, .values = {thread->process->id, 0, code}});
}

void record_process_end(const struct process *process, int status) {
  if (process->signal_point != 0 && WIFSIGNALED(status) && is_crash_signal(WTERMSIG(status)))
    emit_record((struct record){SUBJECT_IO, IO_CRASHED, 0, .values = {process->id, WTERMSIG(status)}});
}

/*
 * Go keeps frame pointers. On both processors, one points to the caller's, which the return address follows. Most
 * frames lie in the same page as the one before, so pages are read whole.
 */
static void emit_go_stack(const struct thread *thread) {
  uint64_t addresses[STACK_FRAMES_MAX], window = 0;
  struct {
    uint64_t caller, return_address;
  } frame = {frame_pointer(&thread->registers), 0};
  char bytes[PAGE_BYTES];
  size_t count = 0, length = 0;
  while (count < STACK_FRAMES_MAX) {
    if (frame.caller < window || frame.caller - window >= length || length - (frame.caller - window) < sizeof frame) {
      window = frame.caller;
      length = MAX(PAGE_BYTES - window % PAGE_BYTES, sizeof frame);
      if (!read_memory(thread, window, bytes, length)) break;
    }
    memcpy(&frame, bytes + (frame.caller - window), sizeof frame);
    addresses[count++] = frame.return_address;
  }
  struct record record = {SUBJECT_IO, IO_STACK, count * sizeof *addresses, .values = {thread->process->id}};
  emit_with_data(record, addresses);
}

/* What the program has written to a stream in this step. Reading the pipe now could change the run. */
static int64_t count_output(int pipe, const struct bytes *drained) {
  int unread = 0;
  ioctl(pipe, FIONREAD, &unread);
  return drained->length + unread;
}

/* Returns the event's number. The caller must emit its record next, because the stack belongs to that. */
static int64_t begin_event(struct thread *thread) {
  int64_t stdout_bytes = count_output(program->stdout_pipe, &step_stdout);
  int64_t stderr_bytes = count_output(program->stderr_pipe, &step_stderr);
  emit_record((struct record){SUBJECT_IO, IO_OUTPUT, 0, .values = {stdout_bytes, stderr_bytes}});
  if (thread->process->is_go) emit_go_stack(thread);
  else if (!thread->is_aio_worker) emit_with_executable(IO_CALLER, thread->process, thread->wake_point);
  return number_event(thread);
}

void record_transfer(struct thread *thread, enum io_report kind, int socket_id, const char *data, size_t length) {
  if (!is_recording) return;
  int64_t number = begin_event(thread);
  // What the thread does next follows from these bytes, and no longer from its wake-up.
  if (kind == IO_RECEIVE) thread->wake_point = 0;
  struct record record = {SUBJECT_IO, kind, MIN(length, IO_EVENT_BYTES_MAX), .values = {number, socket_id, length}};
  emit_with_data(record, data);
}

/* Returns how many bytes could be read. */
size_t copy_written_bytes(const struct thread *thread, const struct file_write *write, char *to, size_t length) {
  ssize_t copied = length;
  if (write->held_data != NULL) memcpy(to, write->held_data, length);
  else copied = process_vm_readv(thread->tid, &(struct iovec){to, length}, 1, write->parts, write->count, 0);
  return MAX(copied, 0);
}

/* The record's data are the path, a NUL, and as many of the bytes as are kept and can be read. */
static void emit_write(const struct thread *thread, enum io_report kind, const char *path,
                       const struct file_write *write) {
  static char bytes[IO_EVENT_BYTES_MAX];
  size_t copied = copy_written_bytes(thread, write, bytes, MIN(write->length, sizeof bytes));
  struct record record = {SUBJECT_IO, kind, strlen(path) + 1 + copied,
                          .values = {thread->write_event, write->offset, MIN(write->length, INT32_MAX)}};
  memcpy(stpcpy(emit_record(record), path) + 1, bytes, copied);
}

void record_write_begin(struct thread *thread, const char *path, const struct file_write *write) {
  if (!is_recording || write->length == 0) return;
  thread->write_event = begin_event(thread);
  emit_write(thread, IO_WRITE, path, write);
}

/* Reports the bytes and their offset again, because other threads may have changed both while the write waited. */
void record_write_end(struct thread *thread, const char *path, const struct file_write *write) {
  if (thread->write_event != 0) emit_write(thread, IO_WRITTEN, path, write);
  thread->write_event = 0;
}

void record_sync_begin(struct thread *thread, const char *path) {
  if (!is_recording) return;
  thread->sync_event = begin_event(thread);
  struct record record = {SUBJECT_IO, IO_SYNC, strlen(path), .values = {thread->sync_event, thread->write_event}};
  emit_with_data(record, path);
}

/* The record's data are the path, a NUL, and the new path if there is one. */
void record_file_call_begin(struct thread *thread, struct file_call call) {
  if (!is_recording) return;
  thread->file_event = begin_event(thread);
  const char *new_path = call.new_path == NULL ? "" : call.new_path;
  off_t size = S_ISREG(call.status.st_mode) ? call.status.st_size : -1;
  struct record record = {SUBJECT_IO, call.kind, strlen(call.path) + 1 + strlen(new_path),
                          .values = {thread->file_event, size, call.new_size}};
  memcpy(stpcpy(emit_record(record), call.path) + 1, new_path, strlen(new_path));
}

static void end_event(int64_t *number, int error) {
  if (*number != 0) emit_record((struct record){SUBJECT_IO, IO_ENDED, 0, .values = {*number, error}});
  *number = 0;
}

void record_file_call_end(struct thread *thread, long result) { end_event(&thread->file_event, MAX(-result, 0)); }

/* Ends the events of the thread's call, with an errno or 0. A write with O_SYNC has two. */
void record_call_end(struct thread *thread, int error) {
  end_event(&thread->write_event, error);
  end_event(&thread->sync_event, error);
  end_event(&thread->file_event, error);
}

void record_kill(void) {
  // Only a running program has a clock.
  if (is_recording && program->clock != NULL)
    emit_record((struct record){SUBJECT_IO, IO_KILL, 0, .values = {number_event(NULL)}});
}
