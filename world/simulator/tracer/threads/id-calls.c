/*
 * Answers getpid and gettid within the process, because some stores ask for their ids more often than for anything
 * else. glibc's getpid, gettid and syscall are patched to jump into our vDSO, which reads the clock's page. Only one
 * thread runs at a time, so that page holds just its ids, and nothing is cached that a fork could outdate. Go, musl and
 * static programs still stop.
 *
 * The schedule must be the same as if each call had stopped. So these calls count among a thread's free calls, and they
 * do stop whenever the tracer would do more than answer.
 */

#include "../tracer.h"

struct wrapper {
  const char *name, *name_in_vdso;
};

static struct wrapper find_wrapper(long number) {
  if (number == SYS_getpid) return (struct wrapper){"getpid", "__vdso_getpid"};
  if (number == SYS_gettid) return (struct wrapper){"gettid", "__vdso_gettid"};
  return (struct wrapper){"syscall", "__vdso_syscall"};
}

/* `link` leads to a file. */
static bool is_glibc(const char *link) {
  char path[PATH_MAX] = "";
  const char *name = readlink(link, path, sizeof path - 1) > 0 ? basename(path) : "";
  return strcmp(name, "libc.so.6") == 0 || strncmp(name, "libc-2.", 7) == 0;
}

/* The patch for the function that makes this call. It is empty unless the file is glibc, with the expected code. */
struct patch build_id_patch(const struct thread *thread, const char *path, long number) {
  if (!is_glibc(path)) return (struct patch){0};
  struct wrapper wrapper = find_wrapper(number);
  uint64_t target = find_in_vdso(thread, wrapper.name_in_vdso);
  struct patch patch = {.offset = locate_function(path, wrapper.name).offset};
  int file = target == 0 || patch.offset == 0 ? -1 : open(path, O_RDONLY | O_CLOEXEC);
  if (file < 0) return patch;
  if (pread(file, patch.code, sizeof patch.code, patch.offset) == sizeof patch.code)
    patch.length = redirect_wrapper(patch.code, number, target);
  close(file);
  return patch;
}

/* Runs the program's own code to the next stop, with up to `free_calls` calls for ids that need none. */
int run_with_ids(struct thread *thread, int free_calls) {
  struct clock_page *page = program->clock;
  page->process_id = thread->process->id;
  page->thread_id = thread->id;
  page->free_id_calls = free_calls;
  int status = run_until_stop(thread, PTRACE_CONT);
  // Without a stop, the thread has ended or was parked, which resets its count.
  if (status != NO_STOP) thread->calls += free_calls - page->free_id_calls;
  page->free_id_calls = 0;
  return status;
}
