// A broadcast node on pthreads. It repeats each value to each peer until that peer acknowledges it.
// Gossip carries the time, a random id and the process id, so that the output depends on all three.
// It reads only JSON without spaces, with nodes named n0, n1 and so on.
#define _POSIX_C_SOURCE 200809L
#include <err.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/timerfd.h>
#include <time.h>
#include <unistd.h>

enum { MAX_NODES = 101, MAX_VALUES = 100000, MAX_LINE_BYTES = 1 << 20 };
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct value { long number; bool acknowledged[MAX_NODES]; } values[MAX_VALUES];
static int value_count, self, peers[MAX_NODES], peer_count;

static char *after(char *line, const char *prefix) {
  char *start = strstr(line, prefix);
  return start ? start + strlen(prefix) : NULL;
}

static struct value *learn(long number) {
  for (int i = 0; i < value_count; i++) if (values[i].number == number) return &values[i];
  if (value_count == MAX_VALUES) errx(1, "more than %d values", MAX_VALUES);
  values[value_count].number = number;
  return &values[value_count++];
}

// Lists the values that a peer has not acknowledged, or all values for peer -1.
static void print_values(int peer) {
  printf(",\"messages\":[");
  for (int i = 0, printed = 0; i < value_count; i++)
    if (peer < 0 || !values[i].acknowledged[peer]) printf("%s%ld", printed++ ? "," : "", values[i].number);
  printf("]");
}

static void handle(char *line) {
  char src[32], type[32], *at;
  sscanf(after(line, "\"src\":\""), "%31[^\"]", src);
  sscanf(after(line, "\"type\":\""), "%31[^\"]", type);
  char *list = after(line, "\"messages\":[");
  for (at = list; at && *at != ']'; at += *at == ',') learn(strtol(at, &at, 10))->acknowledged[atoi(src + 1)] = true;
  if (!strcmp(type, "gossip_ok")) return;
  if (!strcmp(type, "broadcast")) learn(atol(after(line, "\"message\":")));
  if (!strcmp(type, "init")) {
    self = atoi(after(line, "\"node_id\":\"n"));
    for (at = after(line, "\"node_ids\":["); *at != ']'; at++)
      if (*at == 'n' && atoi(at + 1) != self) peers[peer_count++] = atoi(at + 1);
  }
  printf("{\"src\":\"n%d\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\"", self, src, type);
  if (list) printf(",\"messages\":[%.*s]", (int)strcspn(list, "]"), list);
  else printf(",\"in_reply_to\":%ld", atol(after(line, "\"msg_id\":")));
  if (!strcmp(type, "read")) print_values(-1);
  puts("}}");
}

static void *gossip(void *unused) {
  int timer = timerfd_create(CLOCK_MONOTONIC, 0), urandom = open("/dev/urandom", O_RDONLY);
  struct { uint32_t delay, peer, id; } draw;
  while (read(urandom, &draw, sizeof draw) == sizeof draw) {
    struct itimerspec delay = {.it_value.tv_nsec = (50 + draw.delay % 100) * 1000000L};
    uint64_t expirations;
    if (timerfd_settime(timer, 0, &delay, NULL) < 0 || read(timer, &expirations, sizeof expirations) < 0) break;
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    pthread_mutex_lock(&lock);
    if (peer_count > 0) {
      int peer = peers[draw.peer % peer_count];
      printf("{\"src\":\"n%d\",\"dest\":\"n%d\",\"body\":{\"type\":\"gossip\"", self, peer);
      print_values(peer);
      printf(",\"sent_at\":%ld.%09ld,\"id\":\"%08x\",\"pid\":%d}}\n", (long)now.tv_sec, now.tv_nsec, draw.id, getpid());
    }
    pthread_mutex_unlock(&lock);
  }
  err(1, "cannot read the timer or /dev/urandom");
  return unused;
}

int main(void) {
  static char input[MAX_LINE_BYTES];
  setvbuf(stdout, NULL, _IOLBF, 0);
  pthread_t thread;
  if (pthread_create(&thread, NULL, gossip, NULL) != 0) errx(1, "cannot start the gossip thread");
  struct pollfd readable = {.fd = STDIN_FILENO, .events = POLLIN};
  for (size_t used = 0; poll(&readable, 1, -1) > 0;) {
    if (used == sizeof input) errx(1, "a line is longer than %d bytes", MAX_LINE_BYTES);
    ssize_t count = read(STDIN_FILENO, input + used, sizeof input - used);
    if (count <= 0) return count < 0;
    used += count;
    char *line = input;
    for (char *end; (end = memchr(line, '\n', input + used - line)); line = end + 1) {
      *end = '\0';
      pthread_mutex_lock(&lock);
      handle(line);
      pthread_mutex_unlock(&lock);
    }
    used -= line - input;
    memmove(input, line, used);
  }
  err(1, "cannot poll the input");
}
