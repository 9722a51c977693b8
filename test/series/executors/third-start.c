/* A store of numbers in a file. It follows a null pointer at its third start, if the expression IS_BROKEN holds. */

#include <arpa/inet.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static int *volatile nowhere;

void recover(void) { *nowhere = 1; }

int main(int argc, char **argv) {
  int starts = open("starts", O_WRONLY | O_CREAT | O_APPEND, 0644), data = open("data", O_RDWR | O_CREAT, 0644);
  if (write(starts, "x", 1) != 1 || fsync(starts) != 0) return 1;
  if (lseek(starts, 0, SEEK_END) == 3 && IS_BROKEN) recover();
  struct sockaddr_in address = {AF_INET, htons(atoi(argv[argc - 1])), {htonl(INADDR_LOOPBACK)}};
  int listener = socket(AF_INET, SOCK_STREAM, 0), key, value;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, (void *)&address, sizeof address) != 0 || listen(listener, 64) != 0) return 1;
  for (int peer; (peer = accept(listener, NULL, NULL)) >= 0; close(peer)) {
    char line[64] = "";
    if (read(peer, line, sizeof line - 1) <= 0) continue;
    if (sscanf(line, "%d %d", &key, &value) == 2) pwrite(data, &value, sizeof value, key * sizeof value);
    if (pread(data, &value, sizeof value, key * sizeof value) != sizeof value) value = 0;
    dprintf(peer, "%d\n", value);
  }
}
