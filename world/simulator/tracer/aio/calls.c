/* Emulates io_setup, io_submit, io_getevents, io_cancel and io_destroy, and keeps each process's AIO contexts. */

#include "aio.h"

#include <sys/mman.h>

/* The default of /proc/sys/fs/aio-max-nr. */
#define EVENTS_MAX 65536
/* Linux doubles the requested capacity, and fills at least a page with events. */
#define CAPACITY_MIN 126
#define RING_BYTES 4096

/*
 * The ring stays empty. libaio and others look there for a magic number before they read events from it, and without
 * one they call io_getevents.
 */
static void on_io_setup(struct thread *thread) {
  unsigned count = argument(thread, 0);
  aio_context_t id;
  if (!read_memory(thread, argument(thread, 1), &id, sizeof id)) return answer_call(thread, -EFAULT);
  if (id != 0 || count == 0) return answer_call(thread, -EINVAL);
  if (count > EVENTS_MAX) return answer_call(thread, -EAGAIN);
  struct call map_ring = {SYS_mmap, {0, RING_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0}};
  long ring = run_substitute(thread, map_ring);
  if (ring < 0) return answer_call(thread, ring);
  struct aio_context context = {
      .next = thread->process->aio_contexts, .id = ring, .capacity = MAX(2 * count, CAPACITY_MIN)};
  thread->process->aio_contexts = memcpy(xrealloc(NULL, sizeof context), &context, sizeof context);
  answer_with_data(thread, 1, &context.id, sizeof context.id);
}

static void wait_for_completion(struct thread *thread, int64_t completion) {
  // The call may have waited before, and must not keep that deadline.
  thread->is_retrying = false;
  wait_for_disk(thread, DISK_IDLE, completion - now());
}

/* `transferred` counts the requests that the call has submitted. */
static void on_io_submit(struct thread *thread, struct aio_context *context) {
  int64_t count = argument(thread, 1);
  long error = count < 0 ? -EINVAL : 0;
  while (error == 0 && thread->transferred < count) {
    uint64_t iocb_address, entry = argument(thread, 2) + thread->transferred * sizeof iocb_address;
    int64_t blocks_until = NEVER;
    read_memory(thread, entry, &iocb_address, sizeof iocb_address);
    error = submit_request(thread, context, iocb_address, &blocks_until);
    if (error == 0) thread->transferred++;
    if (blocks_until != NEVER) return wait_for_completion(thread, blocks_until);
  }
  answer_call(thread, thread->transferred > 0 ? thread->transferred : error);
}

static void on_io_getevents(struct thread *thread, struct aio_context *context) {
  struct bytes *events = &context->events;
  int64_t least = argument(thread, 1), most = argument(thread, 2);
  int64_t timeout_ns = read_duration(thread, argument(thread, 4), NS);
  if (timeout_ns < 0) return answer_call(thread, timeout_ns);
  // io_pgetevents passes the address and the size of its signal mask as a pair.
  uint64_t mask[2] = {0};
  if (call_number(thread) == SYS_io_pgetevents) read_memory(thread, argument(thread, 5), mask, sizeof mask);
  if (least < 0 || least > most || !load_wait_mask(thread, mask[0], mask[1])) return answer_call(thread, -EINVAL);
  int64_t count = MIN(most, (int64_t)(events->length / sizeof(struct io_event)));
  // The wait is for no descriptor: `wake_event_waiters` ends it. A call that demands no event is a poll.
  struct pollfd nothing = {-1, 0, 0};
  if (count < MAX(least, 1) && park_until_ready(thread, &nothing, 1, least == 0 ? 0 : timeout_ns, -EINTR)) return;
  if (count == 0) return answer_call(thread, 0);
  size_t length = count * sizeof(struct io_event);
  if (!write_memory(thread, argument(thread, 3), events->data, length)) return answer_call(thread, -EFAULT);
  events->length -= length;
  memmove(events->data, events->data + length, events->length);
  context->used -= count;
  thread->empty_polls = 0;
  answer_call(thread, count);
}

void wake_event_waiters(const struct process *process) {
  EACH(thread, program->threads) {
    bool wants_events = call_number(thread) == SYS_io_getevents || call_number(thread) == SYS_io_pgetevents;
    if (thread->process == process && thread->state == ON_DESCRIPTORS && wants_events) retry_call(thread);
  }
}

/* Linux cannot cancel a request on a file either. */
static void on_io_cancel(struct thread *thread, struct aio_context *context) {
  (void)context;
  answer_call(thread, -EINVAL);
}

static void free_context(struct process *process, struct aio_context *context) {
  struct aio_context **link = &process->aio_contexts;
  while (*link != context) link = &(*link)->next;
  *link = context->next;
  free(context->events.data);
  free(context);
}

static void on_io_destroy(struct thread *thread, struct aio_context *context) {
  int64_t completion = find_last_completion(context);
  if (completion != NEVER) return wait_for_completion(thread, completion);
  free_context(thread->process, context);
  wake_event_waiters(thread->process);
  answer_call(thread, run_substitute(thread, (struct call){SYS_munmap, {argument(thread, 0), RING_BYTES}}));
}

/* For a process that has ended or called exec. */
void delete_aio_contexts(struct process *process) {
  drain_aio_requests(process);
  while (process->aio_contexts != NULL) free_context(process, process->aio_contexts);
}

static void run_with_context(struct thread *thread, void handle(struct thread *, struct aio_context *)) {
  EACH(context, thread->process->aio_contexts) if (context->id == argument(thread, 0)) return handle(thread, context);
  answer_call(thread, -EINVAL);
}

void on_aio_call(struct thread *thread) {
  switch (call_number(thread)) {
  case SYS_io_setup: return on_io_setup(thread);
  case SYS_io_submit: return run_with_context(thread, on_io_submit);
  case SYS_io_cancel: return run_with_context(thread, on_io_cancel);
  case SYS_io_destroy: return run_with_context(thread, on_io_destroy);
  default: return run_with_context(thread, on_io_getevents);
  }
}
