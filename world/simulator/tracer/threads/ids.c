/*
 * Virtual ids for threads, processes, groups and sessions. They are the same in every run, and each system call that
 * takes or returns an id is translated here or aborted. They lie above the kernel's ids, so that an untranslated one
 * cannot hit a real process.
 */

#include "../tracer.h"
#include "../files/files.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#define INIT_ID 1

int allocate_virtual_id(pid_t tid) {
  int i;
  do i = program->ids_used++ % IDS_PER_PROGRAM;
  while (find_thread(program->first_id + i) != NULL || find_process(program->first_id + i) != NULL);
  if (program->ids_used <= IDS_PER_PROGRAM)
    program->real_ids = xrealloc(program->real_ids, program->ids_used * sizeof tid);
  program->real_ids[i] = tid;
  return program->first_id + i;
}

/* The other program that gives out this id, or null. */
struct program *find_other_program_by_id(int id) {
  EACH_VISIBLE_PROGRAM(other)
    if (other != program && id >= other->first_id && id < other->first_id + IDS_PER_PROGRAM) return other;
  return NULL;
}

/* Also translates the ids of dead tasks, because their signals and groups outlast them. A negative id is a group's. */
int to_virtual_id(pid_t real) {
  if (real == 0 || real == -1) return real;
  if (real < 0) return -to_virtual_id(-real);
  for (int i = program->ids_used - 1; i >= 0 && i >= program->ids_used - IDS_PER_PROGRAM; i--)
    if (program->real_ids[i % IDS_PER_PROGRAM] == real) return program->first_id + i % IDS_PER_PROGRAM;
  EACH_VISIBLE_PROGRAM(other) EACH(process, other->processes) if (process->pid == real) return process->id;
  return OUTSIDER_ID;
}

/* An id that is not the program's becomes NO_SUCH_ID, for which the kernel gives the proper error. */
pid_t to_real_id(int id) {
  if (id == 0 || id == -1 || id == INT32_MIN) return id;
  if (id < 0) return -to_real_id(-id);
  if (find_thread(id) != NULL) return find_thread(id)->tid;
  if (find_process(id) != NULL) return find_process(id)->pid;
  EACH(member, program->processes)
    if (!member->is_reaped && to_virtual_id(getpgid(member->pid)) == id) return getpgid(member->pid);
  return NO_SUCH_ID;
}

/* Replaces a real id in the tracee's memory by the virtual one. */
void virtualize_id_at(const struct thread *thread, uint64_t address) {
  pid_t real;
  if (read_memory(thread, address, &real, sizeof real))
    write_memory(thread, address, &(int){to_virtual_id(real)}, sizeof real);
}

struct call with_real_id(struct call call, int arg_index) {
  call.arguments[arg_index] = to_real_id(call.arguments[arg_index]);
  return call;
}

static void translate_argument(struct thread *thread, int arg_index) {
  answer_call(thread, run_substitute(thread, with_real_id(thread->call, arg_index)));
}

/* The argument points to `count` integers, of which the last is an id. */
static void translate_input(struct thread *thread, int arg_index, size_t count) {
  int fields[count];
  if (!read_memory(thread, argument(thread, arg_index), fields, sizeof fields) || fields[count - 1] == 0) return;
  fields[count - 1] = to_real_id(fields[count - 1]);
  answer_call(thread, run_with_data(thread, thread->call, arg_index, fields, sizeof fields));
}

static void translate_output(struct thread *thread, int arg_index, size_t offset) {
  long result = run_to_syscall_stop(thread);
  if (result == 0) virtualize_id_at(thread, argument(thread, arg_index) + offset);
  answer_call(thread, result);
}

void on_getpid(struct thread *thread) { answer_call(thread, thread->process->id); }
void on_gettid(struct thread *thread) { answer_call(thread, thread->id); }
void on_call_with_id(struct thread *thread) { translate_argument(thread, 0); }
void on_capabilities(struct thread *thread) { translate_input(thread, 0, 2); }

void on_getppid(struct thread *thread) {
  const struct process *process = thread->process;
  answer_call(thread, process->parent != NULL ? process->parent->id : process == program->root ? OUTSIDER_ID : INIT_ID);
}

/* The first process seems to lead its session, as a node on real processes does. */
void on_get_group(struct thread *thread) {
  int id = call_number(thread) == SYS_getpgrp ? 0 : argument(thread, 0);
  if (id == OUTSIDER_ID) return answer_call(thread, id);
  pid_t member = id == 0 ? thread->tid : to_real_id(id);
  pid_t leader = call_number(thread) == SYS_getsid ? getsid(member) : getpgid(member);
  // The program really runs in the tracer's session, which it sees under the id of its own first process.
  answer_call(thread, leader < 0 ? -errno : leader == getsid(0) ? program->first_id : to_virtual_id(leader));
}

void on_setpgid(struct thread *thread) {
  answer_call(thread, run_substitute(thread, with_real_id(with_real_id(thread->call, 0), 1)));
}

void on_setsid(struct thread *thread) {
  long result = run_to_syscall_stop(thread);
  answer_call(thread, result < 0 ? result : thread->process->id);
}

void on_io_priority(struct thread *thread) {
  enum { IOPRIO_WHO_USER = 3 };
  if ((int)argument(thread, 0) == IOPRIO_WHO_USER) abort_unhandled_call(thread);
  else translate_argument(thread, 1);
}

/* Uses F_GETOWN_EX, because the negative group id that F_GETOWN returns could look like an error. */
static void get_owner(struct thread *thread) {
  struct f_owner_ex owner;
  if (fcntl(get_fd_copy(thread->process, argument(thread, 0)).descriptor, F_GETOWN_EX, &owner) == 0)
    answer_call(thread, to_virtual_id(owner.type == F_OWNER_PGRP ? -owner.pid : owner.pid));
}

void on_fcntl_with_id(struct thread *thread) {
  int command = argument(thread, 1);
  program->has_sigio_owner |= command == F_SETOWN || command == F_SETOWN_EX;
  switch (command) {
  case F_SETOWN: return translate_argument(thread, 2);
  case F_SETOWN_EX: return translate_input(thread, 2, 2);
  case F_GETOWN: return get_owner(thread);
  case F_GETOWN_EX: return translate_output(thread, 2, offsetof(struct f_owner_ex, pid));
  }
}

void on_ioctl(struct thread *thread) {
  unsigned request = argument(thread, 1);
  bool sets_owner = request == FIOSETOWN || request == SIOCSPGRP;
  program->has_sigio_owner |= sets_owner;
  if (sets_owner || request == TIOCSPGRP) translate_input(thread, 2, 1);
  else translate_output(thread, 2, 0);
}

/* SO_PEERCRED is translated. SO_PASSCRED would put ids into messages. */
void on_credentials_option(struct thread *thread) {
  bool is_setter = call_number(thread) == SYS_setsockopt;
  if ((int)argument(thread, 1) != SOL_SOCKET || (int)argument(thread, 2) != (is_setter ? SO_PASSCRED : SO_PEERCRED))
    return;
  if (is_setter) return abort_unhandled_call(thread);
  socklen_t length;
  read_memory(thread, argument(thread, 4), &length, sizeof length);
  struct ucred peer = {0};
  length = MIN(length, sizeof peer);
  long result = run_to_syscall_stop(thread);
  if (result == 0 && read_memory(thread, argument(thread, 3), &peer, length) && peer.pid != 0) {
    peer.pid = to_virtual_id(peer.pid);
    if (is_server()) peer.uid = peer.gid = USER_ID;
    write_memory(thread, argument(thread, 3), &peer, length);
  }
  answer_call(thread, result);
}

void on_prctl(struct thread *thread) {
  switch ((int)argument(thread, 0)) {
  case PR_SET_PTRACER: return translate_argument(thread, 1);
  case PR_SET_PDEATHSIG: return set_death_signal(thread);
  case PR_GET_PDEATHSIG: return answer_with_data(thread, 1, &thread->process->death_signal, sizeof(int));
  // Unless we are root, this would lock us out of the program's memory.
  case PR_SET_DUMPABLE: return answer_call(thread, argument(thread, 1) > 1 ? -EINVAL : 0);
  default: abort_unhandled_call(thread);
  }
}
