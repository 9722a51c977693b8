/*
 * Locks with leases of 60 s: GET /acquire/KEY/OWNER and /release/KEY/OWNER. Usage: lease-server PORT monotonic|wall.
 * The monotonic lease is a timer with an absolute deadline. The other compares readings of the wall clock.
 */

#include <arpa/inet.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

#define LEASE_SECONDS 60

static struct lock {
  char key[64], holder[64];
  int timer;
  time_t expiry;
} locks[500];

static struct lock *lock_of(const char *key) {
  struct lock *lock = locks;
  while (*lock->key != 0 && strcmp(lock->key, key) != 0) lock++;
  if (*lock->key == 0) lock->timer = timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK);
  strcpy(lock->key, key);
  return lock;
}

int main(int count, char **arguments) {
  int server = socket(AF_INET, SOCK_STREAM, 0), token = 0;
  struct sockaddr_in address = {AF_INET, htons(atoi(arguments[1])), {htonl(INADDR_LOOPBACK)}};
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(server, (struct sockaddr *)&address, sizeof address) != 0 || listen(server, 64) != 0) return 1;
  signal(SIGPIPE, SIG_IGN);
  for (int client; (client = accept(server, NULL, NULL)) >= 0; close(client)) {
    char request[1024] = "", f[16], key[64], owner[64], answer[16] = "false";
    if (read(client, request, sizeof request - 1) <= 0 || sscanf(request, "GET /%15[^/]/%63[^/]/%63s", f, key, owner) != 3) continue;
    struct lock *lock = lock_of(key);
    int wall_is_over = time(NULL) > lock->expiry, timer_is_over = read(lock->timer, &(uint64_t){0}, 8) > 0;
    if (strcmp(arguments[2], "wall") == 0 ? wall_is_over : timer_is_over) *lock->holder = 0;
    if (strcmp(f, "acquire") == 0 && *lock->holder == 0) {
      struct itimerspec lease = {0};
      clock_gettime(CLOCK_MONOTONIC, &lease.it_value);
      lease.it_value.tv_sec += LEASE_SECONDS;
      timerfd_settime(lock->timer, TFD_TIMER_ABSTIME, &lease, NULL);
      lock->expiry = time(NULL) + LEASE_SECONDS;
      strcpy(lock->holder, owner);
      sprintf(answer, "%d", ++token);
    } else if (strcmp(f, "release") == 0 && strcmp(lock->holder, owner) == 0) {
      *lock->holder = 0;
      strcpy(answer, "true");
    }
    dprintf(client, "HTTP/1.0 200 OK\r\n\r\n%s", answer);
  }
}
