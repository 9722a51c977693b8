/*
 * Emulates sendfile, copy_file_range and splice for servers. The bytes pass through the tracer, so the disk and network
 * models see them as ordinary writes. Each attempt peeks at the source, writes to the target, and only then consumes
 * what was written. So a call that must wait holds no data. sendfile to a network socket is in sockets/sending.c.
 */

#include "../sockets/sockets.h"
#include "../disk/disk.h"

/* The most that one attempt moves to or from a pipe or a socket. */
#define STREAM_BYTES_MAX (1024 * 1024)
/* How far past its size a file is read, because those in /proc claim to be empty. It suits O_DIRECT. */
#define EXTRA_BYTES 65536
#define SPLICE_FLAGS (SPLICE_F_MOVE | SPLICE_F_NONBLOCK | SPLICE_F_MORE | SPLICE_F_GIFT)

struct end {
  struct fd_copy fd;
  int file_flags;
  /* Where the program keeps the offset, or 0 if the call uses the file's own position. */
  uint64_t offset_address;
  bool is_offset_readable;
  off_t offset, size;
};

struct copy {
  struct end source, target;
  /* What the call has yet to copy. */
  size_t length;
  unsigned flags;
};

static bool is_file(const struct end *end) { return end->fd.type == S_IFREG; }
static bool is_pipe(const struct end *end) { return end->fd.type == S_IFIFO; }

static struct end load_end(const struct thread *thread, int descriptor, uint64_t offset_address) {
  struct end end = {.fd = get_fd_copy(thread->process, descriptor), .offset_address = offset_address};
  struct stat status;
  end.file_flags = fcntl(end.fd.descriptor, F_GETFL);
  if (is_file(&end) && fstat(end.fd.descriptor, &status) == 0) {
    end.size = status.st_size;
    end.offset = lseek(end.fd.descriptor, 0, SEEK_CUR);
  }
  end.is_offset_readable = offset_address == 0 || read_memory(thread, offset_address, &end.offset, sizeof end.offset);
  return end;
}

static struct copy load_copy(const struct thread *thread) {
  bool is_sendfile = call_number(thread) == SYS_sendfile;
  return (struct copy){
      .source = load_end(thread, argument(thread, is_sendfile ? 1 : 0), argument(thread, is_sendfile ? 2 : 1)),
      .target = load_end(thread, argument(thread, is_sendfile ? 0 : 2), is_sendfile ? 0 : argument(thread, 3)),
      .length = MIN(argument(thread, is_sendfile ? 3 : 4), TRANSFER_BYTES_MAX) - thread->transferred,
      .flags = is_sendfile ? 0 : argument(thread, 5)};
}

static bool is_stream_socket(const struct end *end) {
  if (end->fd.socket != NULL) return !end->fd.socket->is_udp;
  int type = 0;
  getsockopt(end->fd.descriptor, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
  return type == SOCK_STREAM;
}

static bool is_supported(const struct end *end) { return is_file(end) || is_pipe(end) || is_stream_socket(end); }

static long validate_file_range(const struct copy *copy) {
  const struct end *source = &copy->source, *target = &copy->target;
  if (source->fd.type == S_IFDIR) return -EISDIR;
  if (copy->flags != 0 || !is_file(source) || !is_file(target)) return -EINVAL;
  if (target->file_flags & O_APPEND) return -EBADF;
  off_t length = MIN((off_t)copy->length, source->size - source->offset);
  bool overlaps = source->fd.inode == target->fd.inode && llabs(source->offset - target->offset) < length;
  return overlaps ? -EINVAL : 0;
}

static long validate_splice(const struct copy *copy) {
  const struct end *source = &copy->source, *target = &copy->target;
  if ((is_pipe(source) && source->offset_address) || (is_pipe(target) && target->offset_address)) return -ESPIPE;
  if ((source->fd.kind == STREAM && source->offset_address) || (target->fd.kind == STREAM && target->offset_address))
    return -EINVAL;
  if (copy->flags & ~SPLICE_FLAGS || (!is_pipe(source) && !is_pipe(target))) return -EINVAL;
  return is_pipe(source) && is_pipe(target) && source->fd.inode == target->fd.inode ? -EINVAL : 0;
}

/* Returns 0 or the call's error. */
static long validate_copy(const struct thread *thread, const struct copy *copy) {
  const struct end *source = &copy->source, *target = &copy->target;
  if (source->fd.descriptor < 0 || target->fd.descriptor < 0) return -EBADF;
  if (!source->is_offset_readable || !target->is_offset_readable) return -EFAULT;
  if ((source->file_flags & O_ACCMODE) == O_WRONLY || (target->file_flags & O_ACCMODE) == O_RDONLY) return -EBADF;
  if (source->offset < 0 || target->offset < 0 || target->offset > INT64_MAX - TRANSFER_BYTES_MAX) return -EINVAL;
  if (call_number(thread) == SYS_copy_file_range) return validate_file_range(copy);
  if (source->fd.type == S_IFDIR || (target->file_flags & O_APPEND && !is_pipe(target))) return -EINVAL;
  if (!is_supported(source) || (!is_supported(target) && target->fd.type != S_IFCHR))
    return note_refusal(thread, EINVAL, "on a device or a datagram socket");
  if (call_number(thread) == SYS_splice) return validate_splice(copy);
  if (is_file(source)) return 0;
  if (source->offset_address != 0) return -ESPIPE;
  return is_pipe(target) && !is_pipe(source) ? note_refusal(thread, EINVAL, "from a socket") : -EINVAL;
}

/* tee(2) duplicates the contents of a pipe without consuming them. */
static long peek_pipe(int source, char *data, size_t length) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) die("pipe");
  fcntl(ends[1], F_SETPIPE_SZ, fcntl(source, F_GETPIPE_SZ));
  long result = tee(source, ends[1], length, SPLICE_F_NONBLOCK);
  if (result > 0) result = read(ends[0], data, result);
  if (result < 0) result = -errno;
  close(ends[0]);
  close(ends[1]);
  return result;
}

/* Returns the number of bytes, 0 at the end of the source, or an error such as -EAGAIN. */
static long peek_source(const struct end *source, char *data, size_t length) {
  if (source->fd.socket != NULL) return peek_received(source->fd.socket, data, length);
  if (is_pipe(source)) return peek_pipe(source->fd.descriptor, data, length);
  long result = is_file(source) ? pread(source->fd.descriptor, data, length, source->offset)
                                : recv(source->fd.descriptor, data, length, MSG_PEEK | MSG_DONTWAIT);
  return result < 0 ? -errno : result;
}

static void advance_offset(const struct thread *thread, const struct end *file, size_t length) {
  off_t offset = file->offset + length;
  if (file->offset_address == 0) lseek(file->fd.descriptor, offset, SEEK_SET);
  else write_memory(thread, file->offset_address, &offset, sizeof offset);
}

static void consume_source(struct thread *thread, const struct end *source, char *scratch, size_t length) {
  if (is_file(source)) advance_offset(thread, source, length);
  else if (source->fd.socket != NULL) consume_bytes(thread, source->fd.socket, length);
  else if (read(source->fd.descriptor, scratch, length) < 0) die("splice");
  // A thread that gets data is not busy-polling.
  thread->empty_polls = 0;
}

/* Parks the call until the end is ready, or answers it if it may not wait. */
static void await_end(struct thread *thread, const struct copy *copy, const struct end *end, short event) {
  if (end->fd.socket != NULL) return await_readable(thread, end->fd.socket);
  // A non-blocking target pipe has the effect of SPLICE_F_NONBLOCK, and so has a source pipe. Sends ignore that flag.
  bool has_flag = copy->flags & SPLICE_F_NONBLOCK || (is_pipe(&copy->target) && copy->target.file_flags & O_NONBLOCK) ||
                  (is_pipe(&copy->source) && copy->source.file_flags & O_NONBLOCK);
  bool is_send = event == POLLOUT && !is_pipe(end);
  bool may_wait = !(end->file_flags & O_NONBLOCK) && (is_send || !has_flag);
  await_event(thread, end->fd, event, may_wait ? get_socket_timeout(end->fd, event) : 0);
}

static void finish_copy(struct thread *thread, long result) {
  answer_call(thread, thread->transferred > 0 ? thread->transferred : result);
}

/* Like the next function, it answers or parks the call, and returns how many bytes it has written. */
static size_t write_to_file(struct thread *thread, const struct end *target, const char *data, size_t length) {
  struct held_write write = {target->fd.descriptor, 0, target->offset, data, length};
  bool has_waited_for_disk = thread->disk_inode != 0;
  if (!has_waited_for_disk) {
    reset_disk_wait(thread);
    if (begin_held_write(thread, write)) return 0;
  }
  finish_held_write(thread, write);
  if (call_number(thread) != NO_CALL || thread->result <= 0) return 0;
  advance_offset(thread, target, thread->result);
  return thread->result;
}

/* A pipe takes what fits. A call that sends to a socket goes on until the source is empty. */
static size_t write_to_stream(struct thread *thread, const struct copy *copy, const char *data, size_t length) {
  const struct end *target = &copy->target;
  if (target->fd.socket != NULL) return send_bytes(thread, target->fd.socket, data, length);
  fcntl(target->fd.descriptor, F_SETFL, target->file_flags | O_NONBLOCK);
  long result = write(target->fd.descriptor, data, length);
  if (result < 0) result = -errno;
  fcntl(target->fd.descriptor, F_SETFL, target->file_flags);
  size_t written = MAX(result, 0);
  thread->transferred += written;
  if (result == -EPIPE) raise_sigpipe(thread);
  bool has_more = written > 0 && written < copy->length && (written < length || length == STREAM_BYTES_MAX);
  if (result == -EAGAIN || (has_more && !is_pipe(target))) await_end(thread, copy, target, POLLOUT);
  else finish_copy(thread, result);
  return written;
}

static void attempt_copy(struct thread *thread, const struct copy *copy) {
  const struct end *source = &copy->source, *target = &copy->target;
  size_t rest_of_file = roundup(MAX(source->size - source->offset, 1), EXTRA_BYTES);
  size_t length = MIN(copy->length, is_file(source) && is_file(target) ? rest_of_file : STREAM_BYTES_MAX);
  char *data = allocate_aligned(length);
  long peeked = peek_source(source, data, length);
  if (peeked > 0) {
    size_t written =
        is_file(target) ? write_to_file(thread, target, data, peeked) : write_to_stream(thread, copy, data, peeked);
    if (written > 0) consume_source(thread, source, data, written);
  } else {
    // Another thread may have emptied the source while this one waited for the disk.
    record_call_end(thread, EAGAIN);
    if (thread->disk_inode != 0) reset_disk_wait(thread);
    if (peeked == -EAGAIN && thread->transferred == 0) await_end(thread, copy, source, POLLIN);
    else finish_copy(thread, peeked);
  }
  free(data);
}

void on_copy(struct thread *thread) {
  // After an unlimited wait for one end, a wait for the other has a deadline of its own.
  if (!thread->is_retrying || thread->deadline == NEVER) reset_disk_wait(thread);
  struct copy copy = load_copy(thread);
  long error = validate_copy(thread, &copy);
  if (error != 0 || copy.length == 0) {
    record_call_end(thread, -error);
    return finish_copy(thread, error);
  }
  attempt_copy(thread, &copy);
  if (copy.source.fd.socket != NULL) sync_readiness(copy.source.fd.socket, copy.source.fd.descriptor);
  if (copy.target.fd.socket != NULL) sync_readiness(copy.target.fd.socket, copy.target.fd.descriptor);
}
