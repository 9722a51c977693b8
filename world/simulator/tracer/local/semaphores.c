/*
 * Emulates System V semaphores: semget, semop and semctl. They exist only in the tracer's memory, because real ones
 * would outlast a tracer that is killed.
 */

#include "../tracer.h"
#include "local.h"

#include <sys/sem.h>

/* Linux's defaults. */
#define SEMAPHORES_MAX 32000
#define OPERATIONS_MAX 500
#define VALUE_MAX 32767

/* A set's id is its index. One that was removed has no semaphores. */
static struct semaphore_set {
  int key, permissions, count;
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

static struct semaphore_set *set_of(const struct thread *thread) {
  int id = argument(thread, 0);
  return id >= 0 && id < set_count && sets[id].count > 0 ? &sets[id] : NULL;
}

static int find_or_create_set(int key, int count, int flags) {
  if (count < 0 || count > SEMAPHORES_MAX) return -EINVAL;
  for (int id = 0; key != IPC_PRIVATE && id < set_count; id++) {
    if (sets[id].key != key) continue;
    if ((flags & IPC_CREAT) && (flags & IPC_EXCL)) return -EEXIST;
    return count > sets[id].count ? -EINVAL : id;
  }
  if (key != IPC_PRIVATE && !(flags & IPC_CREAT)) return -ENOENT;
  if (count == 0) return -EINVAL;
  size_t size = count * sizeof(struct semaphore);
  sets = xrealloc(sets, (set_count + 1) * sizeof *sets);
  sets[set_count] = (struct semaphore_set){key, flags & 0777, count, 0, memset(xrealloc(NULL, size), 0, size)};
  return set_count++;
}

void on_semget(struct thread *thread) {
  answer_call(thread, find_or_create_set(argument(thread, 0), argument(thread, 1), argument(thread, 2)));
}

static struct undo *get_or_add_undo(const struct process *process, int set, int number) {
  EACH(undo, undos) if (undo->process == process && undo->set == set && undo->number == number) return undo;
  struct undo *undo = xrealloc(NULL, sizeof *undo);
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

/* Reads the call's operations, and finds out whether they would succeed, fail or block. */
static void dry_run_semop(const struct thread *thread, const struct semaphore_set *set, struct attempt *attempt) {
  struct sembuf *operations = attempt->operations, *end = operations + (attempt->count = argument(thread, 2));
  attempt->blocked = NULL;
  attempt->error =
      read_memory(thread, argument(thread, 1), operations, attempt->count * sizeof *operations) ? 0 : -EFAULT;
  for (const struct sembuf *operation = operations; operation < end; operation++)
    if (operation->sem_num >= set->count) attempt->error = set->count == 0 ? -EIDRM : -EFBIG;
  for (const struct sembuf *operation = operations; operation < end && attempt->error == 0; operation++) {
    int value = set->semaphores[operation->sem_num].value;
    for (const struct sembuf *earlier = operations; earlier <= operation; earlier++)
      if (earlier->sem_num == operation->sem_num) value += earlier->sem_op;
    if (value > VALUE_MAX) attempt->error = -ERANGE;
    else if (operation->sem_op == 0 ? value != 0 : value < 0) attempt->error = -EAGAIN;
    if (attempt->error == -EAGAIN && !(operation->sem_flg & IPC_NOWAIT)) attempt->blocked = operation;
  }
}

/* Answers the call, or returns false if it must wait. */
static bool try_semop(struct thread *thread, struct semaphore_set *set) {
  struct attempt attempt;
  dry_run_semop(thread, set, &attempt);
  if (attempt.blocked != NULL) return false;
  for (int i = 0; i < attempt.count && attempt.error == 0; i++) {
    struct sembuf operation = attempt.operations[i];
    set->semaphores[operation.sem_num].value += operation.sem_op;
    set->semaphores[operation.sem_num].last_process = thread->process->id;
    if (operation.sem_flg & SEM_UNDO)
      get_or_add_undo(thread->process, set - sets, operation.sem_num)->amount -= operation.sem_op;
    set->operated_at = (program->clock->wall_origin_ns + now()) / SECOND;
  }
  answer_call(thread, attempt.error);
  return true;
}

/* Iterates over the set's waiters in FIFO order. Begin with null. */
static struct thread *next_waiter(const struct semaphore_set *set, const struct thread *previous) {
  struct thread *next = NULL;
  EACH_VISIBLE_PROGRAM(other_program) EACH(thread, other_program->threads) {
    if (thread->state != ON_SEMAPHORE || (int)argument(thread, 0) != set - sets) continue;
    if (previous != NULL && thread->ticket <= previous->ticket) continue;
    if (next == NULL || thread->ticket < next->ticket) next = thread;
  }
  return next;
}

/* As on Linux, a waiter's operations take effect with the change that allows them, before it runs again. */
static void serve_waiters(struct semaphore_set *set) {
  for (struct thread *waiter = NULL; (waiter = next_waiter(set, waiter)) != NULL;) {
    if (!try_semop(waiter, set)) continue;
    wake_program(waiter->process->program);
    waiter = NULL;
  }
}

void on_semop(struct thread *thread) {
  struct semaphore_set *set = set_of(thread);
  unsigned count = argument(thread, 2);
  int64_t timeout = call_number(thread) == SYS_semop ? NEVER : read_duration(thread, argument(thread, 3), NS);
  if (count > OPERATIONS_MAX) return answer_call(thread, -E2BIG);
  if (timeout < 0) return answer_call(thread, timeout);
  if (set == NULL || count == 0) return answer_call(thread, -EINVAL);
  if (try_semop(thread, set)) return serve_waiters(set);
  thread->ticket = next_ticket();
  park_interruptibly(thread, ON_SEMAPHORE, deadline_after(timeout), -EINTR);
}

static int count_waiters(const struct semaphore_set *set, int number, bool for_zero) {
  int count = 0;
  for (const struct thread *waiter = NULL; (waiter = next_waiter(set, waiter)) != NULL;) {
    struct attempt attempt;
    dry_run_semop(waiter, set, &attempt);
    const struct sembuf *blocked = attempt.blocked;
    count += blocked != NULL && blocked->sem_num == number && (blocked->sem_op == 0) == for_zero;
  }
  return count;
}

static void set_value(const struct thread *thread, struct semaphore_set *set, int number, int value) {
  set->semaphores[number] = (struct semaphore){value, thread->process->id};
  EACH(undo, undos) if (undo->set == set - sets && undo->number == number) undo->amount = 0;
}

static int control_semaphore(const struct thread *thread, struct semaphore_set *set, int command) {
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

static void get_all_values(struct thread *thread, const struct semaphore_set *set) {
  unsigned short values[set->count];
  for (int i = 0; i < set->count; i++) values[i] = set->semaphores[i].value;
  answer_with_data(thread, 3, values, sizeof values);
}

static int set_all_values(const struct thread *thread, struct semaphore_set *set) {
  unsigned short values[set->count];
  if (!read_memory(thread, argument(thread, 3), values, sizeof values)) return -EFAULT;
  for (int i = 0; i < set->count; i++)
    if (values[i] > VALUE_MAX) return -ERANGE;
  for (int i = 0; i < set->count; i++) set_value(thread, set, i, values[i]);
  return 0;
}

static void answer_ipc_stat(struct thread *thread, const struct semaphore_set *set) {
  struct semid_ds reported = {.sem_otime = set->operated_at, .sem_nsems = set->count};
  fill_ipc_perm(&reported.sem_perm, set->key, set->permissions);
  answer_with_data(thread, 3, &reported, sizeof reported);
}

void on_semctl(struct thread *thread) {
  struct semaphore_set *set = set_of(thread);
  int command = argument(thread, 2);
  // These commands would list all semaphores of the machine.
  if (command == IPC_INFO || command >= SEM_STAT) return abort_unhandled_call(thread);
  if (set == NULL) return answer_call(thread, -EINVAL);
  switch (command) {
  case IPC_STAT: return answer_ipc_stat(thread, set);
  case IPC_SET: return set_ipc_permissions(thread, 3, &set->permissions);
  case GETALL: return get_all_values(thread, set);
  case SETALL: answer_call(thread, set_all_values(thread, set)); break;
  case IPC_RMID:
    free(set->semaphores);
    *set = (struct semaphore_set){.key = IPC_PRIVATE};
    answer_call(thread, 0);
    break;
  default: answer_call(thread, control_semaphore(thread, set, command));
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
