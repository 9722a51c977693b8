/*
 * For a timerfd or a signalfd the program gets an eventfd, which we make readable. A real timerfd follows real time,
 * and a real signalfd is ready only in the eyes of the process that has the signal. dup, fork and epoll stay native.
 */

#include "../supervisor.h"

#include <dirent.h>
#include <sys/eventfd.h>

/* Returns -1 for any other kind of file. */
static int eventfd_id(const struct process *process, int descriptor) {
  char name[32];
  snprintf(name, sizeof name, "fdinfo/%d", descriptor);
  return number_in_proc(process->pid, name, "\neventfd-id:");
}

struct stand_in *stand_in_at(const struct process *process, int descriptor) {
  int id = program->stand_ins == NULL ? -1 : eventfd_id(process, descriptor);
  EACH(stand_in, program->stand_ins) if (stand_in->eventfd_id == id) return stand_in;
  return NULL;
}

/* Answers the call with the new descriptor, or with an error. Then it returns null. */
struct stand_in *create_stand_in(struct thread *thread, int flags) {
  long descriptor = flags & EFD_SEMAPHORE ? -EINVAL : run_instead(thread, (struct call){SYS_eventfd2, {0, flags}});
  answer(thread, descriptor);
  if (descriptor < 0) return NULL;
  struct stand_in *stand_in = resized(NULL, sizeof *stand_in);
  *stand_in = (struct stand_in){.next = program->stand_ins,
                                .descriptor = syscall(SYS_pidfd_getfd, thread->process->pidfd, descriptor, 0),
                                .eventfd_id = eventfd_id(thread->process, descriptor)};
  if (stand_in->descriptor < 0 || stand_in->eventfd_id < 0) fail("eventfd");
  return program->stand_ins = stand_in;
}

void add_count(const struct stand_in *stand_in, uint64_t count) {
  eventfd_write(stand_in->descriptor, count);
  wake_ready_threads();
}

void clear_count(const struct stand_in *stand_in) {
  if (is_ready(&(struct pollfd){stand_in->descriptor, POLLIN, 0}, 1))
    eventfd_read(stand_in->descriptor, &(eventfd_t){0});
}

static bool holds(struct process *process, const struct stand_in *stand_in) {
  char path[32];
  snprintf(path, sizeof path, "/proc/%d/fd", process->pid);
  DIR *folder = process->has_ended ? NULL : opendir(path);
  if (folder == NULL) return false;
  struct dirent *entry;
  while ((entry = readdir(folder)) != NULL && copy_of(process, atoi(entry->d_name)).stand_in != stand_in) continue;
  bool is_found = entry != NULL;
  closedir(folder);
  return is_found;
}

/* This is much quicker than listing descriptors, and a server may have a stand-in in each of its many processes. */
static bool is_copied(const struct stand_in *stand_in) {
  EACH(process, program->processes)
    for (const struct copy *copy = process->copies; copy < process->copies + process->copies_count; copy++)
      if (copy->kind != NOT_COPIED && copy->stand_in == stand_in) return true;
  return false;
}

/* Frees those whose last descriptor the program has closed. */
void sweep_stand_ins(void) {
  for (struct stand_in **link = &program->stand_ins, *stand_in; (stand_in = *link) != NULL;) {
    bool is_held = is_copied(stand_in);
    EACH(process, program->processes) is_held = is_held || holds(process, stand_in);
    if (is_held) link = &stand_in->next;
    else {
      *link = stand_in->next;
      if (stand_in->timer != NULL) delete_timer(stand_in->timer);
      close(stand_in->descriptor);
      free(stand_in);
    }
  }
}
