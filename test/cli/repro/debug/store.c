/* A register store with a thread for each connection. Its bug: it drops every third write. */

#include <arpa/inet.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

static int values[10000], writes;

static int put(int key, int value) {
  if (++writes % 3 != 0) values[key] = value;
  return value;
}

/* A child that inherited a breakpoint in `put` would die of it, and so end the store. */
static void put_in_child(void) {
  int status;
  pid_t child = fork();
  if (child == 0) _exit(put(0, 0));
  if (waitpid(child, &status, 0) < 0 || status != 0) abort();
}

static void *serve(void *argument) {
  int peer = (long)argument, key = 0, value = 0;
  char line[64] = "";
  if (read(peer, line, sizeof line - 1) > 0) {
    int answer = sscanf(line, "%d %d", &key, &value) == 2 ? put(key, value) : values[key];
    usleep(100);
    dprintf(peer, "%d\n", answer);
    put_in_child();
  }
  close(peer);
  return NULL;
}

int main(int argc, char **argv) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(atoi(argv[argc - 1]))};
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (void *)&address, sizeof address) != 0 || listen(listener, 64) != 0) return 1;
  for (pthread_t thread;; pthread_detach(thread))
    pthread_create(&thread, NULL, serve, (void *)(long)accept(listener, NULL, NULL));
}
