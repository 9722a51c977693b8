/*
 * Keeps a digest of the system calls at which a program has stopped. It shows that two runs diverge long before their
 * output does. If ORDEAL_STOPS names a folder, each tracer also logs the stops to a file there, for use with diff.
 */

#include "../tracer.h"

#include <inttypes.h>

static FILE *stop_log;

void open_stop_log(void) {
  const char *folder = getenv("ORDEAL_STOPS");
  if (folder == NULL) return;
  char path[PATH_MAX];
  snprintf(path, sizeof path, "%s/stops-%d.txt", folder, getpid());
  if ((stop_log = fopen(path, "we")) == NULL) die(path);
}

/* Addresses stay out of the digest, because some sandboxes keep them random. */
void record_stop(const struct thread *thread) {
  program->stops++;
  program->digest = mix64(mix64(program->digest + now()) + ((uint64_t)thread->id << 32) + call_number(thread));
  if (stop_log == NULL) return;
  fprintf(stop_log, "%" PRId64 " ns, thread %d, call %ld (%" PRIx64 ", %" PRIx64 ", %" PRIx64 ")\n", now(), thread->id,
          call_number(thread), argument(thread, 0), argument(thread, 1), argument(thread, 2));
}
