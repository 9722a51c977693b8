#include <netinet/in.h>
#include <string>
#include <unistd.h>

struct Store {
  int calls = 0;
  __attribute__((noipa)) void apply(int peer, const std::string &answer) {
    if (++calls > 20) exit(3);
    if (write(peer, answer.data(), answer.size()) != (long)answer.size()) calls--;
  }
};

/* A correct store, until it exits. */
int main(int, char **argv) {
  static int values[1024];
  Store store;
  sockaddr_in address = {AF_INET, htons(atoi(argv[1])), {htonl(INADDR_LOOPBACK)}};
  int listener = socket(AF_INET, SOCK_STREAM, 0), key, value;
  if (bind(listener, (sockaddr *)&address, sizeof address) != 0 || listen(listener, 64) != 0) return 1;
  for (int peer; (peer = accept(listener, NULL, NULL)) >= 0; close(peer)) {
    char line[64] = "";
    if (read(peer, line, sizeof line - 1) <= 0) continue;
    if (sscanf(line, "%d %d", &key, &value) == 2) values[key] = value;
    store.apply(peer, std::to_string(values[key]));
  }
}
