/*
 * A program's standard input, output and error. They are real pipes, so that it can poll them and hand them to its
 * children.
 */

#include "../supervisor.h"

#define LARGE_PIPE_BYTES (1024 * 1024)
/* Further messages to a Maelstrom node are lost, as they are on real processes. */
#define UNREAD_BYTES_MAX (16 * 1024 * 1024)
#define STEP_BYTES_MAX (16 * 1024 * 1024)
#define SERVER_STEP_BYTES_MAX (64 * 1024 * 1024)

struct bytes step_output, step_errors;

void reserve(struct bytes *bytes, size_t more) {
  if (bytes->length + more <= bytes->capacity) return;
  bytes->capacity = 2 * (bytes->length + more);
  bytes->data = resized(bytes->data, bytes->capacity);
}

void add_input(const char *data, size_t length) {
  struct bytes *unread = &program->unread;
  program->has_several_inputs = length > 0 && memchr(data, '\n', length - 1) != NULL;
  if (length == 0 || (unread->length > UNREAD_BYTES_MAX && !is_server())) return;
  reserve(unread, length);
  memcpy(unread->data + unread->length, data, length);
  unread->length += length;
}

/* Passes on as much as the pipe takes. Returns whether that was anything. */
bool feed_input(void) {
  struct bytes *unread = &program->unread;
  ssize_t written = unread->length == 0 ? 0 : write(program->input, unread->data, unread->length);
  if (written <= 0) return false;
  unread->length -= written;
  memmove(unread->data, unread->data + written, unread->length);
  return true;
}

static bool drain(int pipe, struct bytes *bytes) {
  reserve(bytes, LARGE_PIPE_BYTES);
  ssize_t got = read(pipe, bytes->data + bytes->length, bytes->capacity - bytes->length);
  if (got <= 0) return false;
  bytes->length += got;
  if (bytes->length > (is_server() ? SERVER_STEP_BYTES_MAX : STEP_BYTES_MAX)) give_up(FLOODS, 0);
  return true;
}

/* Returns whether the program had written anything. */
bool drain_output(void) {
  bool has_output = drain(program->output, &step_output);
  if (has_output) program->forks_since_output = 0;
  return drain(program->errors, &step_errors) || has_output;
}

/*
 * For a program that is blocked, perhaps in a write. If so, it gets larger pipes, because each such wait lasts until a
 * tick.
 */
bool unblock_output(void) {
  if (!drain_output()) return false;
  fcntl(program->output, F_SETPIPE_SZ, LARGE_PIPE_BYTES);
  fcntl(program->errors, F_SETPIPE_SZ, LARGE_PIPE_BYTES);
  return true;
}
