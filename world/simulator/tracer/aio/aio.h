/*
 * Linux's native AIO, for servers. The kernel never sees a request: each completes in virtual time, and passes through
 * disk/ like any other write or sync.
 */

#include "../tracer.h"

#include <linux/aio_abi.h>

struct aio_context {
  struct aio_context *next;
  /* The address of its ring, which is the program's handle for it. */
  uint64_t id;
  /* How many requests may be in flight or completed, and how many are. */
  size_t capacity, used;
  /* A `struct io_event` for each completion that the program has yet to fetch. */
  struct bytes events;
};

/* requests.c */
long submit_request(struct thread *, struct aio_context *, uint64_t iocb_address, int64_t *blocks_until);
int64_t find_last_completion(const struct aio_context *);

/* calls.c */
void wake_event_waiters(const struct process *);
