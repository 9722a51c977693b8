/* A store that drops every third write. A forked child serves each call, logs a write with engine.so, and aborts. */

#include <arpa/inet.h>
#include <dlfcn.h>
#include <pthread.h>
#include <semaphore.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

static sem_t decided;
static int peer, key, value, *values, *writes;

static void *answer(void *unused) {
  sem_wait(&decided);
  dprintf(peer, "%d\n", values[key]);
  return unused;
}

static inline void decide(void) {
  usleep(100);
  sem_post(&decided); /* <b>postgres://admin:hunter2secret@db</b> */
}

static void serve(void) {
  char line[64] = "";
  int is_write = read(peer, line, sizeof line - 1) > 0 && sscanf(line, "%d %d", &key, &value) == 2;
  if (is_write) ((void (*)(char *))dlsym(dlopen("engine.so", RTLD_NOW), "engine_put"))(line);
  if (is_write && ++*writes % 3 != 0) values[key] = value;
  pthread_t thread;
  sem_init(&decided, 0, 0);
  pthread_create(&thread, NULL, answer, NULL);
  decide();
  pthread_join(thread, NULL);
  abort();
}

int main(int argc, char **argv) {
  signal(SIGCHLD, SIG_IGN);
  signal(SIGPIPE, SIG_IGN);
  writes = mmap(NULL, 1 << 16, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  values = writes + 1;
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(atoi(argv[argc - 1]))};
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  if (bind(listener, (void *)&address, sizeof address) != 0 || listen(listener, 64) != 0) return 1;
  while ((peer = accept(listener, NULL, NULL)) >= 0 && fork() != 0) close(peer);
  serve();
}
