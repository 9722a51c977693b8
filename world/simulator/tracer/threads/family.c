/* The threads and processes of a program, from their creation to their end. */

#include "../supervisor.h"

#include <sched.h>

#define THREADS_MAX 2000
#define PROCESSES_MAX 200
#define SILENT_FORKS_MAX 1000
/* A server may have a process or a thread for each connection. Its forks also count anew whenever it rests. */
#define SERVER_FACTOR 5
/* Time must pass for a server's script that runs a command again and again until something is ready. */
#define SERVER_FORK_NS (200 * US)

static struct thread *add_thread(pid_t tid, struct process *process) {
  struct thread *thread = resized(NULL, sizeof *thread);
  *thread = (struct thread){.next = program->threads, .process = process, .tid = tid, .id = new_id(tid)};
  return program->threads = thread;
}

/* Returns its first thread. */
struct thread *add_process(pid_t pid, struct process *parent) {
  struct process *process = resized(NULL, sizeof *process);
  struct thread *thread = add_thread(pid, process);
  *process = (struct process){.next = program->processes, .parent = parent, .pid = pid, .id = thread->id};
  process->program = program;
  program->processes = process;
  if (parent != NULL) process->limits = parent->limits;
  process->pidfd = syscall(SYS_pidfd_open, pid, 0);
  if (process->pidfd < 0) fail("pidfd_open");
  return thread;
}

/* A real id counts too, because a program finds those when it lists /proc/self/task. */
struct thread *thread_with_id(int id) {
  EACH(thread, program->threads) if ((thread->id == id || thread->tid == id) && thread->state != DEAD) return thread;
  return NULL;
}

struct process *process_with_id(int id) {
  EACH(process, program->processes) if (process->id == id && !process->was_awaited) return process;
  return NULL;
}

/* Null unless it is one of the program's. */
static struct process *parent_of(pid_t pid) {
  return process_with_id(shown_id(number_in_proc(pid, "status", "\nPPid:")));
}

static void check_limits(void) {
  int threads = 0, processes = 0;
  EACH(thread, program->threads) threads++;
  EACH(process, program->processes) processes += !process->has_ended;
  int factor = is_server() ? SERVER_FACTOR : 1;
  bool has_too_many = threads > factor * THREADS_MAX || processes > factor * PROCESSES_MAX;
  if (has_too_many || program->forks_since_output > factor * SILENT_FORKS_MAX) give_up(FORKS, 0);
}

void on_new_child(struct thread *parent) {
  unsigned long tid;
  ptrace(PTRACE_GETEVENTMSG, parent->tid, NULL, &tid);
  load_call(parent);
  await_first_stop(tid);
  long number = call_number(parent);
  uint64_t flags = number == SYS_clone ? argument(parent, 0) : number == SYS_vfork ? CLONE_VFORK : 0;
  struct thread *child = flags & CLONE_THREAD ? add_thread(tid, parent->process) : add_process(tid, parent_of(tid));
  child->scheduling = parent->scheduling;
  if (!(flags & CLONE_THREAD)) child->process->creator = parent->id;
  if (flags & CLONE_PARENT_SETTID) write_memory(parent, argument(parent, 2), &child->id, sizeof child->id);
  if (flags & CLONE_CHILD_SETTID) write_memory(child, argument(parent, CLONE_CHILD_ID), &child->id, sizeof child->id);
  if (flags & CLONE_CHILD_CLEARTID) child->id_address = argument(parent, CLONE_CHILD_ID);
  parent->new_child = child->id;
  if (flags & CLONE_VFORK) park(parent, ON_VFORK, NEVER);
  if (!(flags & CLONE_THREAD)) program->forks_since_output++;
  if (!(flags & CLONE_THREAD) && is_server()) spend(SERVER_FORK_NS);
  check_limits();
  yield_turn();
}

void tell_new_child(struct thread *parent) {
  finish_call(parent);
  answer(parent, parent->new_child);
  parent->new_child = 0;
}

/* After vfork, the parent waits until its child executes a program or ends. */
void release_parent(struct thread *child) {
  EACH(thread, program->threads)
    if (thread->state == ON_VFORK && thread->new_child == child->id) thread->state = RUNNABLE;
}

int living_threads(const struct process *process) {
  int count = 0;
  EACH(thread, program->threads) count += thread->process == process && thread->state != DEAD;
  return count;
}

void on_thread_exit(struct thread *thread) {
  abandon_futexes(thread);
  // The kernel does this too, but its wake-up does not reach the threads that we have parked.
  write_memory(thread, thread->id_address, &(int){0}, sizeof(int));
  wake_futex((struct futex){thread->process->pid, thread->id_address, false}, 1, ALL_BITS);
  thread->exits_alone = true;
  // The end of a first thread is not reported before that of its siblings.
  if (thread->tid == thread->process->pid && living_threads(thread->process) > 1) park(thread, ON_SIBLINGS, NEVER);
  else {
    run_until_stop(thread, PTRACE_CONT);
    yield_turn();
  }
}

void on_process_exit(struct thread *thread) { abandon_all_futexes(thread->process); }

static void end_process(struct process *process, int status) {
  process->has_ended = true;
  close(process->pidfd);
  forget_descriptors(process);
  delete_timers(process);
  // A parent that ignores SIGCHLD is left nothing to wait for.
  process->was_awaited = kill(process->pid, 0) != 0;
  EACH(child, program->processes) if (child->parent == process) child->parent = parent_of(child->pid);
  if (process->parent != NULL) {
    process->parent->preferred_thread = process->creator;
    note_signal(process->parent);
  }
  EACH(thread, program->threads) {
    if (thread->process == process) thread->state = DEAD;
    if (thread->state == ON_CHILD) retry(thread);
  }
  undo_semaphores(process);
  if (process == program->root) give_up(program->has_executed ? EXITED : NOT_STARTED, status);
}

void note_death(pid_t tid, int status) {
  EACH(thread, program->threads) {
    if (thread->tid != tid || thread->state == DEAD) continue;
    thread->state = DEAD;
    release_parent(thread);
    if (tid == thread->process->pid) end_process(thread->process, status);
    else if (thread->exits_alone && living_threads(thread->process) == 1)
      EACH(first, program->threads)
        if (first->process == thread->process && first->state == ON_SIBLINGS) retry(first);
  }
}

/* Returns when the process is gone. */
void kill_process(struct process *process) {
  abandon_all_futexes(process);
  if (!process->has_ended) kill(process->pid, SIGKILL);
  while (!process->has_ended) {
    int status;
    pid_t tid = waitpid(-1, &status, __WALL);
    if (tid > 0 && !WIFSTOPPED(status)) note_death(tid, status);
    // Somebody else killed it, and we took its status while another program ran.
    else if (tid < 0 && (errno != EINTR || kill(process->pid, 0) != 0)) end_process(process, SIGKILL);
  }
}

/* Frees what has ended. Until then, a handler may go on using a thread that it has killed. */
void sweep_dead(void) {
  for (struct thread **link = &program->threads, *thread; (thread = *link) != NULL;) {
    if (thread->state != DEAD) link = &thread->next;
    else {
      *link = thread->next;
      free(thread->awaited);
      free(thread);
    }
  }
  for (struct process **link = &program->processes, *process; (process = *link) != NULL;) {
    bool may_be_awaited = process->parent != NULL && !process->was_awaited;
    if (!process->has_ended || process == program->root || may_be_awaited) link = &process->next;
    else {
      *link = process->next;
      free(process);
    }
  }
}
