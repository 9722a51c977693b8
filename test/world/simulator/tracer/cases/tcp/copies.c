/* sendfile, copy_file_range and splice, between files, pipes and sockets. */

#include "tcp.h"

#include <sys/sendfile.h>

static int pipe_ends[2], pair[2];

static int file_with(const char *name, const char *text) {
  int file = open(name, O_RDWR | O_CREAT | O_TRUNC, 0600);
  SHOW(pwrite(file, text, strlen(text), 0));
  return file;
}

static void show_file(int file) {
  char text[64];
  printf("%.*s at %ld\n", (int)pread(file, text, sizeof text, 0), text, (long)lseek(file, 0, SEEK_CUR));
}

CASE(copies_between_files_move_offsets_or_positions) {
  int source = file_with("source", "abcdefgh"), target = file_with("target", "");
  off_t from = 4, to = 1;
  SHOW(sendfile(target, source, NULL, 2));
  SHOW(sendfile(target, source, &from, 1));
  SHOW(copy_file_range(source, NULL, target, NULL, SSIZE_MAX / 2, 0));
  SHOW(copy_file_range(source, NULL, target, NULL, 1, 0));
  SHOW(copy_file_range(source, &from, target, &to, 2, 0));
  SHOW(copy_file_range(source, &from, source, &to, 9, 0));
  SHOW(10 * from + to);
  show_file(source);
  show_file(target);
  SHOW(ftruncate(source, MANY_BYTES));
  SHOW(sendfile(target, source, NULL, MANY_BYTES));
}

CASE(copies_check_their_arguments) {
  int source = file_with("source", "abcdefgh"), target = file_with("target", "");
  int appending = open("target", O_WRONLY | O_APPEND);
  SHOW(pipe(pipe_ends));
  SHOW(write(pipe_ends[1], "x", 1));
  SHOW(sendfile(target, -1, NULL, 1));
  SHOW(sendfile(target, appending, NULL, 1));
  SHOW(sendfile(appending, source, NULL, 1));
  SHOW(sendfile(target, pipe_ends[0], NULL, 1));
  SHOW(sendfile(target, source, &(off_t){-1}, 1));
  SHOW(sendfile(target, source, (off_t *)BAD_ADDRESS, 1));
  SHOW(copy_file_range(source, NULL, appending, NULL, 1, 0));
  SHOW(copy_file_range(source, NULL, target, NULL, 1, 1));
  SHOW(copy_file_range(source, NULL, pipe_ends[1], NULL, 1, 0));
  SHOW(copy_file_range(source, NULL, source, &(off_t){1}, 2, 0));
  SHOW(copy_file_range(open(".", O_RDONLY), NULL, target, NULL, 1, 0));
  SHOW(splice(source, NULL, target, NULL, 1, 0));
  SHOW(splice(pipe_ends[0], &(off_t){0}, target, NULL, 1, 0));
  SHOW(splice(pipe_ends[0], NULL, pipe_ends[1], NULL, 1, 0));
  SHOW(splice(pipe_ends[0], NULL, appending, NULL, 1, 0));
  SHOW(splice(pipe_ends[0], NULL, open("/dev/null", O_WRONLY), NULL, 9, 0));
  SHOW(splice(pipe_ends[0], NULL, target, NULL, 1, SPLICE_F_NONBLOCK));
  handle(SIGPIPE, 0);
  close(pipe_ends[0]);
  SHOW(splice(source, NULL, pipe_ends[1], NULL, 1, 0));
  SHOW(handled[SIGPIPE]);
}

static long splice_from_server(void) { return splice(server, NULL, pipe_ends[1], NULL, 99, 0); }

CASE(splice_waits_for_a_socket_and_sees_its_end) {
  open_pair();
  SHOW(pipe(pipe_ends));
  pthread_t thread = start_thread(splice_from_server);
  settle();
  SHOW(write(client, "abc", 3));
  SHOW(join(thread));
  SHOW(events_of(server));
  int target = file_with("target", "....");
  SHOW(splice(pipe_ends[0], NULL, target, &(off_t){2}, 1, 0));
  SHOW(splice(pipe_ends[0], NULL, target, NULL, 9, 0));
  show_file(target);
  fcntl(server, F_SETFL, O_NONBLOCK);
  SHOW(splice_from_server());
  fcntl(server, F_SETFL, 0);
  close(client);
  SHOW(splice_from_server());
}

/* Moves everything through a pipe, as Go's io.Copy does, and closes the target. */
static long relay(int source, int target) {
  int ends[2];
  long total = pipe(ends);
  for (long held, moved; (held = splice(source, NULL, ends[1], NULL, MANY_BYTES, 0)) > 0;)
    for (total += held; held > 0; held -= moved)
      if ((moved = splice(ends[0], NULL, target, NULL, held, 0)) <= 0) return -1;
  close(target);
  return total;
}

static long relay_to_client(void) { return relay(pair[1], client); }

static long send_source(void) {
  long sent = sendfile(pair[0], open("source", O_RDONLY), NULL, MANY_BYTES);
  close(pair[0]);
  return sent;
}

CASE(copies_keep_every_byte_when_buffers_fill) {
  for (int i = 0; i < MANY_BYTES; i += 97) bytes[i] = i % 251;
  SHOW(write(file_with("source", ""), bytes, MANY_BYTES));
  int target = file_with("target", "");
  open_pair();
  socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
  pthread_t sender = start_thread(send_source), relayer = start_thread(relay_to_client);
  settle();
  SHOW(relay(server, dup(target)));
  SHOW(join(sender));
  SHOW(join(relayer));
  SHOW(memcmp(bytes, mmap(NULL, MANY_BYTES, PROT_READ, MAP_PRIVATE, target, 0), MANY_BYTES));
}
