/*
 * Runs AIO requests. As on Linux, only syncs and O_DIRECT transfers are asynchronous, and they complete in any order.
 * Any other request completes before io_submit goes on.
 *
 * A request begins in the thread that submits it. A worker then waits for the disk in that thread's place: a copy of
 * the thread that has no task and is never scheduled. So disk faults, crash points and I/O events treat a request as
 * they treat a call.
 */

#include "aio.h"
#include "../disk/disk.h"

#include <sys/eventfd.h>

/* RWF_HIPRI, RWF_DSYNC, RWF_SYNC, RWF_NOWAIT and RWF_APPEND. */
#define KNOWN_FLAGS 0x1f
#define SECTOR_BYTES 512

enum operation { UNSUPPORTED, READ, WRITE, SYNC };

struct aio_request {
  /* It comes first, so that `program->aio_workers` also lists the requests, in the order of their deadlines. */
  struct thread worker;
  struct aio_context *context;
  uint64_t iocb_address;
  struct iocb iocb;
  enum operation operation;
  bool is_asynchronous, is_misaligned;
  /* Duplicates, because the program may close its descriptors meanwhile. `eventfd` may be -1. */
  int file, eventfd;
  /* The program's buffers, and ours. The data of a write is copied at once, so that it can outlast its process. */
  struct buffers buffers;
  char *data;
};

static struct aio_request *request_of(struct thread *worker) { return (struct aio_request *)worker; }

static enum operation operation_of(const struct iocb *iocb) {
  switch (iocb->aio_lio_opcode) {
  case IOCB_CMD_PREAD:
  case IOCB_CMD_PREADV: return READ;
  case IOCB_CMD_PWRITE:
  case IOCB_CMD_PWRITEV: return WRITE;
  case IOCB_CMD_FSYNC:
  case IOCB_CMD_FDSYNC: return SYNC;
  default: return UNSUPPORTED;
  }
}

/* Returns 0, or the error of io_submit. */
static long validate_iocb(const struct thread *thread, const struct iocb *iocb) {
  struct fd_copy file = get_fd_copy(thread->process, iocb->aio_fildes);
  enum operation operation = operation_of(iocb);
  if (iocb->aio_reserved2 != 0 || (int64_t)iocb->aio_nbytes < 0) return -EINVAL;
  if (file.descriptor < 0) return -EBADF;
  if (iocb->aio_flags & IOCB_FLAG_RESFD) {
    struct fd_copy eventfd = get_fd_copy(thread->process, iocb->aio_resfd);
    if (eventfd.descriptor < 0) return -EBADF;
    if (eventfd.type != ANON_INODE_TYPE || eventfd.proxy != NULL) return -EINVAL;
  }
  if (iocb->aio_lio_opcode == IOCB_CMD_POLL) return note_refusal(thread, EINVAL, "with IOCB_CMD_POLL");
  if (operation == UNSUPPORTED) return -EINVAL;
  if (operation == SYNC) {
    bool has_arguments = iocb->aio_buf || iocb->aio_offset || iocb->aio_nbytes || iocb->aio_rw_flags;
    return has_arguments || (file.type != S_IFREG && file.type != S_IFDIR) ? -EINVAL : 0;
  }
  if ((fcntl(file.descriptor, F_GETFL) & O_ACCMODE) == (operation == READ ? O_WRONLY : O_RDONLY)) return -EBADF;
  if (file.type != S_IFREG) return note_refusal(thread, EINVAL, "on anything but a file");
  if (iocb->aio_rw_flags & ~KNOWN_FLAGS) return note_refusal(thread, EOPNOTSUPP, "with a flag newer than RWF_APPEND");
  return iocb->aio_offset < 0 || iocb->aio_offset > INT64_MAX - TRANSFER_BYTES_MAX ? -EINVAL : 0;
}

/* Returns 0, or the error of io_submit. */
static long load_request_buffers(const struct thread *thread, const struct iocb *iocb, struct buffers *buffers) {
  bool is_vectored = iocb->aio_lio_opcode == IOCB_CMD_PREADV || iocb->aio_lio_opcode == IOCB_CMD_PWRITEV;
  // A request describes its buffers as these calls do.
  struct thread caller = *thread;
  caller.call = (struct call){is_vectored ? SYS_readv : SYS_read, {iocb->aio_fildes, iocb->aio_buf, iocb->aio_nbytes}};
  long error = load_buffers(&caller, 0, buffers);
  buffers->length = MIN(buffers->length, TRANSFER_BYTES_MAX);
  return error;
}

static int duplicate_descriptor(const struct thread *thread, int descriptor) {
  int duplicate = fcntl(get_fd_copy(thread->process, descriptor).descriptor, F_DUPFD_CLOEXEC, 0);
  if (duplicate < 0) die("dup");
  return duplicate;
}

static struct held_write write_of(const struct aio_request *request) {
  return (struct held_write){request->file, request->iocb.aio_rw_flags, request->iocb.aio_offset, request->data,
                             request->buffers.length};
}

/* The real files may be in memory, which takes any direct transfer. A read beyond the end does not reach the drive. */
static bool is_misaligned(const struct aio_request *request) {
  struct stat status;
  off_t offset = request->iocb.aio_offset;
  if (request->operation == READ && fstat(request->file, &status) == 0 && offset >= status.st_size) return false;
  return request->buffers.length > 0 && (offset % SECTOR_BYTES != 0 || request->buffers.length % SECTOR_BYTES != 0);
}

static bool copy_write_data(pid_t tid, const struct aio_request *request) {
  const struct buffers *buffers = &request->buffers;
  struct iovec local = {request->data, buffers->length};
  return process_vm_readv(tid, &local, 1, buffers->parts, buffers->count, 0) == (ssize_t)buffers->length;
}

/* Parks the thread if the request must wait for the disk. A write whose buffers cannot be read keeps no data. */
static void begin_request(struct thread *thread, struct aio_request *request) {
  char path[PATH_MAX];
  if (request->operation == SYNC) {
    ino_t inode = get_fd_copy(thread->process, request->iocb.aio_fildes).inode;
    if (find_path_by_fd(request->file, path)) begin_sync(thread, DISK_SYNCING, path, inode);
    return;
  }
  if (request->is_misaligned) return;
  request->data = allocate_aligned(request->buffers.length);
  if (request->operation == READ) return;
  if (copy_write_data(thread->tid, request)) begin_held_write(thread, write_of(request));
  else {
    free(request->data);
    request->data = NULL;
  }
}

/* Moves the wait that `begin_request` has begun from the thread to the request's worker. */
static void start_worker(struct thread *thread, struct aio_request *request) {
  struct thread *worker = &request->worker;
  *worker = *thread;
  worker->is_aio_worker = worker->is_retrying = true;
  // The submitter may end first.
  worker->tid = thread->process->pid;
  // The id keys the draw, which must differ between the requests of one instant.
  worker->id = mix64(thread->id) + request->context->used;
  if (worker->state != ON_DISK) worker->deadline = now();
  if (request->is_asynchronous) worker->deadline += draw_disk_latency(worker, 1);
  worker->state = ON_DISK;
  worker->disk_work = request->operation == READ ? DISK_IDLE : request->operation == SYNC ? DISK_SYNCING : DISK_WRITING;
  struct thread **link = &program->aio_workers;
  while (*link != NULL && (*link)->deadline <= worker->deadline) link = &(*link)->next;
  worker->next = *link;
  *link = worker;
  thread->state = RUNNABLE;
}

/* Returns 0 or an error. If the submitter must wait for the request, it sets `blocks_until`. */
long submit_request(struct thread *thread, struct aio_context *context, uint64_t iocb_address, int64_t *blocks_until) {
  struct aio_request draft = {.context = context, .iocb_address = iocb_address};
  struct iocb *iocb = &draft.iocb;
  if (!read_memory(thread, iocb_address, iocb, sizeof *iocb)) return -EFAULT;
  if (context->used == context->capacity) return -EAGAIN;
  long error = validate_iocb(thread, iocb);
  if (error == 0) error = load_request_buffers(thread, iocb, &draft.buffers);
  if (error != 0) return error;
  draft.operation = operation_of(iocb);
  draft.file = duplicate_descriptor(thread, iocb->aio_fildes);
  draft.eventfd = iocb->aio_flags & IOCB_FLAG_RESFD ? duplicate_descriptor(thread, iocb->aio_resfd) : -1;
  // Appends must keep their order.
  int flags = apply_write_flags(fcntl(draft.file, F_GETFL), iocb->aio_rw_flags);
  draft.is_asynchronous = draft.operation == SYNC || (flags & (O_DIRECT | O_APPEND)) == O_DIRECT;
  draft.is_misaligned = draft.is_asynchronous && is_misaligned(&draft);

  struct aio_request *request = memcpy(xrealloc(NULL, sizeof draft), &draft, sizeof draft);
  context->used++;
  reset_disk_wait(thread);
  begin_request(thread, request);
  start_worker(thread, request);
  reset_disk_wait(thread);
  if (!request->is_asynchronous) *blocks_until = request->worker.deadline;
  return 0;
}

static long finish_read(const struct aio_request *request) {
  const struct buffers *buffers = &request->buffers;
  ssize_t length = pread(request->file, request->data, buffers->length, request->iocb.aio_offset);
  struct iovec local = {request->data, length};
  if (length > 0) length = process_vm_writev(request->worker.tid, &local, 1, buffers->parts, buffers->count, 0);
  return length < 0 ? -errno : length;
}

/* Answers the worker, unless the node halts at a crash point. */
static void finish_request(struct aio_request *request) {
  struct thread *worker = &request->worker;
  char path[PATH_MAX];
  if (request->is_misaligned) answer_call(worker, -EINVAL);
  else if (request->operation == READ) answer_call(worker, finish_read(request));
  else if (request->operation == WRITE && request->data == NULL) answer_call(worker, -EFAULT);
  else if (request->operation == WRITE) finish_held_write(worker, write_of(request));
  else if (!find_path_by_fd(request->file, path)) answer_call(worker, 0);
  else {
    report_if_deleted(request->file, path);
    end_sync(worker, path, request->iocb.aio_lio_opcode == IOCB_CMD_FDSYNC);
  }
}

static void post_event(const struct aio_request *request) {
  struct io_event event = {request->iocb.aio_data, request->iocb_address, request->worker.result, 0};
  struct bytes *events = &request->context->events;
  reserve_bytes(events, sizeof event);
  memcpy(events->data + events->length, &event, sizeof event);
  events->length += sizeof event;
  wake_event_waiters(request->worker.process);
  if (request->eventfd < 0) return;
  // A write to a full counter would block the tracer.
  if (is_ready(&(struct pollfd){request->eventfd, POLLOUT, 0}, 1)) eventfd_write(request->eventfd, 1);
  wake_ready_threads();
}

static void remove_request(struct thread **link) {
  struct aio_request *request = request_of(*link);
  *link = request->worker.next;
  close(request->file);
  if (request->eventfd >= 0) close(request->eventfd);
  free(request->data);
  free(request);
}

/* Completes the requests that are due, and returns when the next one is. */
int64_t complete_aio_requests(void) {
  for (struct thread *worker; (worker = program->aio_workers) != NULL && !is_halted_at_crash_point();) {
    if (worker->deadline > now()) return worker->deadline;
    struct aio_request *request = request_of(worker);
    // A drive reads the program's memory as late as this, so a buffer that is reused too early changes the write.
    if (request->is_asynchronous && request->operation == WRITE && request->data != NULL)
      copy_write_data(worker->tid, request);
    finish_request(request);
    if (worker->state != DEAD) break;
    post_event(request);
    remove_request(&program->aio_workers);
  }
  return NEVER;
}

/* Completes the requests in flight now, as a kill would. A write with O_DSYNC needs two passes. */
void hurry_aio_requests(void) {
  for (int pass = 0; pass < 2; pass++) {
    EACH(worker, program->aio_workers) if (worker->deadline != NEVER) worker->deadline = now();
    complete_aio_requests();
  }
}

/* Returns NEVER if the context has no request in flight. */
int64_t find_last_completion(const struct aio_context *context) {
  int64_t last = NEVER;
  EACH(worker, program->aio_workers) if (request_of(worker)->context == context) last = worker->deadline;
  return last;
}

/* Linux finishes what a process has submitted even if it is killed. */
void drain_aio_requests(const struct process *process) {
  for (struct thread **link = &program->aio_workers; *link != NULL;) {
    struct aio_request *request = request_of(*link);
    if (request->worker.process != process) link = &request->worker.next;
    else {
      if (request->is_asynchronous && request->operation != READ) finish_request(request);
      remove_request(link);
    }
  }
}

/* A power cut loses the requests in flight. */
void discard_aio_requests(void) {
  while (program->aio_workers != NULL) remove_request(&program->aio_workers);
}
