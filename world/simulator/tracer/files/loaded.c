/*
 * Logs the files that programs read or execute, so that Ordeal can fingerprint a trial's software. The log is written
 * only if the simulator (programs/loaded-files.ts) has created it in the tracer's working directory.
 */

#include "../tracer.h"

#include <limits.h>

/* Logs `path`, relative to the target of /proc/TID/`link` if that is given, such as "cwd" or "fd/3". */
static void log_file(const struct thread *thread, char kind, const char *link, const char *path) {
  int list = open(LOADED_FILES_LOG, O_WRONLY | O_APPEND | O_CLOEXEC);
  if (list < 0) return;
  char link_path[64], base[PATH_MAX] = "";
  if (link != NULL) snprintf(link_path, sizeof link_path, "/proc/%d/%s", thread->tid, link);
  if (link == NULL || readlink(link_path, base, sizeof base - 1) > 0)
    dprintf(list, "%c%s%s%s%c", kind, base, *base && *path ? "/" : "", path, 0);
  close(list);
}

void note_opened(const struct thread *thread, const char *path) {
  bool is_at = call_number(thread) == SYS_openat;
  if (!is_at && call_number(thread) != SYS_open) return;
  int directory = is_at ? (int)argument(thread, 0) : AT_FDCWD, flags = argument(thread, 1 + is_at);
  if ((flags & O_ACCMODE) != O_RDONLY || (flags & O_DIRECTORY)) return;
  if (is_server()) record_if_library(path);
  char link[32] = "cwd";
  if (directory != AT_FDCWD) snprintf(link, sizeof link, "fd/%d", directory);
  log_file(thread, OPENED_MARK[0], path[0] == '/' ? NULL : link, path);
}

void note_executed(const struct thread *thread) { log_file(thread, EXECUTED_MARK[0], "exe", ""); }
