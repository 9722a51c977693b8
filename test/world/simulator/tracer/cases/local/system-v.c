/* System V memory and semaphores. */

#include "local.h"

static int id;

static key_t own_key(void) { return 0x4f000000 ^ getpid(); }

static long attachments(void) {
  struct shmid_ds state;
  return shmctl(id, IPC_STAT, &state) == 0 ? (long)state.shm_nattch : -1;
}

static long attach_and_write(void) { return *(char *)shmat(id, NULL, 0) = 7, wait_forever(); }

CASE(a_segment_lasts_until_it_is_removed_and_detached) {
  SHOW(shmget(own_key(), 100, 0600));
  SHOW(shmget(own_key(), 0, IPC_CREAT | 0600));
  SHOW((id = shmget(own_key(), 100, IPC_CREAT | IPC_EXCL | 0640)) >= 0);
  SHOW(shmget(own_key(), 100, IPC_CREAT | IPC_EXCL | 0600));
  SHOW(shmget(own_key(), 101, 0));
  SHOW(shmget(own_key(), 0, 0) == id);
  pid_t child = start_child(attach_and_write);
  settle();
  SHOW(attachments());
  kill(child, SIGKILL);
  reap(child);
  SHOW(attachments());
  char *memory = shmat(id, NULL, SHM_RDONLY);
  SHOW(*memory);
  SHOW(shmctl(id, IPC_RMID, NULL));
  SHOW(shmget(own_key(), 0, 0));
  struct shmid_ds state;
  SHOW(shmctl(id, IPC_STAT, &state) == 0 && state.shm_cpid == getpid() && state.shm_perm.uid == getuid());
  printf("%zu bytes, mode %o, %ld attached\n", state.shm_segsz, state.shm_perm.mode, attachments());
  SHOW(shmdt(memory));
  SHOW(attachments());
  SHOW((long)shmat(id, NULL, 0));
}

static long change(int number, int by, int flags) { return semop(id, &(struct sembuf){number, by, flags}, 1); }
static long take(void) { return change(0, -1, 0); }
static long await_zero(void) { return change(1, 0, 0); }
static long take_for_life(void) { return change(0, -1, SEM_UNDO), wait_forever(); }

static pthread_t start_waiter(job *work) {
  pthread_t waiter = start_thread(work);
  settle();
  return waiter;
}

CASE(semaphores_wake_their_waiters) {
  SHOW(semget(own_key(), 2, 0600));
  SHOW((id = semget(own_key(), 2, IPC_CREAT | IPC_EXCL | 0600)) >= 0);
  SHOW(semget(own_key(), 3, 0));
  SHOW(semget(own_key(), 0, 0) == id);
  SHOW(semctl(id, 0, SETALL, (unsigned short[]){1, 1}));
  pid_t child = start_child(take_for_life);
  settle();
  SHOW(semctl(id, 0, GETPID) == child);
  pthread_t first = start_waiter(take), second = start_waiter(take), third = start_waiter(take);
  pthread_t for_zero = start_waiter(await_zero);
  SHOW(semctl(id, 0, GETNCNT));
  SHOW(semctl(id, 1, GETZCNT));
  SHOW(change(1, -1, 0));
  SHOW(change(1, 1, 0));
  SHOW(join(for_zero));
  kill(child, SIGKILL);
  // pthread_kill briefly blocks all signals. A SIGCHLD at that moment would interrupt another waiter.
  waitpid(child, NULL, 0);
  SHOW(join(first));
  handle(SIGUSR1, SA_RESTART);
  pthread_kill(second, SIGUSR1);
  SHOW(join(second));
  SHOW(semtimedop(id, &(struct sembuf){0, -1, 0}, 1, &MILLISECONDS(1)));
  SHOW(semctl(id, 0, IPC_RMID));
  SHOW(join(third));
  SHOW(take());
}

CASE(random_operations_on_semaphores_take_effect_together) {
  static const short CHANGES[] = {-20000, -2, -1, 0, 1, 1, 20000};
  id = semget(IPC_PRIVATE, 3, 0600);
  for (int turn = 0; turn < 300; turn++) {
    struct sembuf operations[3];
    for (int at = 0; at < COUNT_OF(operations); at++)
      operations[at] = (struct sembuf){rand() % 31 / 10, CHANGES[rand() % COUNT_OF(CHANGES)], IPC_NOWAIT};
    SHOW(turn % 10 == 0 ? semctl(id, rand() % 4, SETVAL, rand() % 3 - 1) : semop(id, operations, rand() % 4));
    unsigned short values[3];
    semctl(id, 0, GETALL, values);
    printf("%d %d %d\n", values[0], values[1], values[2]);
  }
  semctl(id, 0, IPC_RMID);
}

PROGRAM(leaves_a_segment) {
  shmat(shmget(own_key(), parameter, IPC_CREAT | 0600), NULL, 0);
  pause();
}

REFUSED(msgctl) { syscall(SYS_msgctl, -1, 0, NULL); }
