/* Keeps one value for each key, and follows a null pointer at its eighth large value. */

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int *volatile nowhere;

void spill(void) { *nowhere = 1; }

int main(int argc, char **argv) {
  static char values[1024][1024];
  struct sockaddr_in address = {AF_INET, htons(atoi(argv[argc - 1])), {htonl(INADDR_LOOPBACK)}};
  int listener = socket(AF_INET, SOCK_STREAM, 0), large = 0, key, start;
  if (bind(listener, (void *)&address, sizeof address) != 0 || listen(listener, 64) != 0) return 1;
  for (int peer; (peer = accept(listener, NULL, NULL)) >= 0; close(peer)) {
    char line[1024] = "";
    if (read(peer, line, sizeof line - 1) <= 0 || sscanf(line, "%d %n", &key, &start) != 1) continue;
    if (line[start]) strcpy(values[key], line + start);
    if (strlen(line) > 100 && ++large == 8) spill();
    dprintf(peer, "%s", *values[key] ? values[key] : "null");
  }
}
