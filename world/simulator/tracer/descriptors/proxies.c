/*
 * When a program creates a timerfd or a signalfd, it gets an eventfd as a proxy, which the tracer makes readable. A
 * real timerfd would follow real time, and a real signalfd polls as ready only in the process that has the signal.
 * Since the proxy is a real descriptor, dup, fork and epoll need no emulation.
 */

#include "../tracer.h"

#include <dirent.h>
#include <sys/eventfd.h>

/* Returns -1 for any other kind of file. */
static int read_eventfd_id(const struct process *process, int descriptor) {
  char name[32];
  snprintf(name, sizeof name, "fdinfo/%d", descriptor);
  return read_proc_number(process->pid, name, "\neventfd-id:");
}

struct proxy_fd *find_proxy(const struct process *process, int descriptor) {
  int id = program->proxies == NULL ? -1 : read_eventfd_id(process, descriptor);
  EACH(proxy, program->proxies) if (proxy->eventfd_id == id) return proxy;
  return NULL;
}

/* Answers the call with the new descriptor. On failure it answers with the error and returns null. */
struct proxy_fd *create_proxy(struct thread *thread, int flags) {
  long descriptor = flags & EFD_SEMAPHORE ? -EINVAL : run_substitute(thread, (struct call){SYS_eventfd2, {0, flags}});
  answer_call(thread, descriptor);
  if (descriptor < 0) return NULL;
  struct proxy_fd *proxy = xrealloc(NULL, sizeof *proxy);
  *proxy = (struct proxy_fd){.next = program->proxies,
                             .descriptor = syscall(SYS_pidfd_getfd, thread->process->pidfd, descriptor, 0),
                             .eventfd_id = read_eventfd_id(thread->process, descriptor)};
  if (proxy->descriptor < 0 || proxy->eventfd_id < 0) die("eventfd");
  return program->proxies = proxy;
}

void increment_proxy(const struct proxy_fd *proxy, uint64_t count) {
  eventfd_write(proxy->descriptor, count);
  wake_ready_threads();
}

void reset_proxy(const struct proxy_fd *proxy) {
  if (is_ready(&(struct pollfd){proxy->descriptor, POLLIN, 0}, 1))
    eventfd_read(proxy->descriptor, &(eventfd_t){0});
}

static bool has_open_proxy(struct process *process, const struct proxy_fd *proxy) {
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/fd", process->pid);
  DIR *folder = process->has_ended ? NULL : opendir(path);
  if (folder == NULL) return false;
  struct dirent *entry;
  while ((entry = readdir(folder)) != NULL && get_fd_copy(process, atoi(entry->d_name)).proxy != proxy) continue;
  bool is_found = entry != NULL;
  closedir(folder);
  return is_found;
}

/* This is much quicker than listing descriptors, and a server may have a proxy in each of its many processes. */
static bool has_fd_copy(const struct proxy_fd *proxy) {
  EACH(process, program->processes)
    for (const struct fd_copy *copy = process->fd_copies; copy < process->fd_copies + process->fd_copy_count; copy++)
      if (copy->kind != NOT_COPIED && copy->proxy == proxy) return true;
  return false;
}

/* Frees the proxies whose last descriptor the program has closed. */
void free_closed_proxies(void) {
  for (struct proxy_fd **link = &program->proxies, *proxy; (proxy = *link) != NULL;) {
    bool is_held = has_fd_copy(proxy);
    EACH(process, program->processes) is_held = is_held || has_open_proxy(process, proxy);
    if (is_held) link = &proxy->next;
    else {
      *link = proxy->next;
      if (proxy->timer != NULL) delete_timer(proxy->timer);
      close(proxy->descriptor);
      free(proxy);
    }
  }
}
