/*
 * A digest of a program's stops shows that two runs differ long before their output does. If ORDEAL_STOPS names a
 * folder, each supervisor also lists the stops in a file there, so that diff shows where.
 */

#include "../supervisor.h"

#include <inttypes.h>

static FILE *list;

void open_list_of_stops(void) {
  const char *folder = getenv("ORDEAL_STOPS");
  if (folder == NULL) return;
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/stops-%d.txt", folder, getpid());
  if ((list = fopen(path, "we")) == NULL) fail(path);
}

/* Addresses stay out of the digest, because some sandboxes keep them random. */
void note_stop(const struct thread *thread) {
  program->stops++;
  program->digest = mixed(mixed(program->digest + now()) + ((uint64_t)thread->id << 32) + call_number(thread));
  if (list == NULL) return;
  fprintf(list, "%" PRId64 " ns, thread %d, call %ld (%" PRIx64 ", %" PRIx64 ", %" PRIx64 ")\n", now(), thread->id,
          call_number(thread), argument(thread, 0), argument(thread, 1), argument(thread, 2));
}
