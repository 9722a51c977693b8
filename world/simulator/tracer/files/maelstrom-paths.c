/*
 * Handles the system calls with paths for Maelstrom nodes, which see the host's file system, unlike servers. It only
 * redirects the files that describe CPUs, and translates virtual process ids in paths under /proc. The contents of
 * those files are not translated.
 */

#include "../tracer.h"
#include "files.h"

static int path_argument(const struct thread *thread) {
  switch (call_number(thread)) {
  case SYS_openat:
  case SYS_newfstatat:
  case SYS_statx:
  case SYS_faccessat:
  case SYS_faccessat2:
  case SYS_unlinkat:
  case SYS_readlinkat: return 1;
  default: return 0;
  }
}

static bool read_path_argument(const struct thread *thread, char path[PATH_MAX]) {
  return read_path(thread, argument(thread, path_argument(thread)), path) == 0;
}

static void run_with_path(struct thread *thread, const char *path) {
  char copy[strlen(path) + 1];
  answer_call(thread, run_with_data(thread, thread->call, path_argument(thread), strcpy(copy, path), sizeof copy));
}

/* Changes each part that is one of the program's ids, and returns whether there was one. A real id is never longer. */
static bool translate_ids(char *path) {
  bool has_id = false;
  for (char *part = path; *part != 0; part += strcspn(part, "/"), part += strspn(part, "/")) {
    char *end, digits[16];
    long id = strtol(part, &end, 10);
    if (id < OUTSIDER_ID || id >= NO_SUCH_ID || (*end != '/' && *end != 0)) continue;
    pid_t real_pid = id == OUTSIDER_ID ? getpid() : to_real_id(id);
    if (real_pid == NO_SUCH_ID) continue;
    size_t length = snprintf(digits, sizeof digits, "%d", real_pid);
    memmove(mempcpy(part, digits, length), end, strlen(end) + 1);
    has_id = true;
  }
  return has_id;
}

static bool is_in_proc(const struct thread *thread, const char *path) {
  if (path[0] == '/') return strncmp(path, "/proc/", 6) == 0;
  char link[64], start[7] = {0};
  int directory = path_argument(thread) == 0 ? AT_FDCWD : (int)argument(thread, 0);
  if (directory == AT_FDCWD) snprintf(link, sizeof link, "/proc/%d/cwd", thread->tid);
  else snprintf(link, sizeof link, "/proc/%d/fd/%d", thread->tid, directory);
  return readlink(link, start, 6) > 0 && (strcmp(start, "/proc") == 0 || strcmp(start, "/proc/") == 0);
}

/* Returns false unless the call reads one of the two links that tell a thread its ids. */
static bool answer_self_link(struct thread *thread, const char *path) {
  char target[32];
  int capacity = argument(thread, path_argument(thread) + 2);
  if ((call_number(thread) != SYS_readlink && call_number(thread) != SYS_readlinkat) || capacity <= 0) return false;
  if (!read_self_link(thread, path, target)) return false;
  int length = MIN((int)strlen(target), capacity);
  answer_call(thread,
              write_memory(thread, argument(thread, path_argument(thread) + 1), target, length) ? length : -EFAULT);
  return true;
}

/* Trials that run side by side would take each other's locks on Deno's caches. Without them, it uses memory. */
static bool is_shared_cache(const char *path) {
  static const char *const NAMES[] = {"/dep_analysis_cache_v", "/node_analysis_cache_v", "/v8_code_cache_v"};
  for (size_t i = 0; i < COUNT_OF(NAMES); i++)
    if (strstr(path, NAMES[i]) != NULL) return true;
  return false;
}

void on_path(struct thread *thread) {
  char path[PATH_MAX];
  if (!read_path_argument(thread, path) || answer_self_link(thread, path)) return;
  if (is_shared_cache(path)) return answer_call(thread, -EACCES);
  note_opened(thread, path);
  const char *replacement = find_machine_file(path);
  if (replacement != NULL) run_with_path(thread, replacement);
  else if (translate_ids(path) && is_in_proc(thread, path)) run_with_path(thread, path);
}

/* The call ends in another program, so we could not put the caller's memory back after changing the path. */
void on_execve(struct thread *thread) {
  char path[PATH_MAX];
  if (read_path_argument(thread, path) && translate_ids(path) && is_in_proc(thread, path)) abort_unhandled_call(thread);
  // If the turn ends here, the scheduler must not finish the call, or `on_exec` would miss it.
  thread->call.number = NO_CALL;
}
