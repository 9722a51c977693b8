/* A correct store, until it follows a null pointer in the function that BROKEN names. */

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static int *volatile nowhere;

void compact(void) { *nowhere = 1; }
void checkpoint(void) { *nowhere = 2; }

int main(int argc, char **argv) {
  static int values[1024];
  struct sockaddr_in address = {AF_INET, htons(atoi(argv[argc - 1])), {htonl(INADDR_LOOPBACK)}};
  int listener = socket(AF_INET, SOCK_STREAM, 0), calls = 0, key, value;
  if (bind(listener, (void *)&address, sizeof address) != 0 || listen(listener, 64) != 0) return 1;
  for (int peer; (peer = accept(listener, NULL, NULL)) >= 0; close(peer)) {
    char line[64] = "";
    if (read(peer, line, sizeof line - 1) <= 0) continue;
    if (sscanf(line, "%d %d", &key, &value) == 2) values[key] = value;
    if (++calls > 20) BROKEN();
    dprintf(peer, "%d\n", values[key]);
  }
}
