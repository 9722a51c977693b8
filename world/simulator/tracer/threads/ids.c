/*
 * Ids of threads, processes, groups and sessions. The program sees ids of our making, which are the same in every run,
 * and each call that takes or returns one is translated or refused. They lie above the kernel's, so that a mistake
 * cannot hit a real process.
 */

#include "../supervisor.h"
#include "../files/files.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

/* bridge.ts leaves this much room between the first ids of two programs. */
#define IDS_MAX 100000
#define INIT_ID 1

int new_id(pid_t tid) {
  int at;
  do at = program->ids_used++ % IDS_MAX;
  while (thread_with_id(program->first_id + at) != NULL || process_with_id(program->first_id + at) != NULL);
  if (program->ids_used <= IDS_MAX) program->real_ids = resized(program->real_ids, program->ids_used * sizeof tid);
  program->real_ids[at] = tid;
  return program->first_id + at;
}

/* The other program that gives out this id, or null. */
struct program *neighbour_with_id(int id) {
  EACH_NEIGHBOUR(other) if (other != program && id >= other->first_id && id < other->first_id + IDS_MAX) return other;
  return NULL;
}

/* Also knows those that have ended, because their signals and groups outlast them. A negative id is a group's. */
int shown_id(pid_t real) {
  if (real == 0 || real == -1) return real;
  if (real < 0) return -shown_id(-real);
  for (int at = program->ids_used - 1; at >= 0 && at >= program->ids_used - IDS_MAX; at--)
    if (program->real_ids[at % IDS_MAX] == real) return program->first_id + at % IDS_MAX;
  EACH_NEIGHBOUR(other) EACH(process, other->processes) if (process->pid == real) return process->id;
  return OUTSIDER_ID;
}

/* An id that is not the program's becomes NO_SUCH_ID, for which the kernel gives the proper error. */
pid_t real_id(int id) {
  if (id == 0 || id == -1 || id == INT32_MIN) return id;
  if (id < 0) return -real_id(-id);
  if (thread_with_id(id) != NULL) return thread_with_id(id)->tid;
  if (process_with_id(id) != NULL) return process_with_id(id)->pid;
  EACH(member, program->processes)
    if (!member->was_awaited && shown_id(getpgid(member->pid)) == id) return getpgid(member->pid);
  return NO_SUCH_ID;
}

void show_id_at(const struct thread *thread, uint64_t address) {
  pid_t real;
  if (read_memory(thread, address, &real, sizeof real))
    write_memory(thread, address, &(int){shown_id(real)}, sizeof real);
}

struct call with_real_id(struct call call, int which) {
  call.arguments[which] = real_id(call.arguments[which]);
  return call;
}

static void translate_argument(struct thread *thread, int which) {
  answer(thread, run_instead(thread, with_real_id(thread->call, which)));
}

/* The argument points to `count` integers, of which the last is an id. */
static void translate_input(struct thread *thread, int which, size_t count) {
  int fields[count];
  if (!read_memory(thread, argument(thread, which), fields, sizeof fields) || fields[count - 1] == 0) return;
  fields[count - 1] = real_id(fields[count - 1]);
  answer(thread, run_with_data(thread, thread->call, which, fields, sizeof fields));
}

static void translate_output(struct thread *thread, int which, size_t offset) {
  long result = finish_call(thread);
  if (result == 0) show_id_at(thread, argument(thread, which) + offset);
  answer(thread, result);
}

void on_getpid(struct thread *thread) { answer(thread, thread->process->id); }
void on_gettid(struct thread *thread) { answer(thread, thread->id); }
void on_call_with_id(struct thread *thread) { translate_argument(thread, 0); }
void on_capabilities(struct thread *thread) { translate_input(thread, 0, 2); }

void on_getppid(struct thread *thread) {
  const struct process *process = thread->process;
  answer(thread, process->parent != NULL ? process->parent->id : process == program->root ? OUTSIDER_ID : INIT_ID);
}

/* The first process seems to lead its session, as a node on real processes does. */
void on_get_group(struct thread *thread) {
  int id = call_number(thread) == SYS_getpgrp ? 0 : argument(thread, 0);
  if (id == OUTSIDER_ID) return answer(thread, id);
  pid_t member = id == 0 ? thread->tid : real_id(id);
  pid_t leader = call_number(thread) == SYS_getsid ? getsid(member) : getpgid(member);
  answer(thread, leader < 0 ? -errno : leader == getsid(0) ? program->first_id : shown_id(leader));
}

void on_setpgid(struct thread *thread) {
  answer(thread, run_instead(thread, with_real_id(with_real_id(thread->call, 0), 1)));
}

void on_setsid(struct thread *thread) {
  long result = finish_call(thread);
  answer(thread, result < 0 ? result : thread->process->id);
}

void on_io_priority(struct thread *thread) {
  enum { OF_USER = 3 };
  if ((int)argument(thread, 0) == OF_USER) refuse_call(thread);
  else translate_argument(thread, 1);
}

/* The group that F_GETOWN returns could look like an error. */
static void get_owner(struct thread *thread) {
  struct f_owner_ex owner;
  if (fcntl(copy_of(thread->process, argument(thread, 0)).descriptor, F_GETOWN_EX, &owner) == 0)
    answer(thread, shown_id(owner.type == F_OWNER_PGRP ? -owner.pid : owner.pid));
}

void on_fcntl_with_id(struct thread *thread) {
  int command = argument(thread, 1);
  program->has_owned_descriptor |= command == F_SETOWN || command == F_SETOWN_EX;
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
  program->has_owned_descriptor |= sets_owner;
  if (sets_owner || request == TIOCSPGRP) translate_input(thread, 2, 1);
  else translate_output(thread, 2, 0);
}

/* SO_PEERCRED is translated. SO_PASSCRED would put ids into messages. */
void on_credentials_option(struct thread *thread) {
  bool sets = call_number(thread) == SYS_setsockopt;
  if ((int)argument(thread, 1) != SOL_SOCKET || (int)argument(thread, 2) != (sets ? SO_PASSCRED : SO_PEERCRED)) return;
  if (sets) return refuse_call(thread);
  socklen_t length;
  read_memory(thread, argument(thread, 4), &length, sizeof length);
  struct ucred peer = {0};
  length = MIN(length, sizeof peer);
  long result = finish_call(thread);
  if (result == 0 && read_memory(thread, argument(thread, 3), &peer, length) && peer.pid != 0) {
    peer.pid = shown_id(peer.pid);
    if (is_server()) peer.uid = peer.gid = USER_ID;
    write_memory(thread, argument(thread, 3), &peer, length);
  }
  answer(thread, result);
}

void on_prctl(struct thread *thread) {
  switch ((int)argument(thread, 0)) {
  case PR_SET_PTRACER: return translate_argument(thread, 1);
  case PR_SET_PDEATHSIG: return set_death_signal(thread);
  case PR_GET_PDEATHSIG: return answer_with(thread, 1, &thread->process->death_signal, sizeof(int));
  // Unless we are root, this would lock us out of the program's memory.
  case PR_SET_DUMPABLE: return answer(thread, argument(thread, 1) > 1 ? -EINVAL : 0);
  default: refuse_call(thread);
  }
}
