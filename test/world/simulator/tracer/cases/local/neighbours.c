/* Two programs of a trial. Each name runs twice: with 0 it waits, and with 1 it ends that wait. */

#include "local.h"

PROGRAM(local_socket) {
  char letter;
  if (parameter == 0) {
    int peer = accept(listen_at("@meeting", 1), NULL, NULL);
    while (read(peer, &letter, 1) == 1) send(peer, &letter, 1, 0);
    return;
  }
  int peer = new_stream();
  if (connect_to(peer, "@meeting") != 0 || write(peer, "a", 1) != 1 || read(peer, &letter, 1) != 1) exit(1);
}

PROGRAM(futex) {
  int *word = shmat(shmget(1, sizeof *word, IPC_CREAT | 0600), NULL, 0);
  futex(word, parameter == 0 ? FUTEX_WAIT : FUTEX_WAKE, parameter, 0, NULL, 0);
}

PROGRAM(semaphore) { semop(semget(1, 1, IPC_CREAT | 0600), &(struct sembuf){0, parameter == 0 ? -1 : 1, 0}, 1); }

PROGRAM(signal) {
  pid_t *waiter = shmat(shmget(2, sizeof *waiter, IPC_CREAT | 0600), NULL, 0);
  if (parameter == 1) exit(kill(*waiter, SIGUSR1));
  handle(SIGUSR1, 0);
  *waiter = getpid();
  pause();
}

PROGRAM(connects_to_name) {
  char name[100];
  if (scanf("%99s", name) == 1) show("connect", or_error(connect_to(new_stream(), name)));
}

PROGRAM(draws) {
  long number;
  if (getentropy(&number, sizeof number) == 0 && getpid() <= FUTEX_TID_MASK) printf("%lx\n", number);
}
