/* A Maelstrom echo node. With FLAWED set to 1, its fifth request meets one bug for each sanitizer. */
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int counter;

static void *count(void *unused) {
  counter++;
  return unused;
}

static void misbehave(void) {
  pthread_t threads[2];
  for (int i = 0; i < 2; i++) pthread_create(&threads[i], NULL, count, NULL);
  for (int i = 0; i < 2; i++) pthread_join(threads[i], NULL);
  char *bytes = malloc(1);
  memset(bytes, 0, counter + 1);
  counter += INT_MAX;
}

static const char *after(const char *line, const char *prefix) {
  const char *found = strstr(line, prefix);
  return found ? found + strlen(prefix) : "";
}

int main(void) {
  char line[4096];
  for (int request = 1; fgets(line, sizeof line, stdin); request++) {
    char from[32], to[32], type[32], echo[256] = "";
    sscanf(after(line, "\"src\":\""), "%31[^\"]", from);
    sscanf(after(line, "\"dest\":\""), "%31[^\"]", to);
    sscanf(after(line, "\"type\":\""), "%31[^\"]", type);
    sscanf(after(line, "\"echo\":\""), "%255[^\"]", echo);
    if (FLAWED && request == 5) misbehave();
    printf("{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"type\":\"%s_ok\",\"in_reply_to\":%d,\"echo\":\"%s\"}}\n", to,
           from, type, atoi(after(line, "\"msg_id\":")), echo);
    fflush(stdout);
  }
}
