/*
 * Connects a traced program's standard streams to the simulator. In each step, the program gets the simulator's input
 * on stdin and runs until it waits; its stdout and stderr are collected for the reply. All three are real pipes, so
 * that the program can poll them and pass them to its children.
 */

#include "../tracer.h"

#define LARGE_PIPE_BYTES (1024 * 1024)
/* Further messages to a Maelstrom node are lost, as they are on real processes. */
#define UNREAD_BYTES_MAX (16 * 1024 * 1024)
#define STEP_BYTES_MAX (16 * 1024 * 1024)
#define SERVER_STEP_BYTES_MAX (64 * 1024 * 1024)

struct bytes step_stdout, step_stderr;

void reserve_bytes(struct bytes *bytes, size_t more) {
  if (bytes->length + more <= bytes->capacity) return;
  bytes->capacity = 2 * (bytes->length + more);
  bytes->data = xrealloc(bytes->data, bytes->capacity);
}

void add_input(const char *data, size_t length) {
  struct bytes *pending = &program->pending_input;
  program->has_several_input_lines = length > 0 && memchr(data, '\n', length - 1) != NULL;
  if (length == 0 || (pending->length > UNREAD_BYTES_MAX && !is_server())) return;
  reserve_bytes(pending, length);
  memcpy(pending->data + pending->length, data, length);
  pending->length += length;
}

/* Passes on as much as the pipe takes. Returns whether that was anything. */
bool feed_input(void) {
  struct bytes *pending = &program->pending_input;
  ssize_t written = pending->length == 0 ? 0 : write(program->stdin_pipe, pending->data, pending->length);
  if (written <= 0) return false;
  pending->length -= written;
  memmove(pending->data, pending->data + written, pending->length);
  return true;
}

static bool drain_pipe(int pipe, struct bytes *bytes) {
  reserve_bytes(bytes, LARGE_PIPE_BYTES);
  ssize_t received = read(pipe, bytes->data + bytes->length, bytes->capacity - bytes->length);
  if (received <= 0) return false;
  bytes->length += received;
  if (bytes->length > (is_server() ? SERVER_STEP_BYTES_MAX : STEP_BYTES_MAX)) end_program_with(OUTCOME_FLOODS, 0);
  return true;
}

/* Returns whether the program had written anything. */
bool drain_output(void) {
  bool has_output = drain_pipe(program->stdout_pipe, &step_stdout);
  // Output counts as progress, so the limit against fork bombs starts anew.
  if (has_output) program->forks_since_output = 0;
  return drain_pipe(program->stderr_pipe, &step_stderr) || has_output;
}

static bool is_writing_stderr(const struct thread *thread) {
  char text[256];
  long number, descriptor;
  return read_proc(thread->tid, "syscall", text, sizeof text) && sscanf(text, "%ld %li", &number, &descriptor) == 2 &&
         (number == SYS_write || number == SYS_writev) && descriptor == STDERR_FILENO;
}

/*
 * Most writes to stderr run without a stop. If stderr is a pipe to another process of the program, as after "2>&1 |",
 * its reader cannot run meanwhile. Returns whether the pipe has grown.
 */
static bool enlarge_inner_stderr(const struct thread *thread) {
  struct fd_copy copy = get_fd_copy(thread->process, STDERR_FILENO);
  if (copy.kind != STREAM || copy.type != S_IFIFO) return false;
  return fcntl(copy.descriptor, F_GETPIPE_SZ) < LARGE_PIPE_BYTES &&
         fcntl(copy.descriptor, F_SETPIPE_SZ, LARGE_PIPE_BYTES) > 0;
}

/*
 * The watchdog calls this for a thread that sleeps in the kernel, perhaps on a full pipe. If there was output, the
 * pipes are enlarged, because each such sleep lasts until the watchdog's next tick.
 */
bool unblock_output(const struct thread *thread) {
  if (!drain_output()) return is_writing_stderr(thread) && enlarge_inner_stderr(thread);
  fcntl(program->stdout_pipe, F_SETPIPE_SZ, LARGE_PIPE_BYTES);
  fcntl(program->stderr_pipe, F_SETPIPE_SZ, LARGE_PIPE_BYTES);
  return true;
}
