/*
 * Tracks the threads and processes (together: tasks) of a traced program through clone, fork, exit and kill, and stops
 * fork bombs. `tid` and `pid` are the kernel's ids; `id` is the virtual one that the program sees (ids.c).
 */

#include "../tracer.h"

#include <sched.h>

#define THREADS_MAX 2000
#define PROCESSES_MAX 200
#define FORKS_WITHOUT_OUTPUT_MAX 1000
/* A server may have a task for each connection, so its limits are higher. Its forks count anew whenever it is idle. */
#define SERVER_FACTOR 5
/* Time must pass for a server's script that runs a command again and again until something is ready. */
#define SERVER_FORK_NS (200 * US)

static struct thread *add_thread(pid_t tid, struct process *process) {
  struct thread *thread = xrealloc(NULL, sizeof *thread);
  *thread = (struct thread){.next = program->threads, .process = process, .tid = tid, .id = allocate_virtual_id(tid)};
  return program->threads = thread;
}

/* Returns its first thread. */
struct thread *add_process(pid_t pid, struct process *parent) {
  struct process *process = xrealloc(NULL, sizeof *process);
  struct thread *thread = add_thread(pid, process);
  *process = (struct process){.next = program->processes, .parent = parent, .pid = pid, .id = thread->id};
  process->program = program;
  process->uptime_at_start_ns = uptime_ns();
  program->processes = process;
  if (parent != NULL) process->limits = parent->limits;
  process->pidfd = syscall(SYS_pidfd_open, pid, 0);
  if (process->pidfd < 0) die("pidfd_open");
  return thread;
}

/* A real id counts too, because a program finds those when it lists /proc/self/task. */
struct thread *find_thread(int id) {
  EACH(thread, program->threads) if ((thread->id == id || thread->tid == id) && thread->state != DEAD) return thread;
  return NULL;
}

struct process *find_process(int id) {
  EACH(process, program->processes) if (process->id == id && !process->is_reaped) return process;
  return NULL;
}

/* Returns null if the parent is not a process of this program. */
static struct process *find_parent(pid_t pid) {
  return find_process(to_virtual_id(read_proc_number(pid, "status", "\nPPid:")));
}

static void check_limits(void) {
  int threads = 0, processes = 0;
  EACH(thread, program->threads) threads++;
  EACH(process, program->processes) processes += !process->has_ended;
  int factor = is_server() ? SERVER_FACTOR : 1;
  bool has_too_many = threads > factor * THREADS_MAX || processes > factor * PROCESSES_MAX;
  if (has_too_many || program->forks_since_output > factor * FORKS_WITHOUT_OUTPUT_MAX)
    end_program_with(OUTCOME_FORKS, 0);
}

/* Handles the ptrace event of a clone, fork or vfork. */
void on_new_child(struct thread *parent) {
  unsigned long tid;
  ptrace(PTRACE_GETEVENTMSG, parent->tid, NULL, &tid);
  load_call(parent);
  await_first_stop(tid);
  long number = call_number(parent);
  uint64_t flags = number == SYS_clone ? argument(parent, 0) : number == SYS_vfork ? CLONE_VFORK : 0;
  struct thread *child = flags & CLONE_THREAD ? add_thread(tid, parent->process) : add_process(tid, find_parent(tid));
  child->scheduling = parent->scheduling;
  child->process->segv_action = parent->process->segv_action;
  if (!(flags & CLONE_THREAD)) child->process->creator_id = parent->id;
  if (flags & CLONE_PARENT_SETTID) write_memory(parent, argument(parent, 2), &child->id, sizeof child->id);
  if (flags & CLONE_CHILD_SETTID) write_memory(child, argument(parent, CLONE_CHILD_ID), &child->id, sizeof child->id);
  if (flags & CLONE_CHILD_CLEARTID) child->clear_child_tid = argument(parent, CLONE_CHILD_ID);
  parent->new_child_id = child->id;
  if (flags & CLONE_VFORK) park_thread(parent, ON_VFORK, NEVER);
  if (!(flags & CLONE_THREAD)) program->forks_since_output++;
  if (!(flags & CLONE_THREAD) && is_server()) advance_time(SERVER_FORK_NS);
  check_limits();
  end_turn();
}

/* Finishes the parent's clone or fork, which returns the child's virtual id. */
void return_child_id(struct thread *parent) {
  run_to_syscall_stop(parent);
  answer_call(parent, parent->new_child_id);
  parent->new_child_id = 0;
}

/* After vfork, the parent waits until its child executes a program or ends. */
void release_vfork_parent(struct thread *child) {
  EACH(thread, program->threads)
    if (thread->state == ON_VFORK && thread->new_child_id == child->id) thread->state = RUNNABLE;
}

bool has_living_process(void) {
  EACH(process, program->processes) if (!process->has_ended) return true;
  return false;
}

int count_live_threads(const struct process *process) {
  int count = 0;
  EACH(thread, program->threads) count += thread->process == process && thread->state != DEAD;
  return count;
}

void on_thread_exit(struct thread *thread) {
  abandon_futexes(thread);
  // The kernel does this too, but its wake-up does not reach the threads that we have parked.
  write_memory(thread, thread->clear_child_tid, &(int){0}, sizeof(int));
  wake_futex(thread, (struct futex){thread->process->pid, thread->clear_child_tid, false}, 1, ALL_BITS);
  thread->exits_alone = true;
  // The kernel does not report the exit of a thread group's leader until all other threads have exited.
  if (thread->tid == thread->process->pid && count_live_threads(thread->process) > 1)
    park_thread(thread, ON_SIBLINGS, NEVER);
  else {
    run_until_stop(thread, PTRACE_CONT);
    end_turn();
  }
}

void on_process_exit(struct thread *thread) {
  record_exit(thread, argument(thread, 0));
  abandon_all_futexes(thread->process);
}

static void end_process(struct process *process, int status) {
  report_exit_to_gdb(process, status);
  record_process_end(process, status);
  process->has_ended = true;
  process->status = status;
  delete_aio_contexts(process);
  close(process->pidfd);
  drop_fd_copies(process);
  delete_timers(process);
  // A parent that ignores SIGCHLD is left nothing to wait for.
  process->is_reaped = kill(process->pid, 0) != 0;
  EACH(child, program->processes) {
    if (child->parent != process) continue;
    child->parent = find_parent(child->pid);
    if (child->has_ended && !child->is_reaped) report_closing_exit(child);
  }
  report_closing_exit(process);
  if (process->parent != NULL) {
    process->parent->preferred_thread_id = process->creator_id;
    note_signal(process->parent);
  }
  EACH(thread, program->threads) {
    if (thread->process == process) thread->state = DEAD;
    if (thread->state == ON_CHILD) retry_call(thread);
  }
  undo_semaphores(process);
  if (program->is_closing ? !has_living_process() : process == program->root)
    end_program_with(program->has_executed ? OUTCOME_EXITED : OUTCOME_NOT_STARTED, program->root->status);
}

void on_task_death(pid_t tid, int status) {
  EACH(thread, program->threads) {
    if (thread->tid != tid || thread->state == DEAD) continue;
    thread->state = DEAD;
    release_vfork_parent(thread);
    if (tid == thread->process->pid) end_process(thread->process, status);
    else if (thread->exits_alone && count_live_threads(thread->process) == 1)
      EACH(leader, program->threads)
        if (leader->process == thread->process && leader->state == ON_SIBLINGS) retry_call(leader);
  }
}

/* Returns when the process is gone. */
void kill_process(struct process *process) {
  abandon_all_futexes(process);
  if (!process->has_ended) kill(process->pid, SIGKILL);
  while (!process->has_ended) {
    int status;
    pid_t tid = waitpid(-1, &status, __WALL);
    if (tid > 0 && !WIFSTOPPED(status)) on_task_death(tid, status);
    // Somebody else killed it, and we took its status while another program ran.
    else if (tid < 0 && (errno != EINTR || kill(process->pid, 0) != 0)) end_process(process, SIGKILL);
  }
}

/* Frees what has ended. Until then, a handler may go on using a thread that it has killed. */
void free_dead_tasks(void) {
  for (struct thread **link = &program->threads, *thread; (thread = *link) != NULL;) {
    if (thread->state != DEAD) link = &thread->next;
    else {
      *link = thread->next;
      free(thread->awaited);
      free(thread);
    }
  }
  for (struct process **link = &program->processes, *process; (process = *link) != NULL;) {
    bool may_be_reaped = process->parent != NULL && !process->is_reaped;
    if (!process->has_ended || process == program->root || may_be_reaped) link = &process->next;
    else {
      *link = process->next;
      free(process);
    }
  }
}
