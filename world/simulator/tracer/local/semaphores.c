/* System V semaphores. They exist only here, because real ones would outlast a supervisor that is killed. */

#include "../supervisor.h"
#include "local.h"

#include <sys/sem.h>

/* Linux's defaults. */
#define SEMAPHORES_MAX 32000
#define OPERATIONS_MAX 500
#define VALUE_MAX 32767

/* A set's id is its index. One that was removed has no semaphores. */
static struct set {
  int key, rights, count;
  time_t operated_at;
  struct semaphore {
    int value, last_process;
  } *semaphores;
} *sets;
static int set_count;

/* What to add to a semaphore when a process ends. */
static struct undo {
  struct undo *next;
  const struct process *process;
  int set, number, amount;
} *undos;

static struct set *set_of(const struct thread *thread) {
  int id = argument(thread, 0);
  return id >= 0 && id < set_count && sets[id].count > 0 ? &sets[id] : NULL;
}

static int find_or_create(int key, int count, int flags) {
  if (count < 0 || count > SEMAPHORES_MAX) return -EINVAL;
  for (int id = 0; key != IPC_PRIVATE && id < set_count; id++) {
    if (sets[id].key != key) continue;
    if ((flags & IPC_CREAT) && (flags & IPC_EXCL)) return -EEXIST;
    return count > sets[id].count ? -EINVAL : id;
  }
  if (key != IPC_PRIVATE && !(flags & IPC_CREAT)) return -ENOENT;
  if (count == 0) return -EINVAL;
  size_t size = count * sizeof(struct semaphore);
  sets = resized(sets, (set_count + 1) * sizeof *sets);
  sets[set_count] = (struct set){key, flags & 0777, count, 0, memset(resized(NULL, size), 0, size)};
  return set_count++;
}

void on_semget(struct thread *thread) {
  answer(thread, find_or_create(argument(thread, 0), argument(thread, 1), argument(thread, 2)));
}

static struct undo *undo_for(const struct process *process, int set, int number) {
  EACH(undo, undos) if (undo->process == process && undo->set == set && undo->number == number) return undo;
  struct undo *undo = resized(NULL, sizeof *undo);
  *undo = (struct undo){undos, process, set, number, 0};
  return undos = undo;
}

/* The operations of one call, which take effect together or not at all. */
struct attempt {
  struct sembuf operations[OPERATIONS_MAX];
  int count, error;
  /* The operation that must wait, if there is one. */
  const struct sembuf *blocked;
};

/* Changes nothing. */
static void try_out(const struct thread *thread, const struct set *set, struct attempt *attempt) {
  struct sembuf *all = attempt->operations, *end = all + (attempt->count = argument(thread, 2));
  attempt->blocked = NULL;
  attempt->error = read_memory(thread, argument(thread, 1), all, attempt->count * sizeof *all) ? 0 : -EFAULT;
  for (const struct sembuf *one = all; one < end; one++)
    if (one->sem_num >= set->count) attempt->error = set->count == 0 ? -EIDRM : -EFBIG;
  for (const struct sembuf *one = all; one < end && attempt->error == 0; one++) {
    int value = set->semaphores[one->sem_num].value;
    for (const struct sembuf *done = all; done <= one; done++)
      if (done->sem_num == one->sem_num) value += done->sem_op;
    if (value > VALUE_MAX) attempt->error = -ERANGE;
    else if (one->sem_op == 0 ? value != 0 : value < 0) attempt->error = -EAGAIN;
    if (attempt->error == -EAGAIN && !(one->sem_flg & IPC_NOWAIT)) attempt->blocked = one;
  }
}

/* Answers the call, or returns false if it must wait. */
static bool operate(struct thread *thread, struct set *set) {
  struct attempt attempt;
  try_out(thread, set, &attempt);
  if (attempt.blocked != NULL) return false;
  for (int at = 0; at < attempt.count && attempt.error == 0; at++) {
    struct sembuf one = attempt.operations[at];
    set->semaphores[one.sem_num].value += one.sem_op;
    set->semaphores[one.sem_num].last_process = thread->process->id;
    if (one.sem_flg & SEM_UNDO) undo_for(thread->process, set - sets, one.sem_num)->amount -= one.sem_op;
    set->operated_at = (program->clock->wall_origin_ns + now()) / SECOND;
  }
  answer(thread, attempt.error);
  return true;
}

/* The set's waiters in the order of their coming. Begin with null. */
static struct thread *next_waiter(const struct set *set, const struct thread *previous) {
  struct thread *next = NULL;
  EACH_NEIGHBOUR(neighbour) EACH(thread, neighbour->threads) {
    if (thread->state != ON_SEMAPHORE || (int)argument(thread, 0) != set - sets) continue;
    if (previous != NULL && thread->ticket <= previous->ticket) continue;
    if (next == NULL || thread->ticket < next->ticket) next = thread;
  }
  return next;
}

/* As on Linux, a waiter's operations take effect with the change that allows them, before it runs again. */
static void serve_waiters(struct set *set) {
  for (struct thread *waiter = NULL; (waiter = next_waiter(set, waiter)) != NULL;) {
    if (!operate(waiter, set)) continue;
    wake_program(waiter->process->program);
    waiter = NULL;
  }
}

void on_semop(struct thread *thread) {
  struct set *set = set_of(thread);
  unsigned count = argument(thread, 2);
  int64_t timeout = call_number(thread) == SYS_semop ? NEVER : read_duration(thread, argument(thread, 3), 1);
  if (count > OPERATIONS_MAX) return answer(thread, -E2BIG);
  if (timeout < 0) return answer(thread, timeout);
  if (set == NULL || count == 0) return answer(thread, -EINVAL);
  if (operate(thread, set)) return serve_waiters(set);
  thread->ticket = new_ticket();
  park_interruptibly(thread, ON_SEMAPHORE, deadline_after(timeout), -EINTR);
}

static int count_waiters(const struct set *set, int number, bool for_zero) {
  int count = 0;
  for (const struct thread *waiter = NULL; (waiter = next_waiter(set, waiter)) != NULL;) {
    struct attempt attempt;
    try_out(waiter, set, &attempt);
    const struct sembuf *blocked = attempt.blocked;
    count += blocked != NULL && blocked->sem_num == number && (blocked->sem_op == 0) == for_zero;
  }
  return count;
}

static void set_value(const struct thread *thread, struct set *set, int number, int value) {
  set->semaphores[number] = (struct semaphore){value, thread->process->id};
  EACH(undo, undos) if (undo->set == set - sets && undo->number == number) undo->amount = 0;
}

static int control_one(const struct thread *thread, struct set *set, int command) {
  int number = argument(thread, 1), value = argument(thread, 3);
  if (command == SETVAL && (value < 0 || value > VALUE_MAX)) return -ERANGE;
  if (number < 0 || number >= set->count) return -EINVAL;
  switch (command) {
  case GETVAL: return set->semaphores[number].value;
  case GETPID: return set->semaphores[number].last_process;
  case GETNCNT:
  case GETZCNT: return count_waiters(set, number, command == GETZCNT);
  case SETVAL: set_value(thread, set, number, value); return 0;
  default: return -EINVAL;
  }
}

static void get_all(struct thread *thread, const struct set *set) {
  unsigned short values[set->count];
  for (int at = 0; at < set->count; at++) values[at] = set->semaphores[at].value;
  answer_with(thread, 3, values, sizeof values);
}

static int set_all(const struct thread *thread, struct set *set) {
  unsigned short values[set->count];
  if (!read_memory(thread, argument(thread, 3), values, sizeof values)) return -EFAULT;
  for (int at = 0; at < set->count; at++)
    if (values[at] > VALUE_MAX) return -ERANGE;
  for (int at = 0; at < set->count; at++) set_value(thread, set, at, values[at]);
  return 0;
}

static void describe(struct thread *thread, const struct set *set) {
  struct semid_ds shown = {.sem_otime = set->operated_at, .sem_nsems = set->count};
  show_rights(&shown.sem_perm, set->key, set->rights);
  answer_with(thread, 3, &shown, sizeof shown);
}

void on_semctl(struct thread *thread) {
  struct set *set = set_of(thread);
  int command = argument(thread, 2);
  // These list all that the machine has.
  if (command == IPC_INFO || command >= SEM_STAT) return refuse_call(thread);
  if (set == NULL) return answer(thread, -EINVAL);
  switch (command) {
  case IPC_STAT: return describe(thread, set);
  case IPC_SET: return set_rights(thread, 3, &set->rights);
  case GETALL: return get_all(thread, set);
  case SETALL: answer(thread, set_all(thread, set)); break;
  case IPC_RMID:
    free(set->semaphores);
    *set = (struct set){.key = IPC_PRIVATE};
    answer(thread, 0);
    break;
  default: answer(thread, control_one(thread, set, command));
  }
  serve_waiters(set);
}

/* For a process whose threads have all ended. */
void undo_semaphores(const struct process *process) {
  bool has_undone = false;
  for (struct undo **link = &undos, *undo; (undo = *link) != NULL;) {
    if (undo->process != process) {
      link = &undo->next;
      continue;
    }
    if (undo->amount != 0 && sets[undo->set].count > 0) {
      struct semaphore *semaphore = &sets[undo->set].semaphores[undo->number];
      *semaphore = (struct semaphore){MAX(0, MIN(semaphore->value + undo->amount, VALUE_MAX)), process->id};
      has_undone = true;
    }
    *link = undo->next;
    free(undo);
  }
  for (int id = 0; has_undone && id < set_count; id++) serve_waiters(&sets[id]);
}
