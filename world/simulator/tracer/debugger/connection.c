/*
 * The connection to gdb, and the framing of its packets: "$DATA#CHECKSUM". The socket lies in the tracer's folder,
 * which only this user can enter, and takes one connection at each stop point.
 */

#include "debugger.h"

#include <stdarg.h>
#include <sys/socket.h>
#include <sys/un.h>

#define INTERRUPT_BYTE 3

static int gdb = -1;
/* gdb turns them off at once. Otherwise it could still be acknowledging the last packet when the socket closes. */
static bool has_acknowledgements = true;
static struct {
  unsigned char data[PAGE_BYTES];
  ssize_t next, length;
} input;

void await_gdb(int64_t point, pid_t stopped) {
  struct sockaddr_un address = {AF_UNIX, GDB_SOCKET};
  int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 1) != 0) die(GDB_SOCKET);
  announce_debug_stop(point, stopped);
  await_ready_or_exit(listener, POLLIN);
  gdb = accept4(listener, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
  if (gdb < 0) die(GDB_SOCKET);
  close(listener);
  unlink(GDB_SOCKET);
}

void close_gdb(void) {
  close(gdb);
  gdb = -1;
}

/* Returns EOF if gdb has gone. */
static int receive_byte(void) {
  if (input.next >= input.length) {
    await_ready_or_exit(gdb, POLLIN);
    input.next = 0;
    input.length = read(gdb, input.data, sizeof input.data);
  }
  return input.length > 0 ? input.data[input.next++] : EOF;
}

/* If gdb has gone, the next read finds that out. */
static void send_bytes(const char *data, size_t length) {
  for (size_t done = 0; done < length;) {
    ssize_t sent = write(gdb, data + done, length - done);
    if (sent >= 0) done += sent;
    else if (errno == EAGAIN) await_ready_or_exit(gdb, POLLOUT);
    else return;
  }
}

/* Returns null if gdb has gone. A Unix socket loses nothing, so checksums are not verified. */
const char *receive_packet(void) {
  static char packet[PACKET_BYTES_MAX + 1];
  int byte;
  while ((byte = receive_byte()) != '$')
    if (byte == EOF) return NULL;
  size_t length = 0;
  while ((byte = receive_byte()) != '#') {
    if (byte == EOF || length == PACKET_BYTES_MAX) return NULL;
    packet[length++] = byte;
  }
  packet[length] = 0;
  if (has_acknowledgements) send_bytes("+", 1);
  if (strcmp(packet, "QStartNoAckMode") != 0) return packet;
  has_acknowledgements = false;
  send_text("OK");
  return receive_packet();
}

/* Whether the user has pressed Ctrl-C in gdb, or gdb has gone. Does not wait. */
bool has_gdb_interrupted(void) {
  while (input.next < input.length || poll(&(struct pollfd){gdb, POLLIN, 0}, 1, 0) > 0) {
    int byte = receive_byte();
    if (byte == INTERRUPT_BYTE || byte == EOF) return true;
  }
  return false;
}

void append_text(struct bytes *bytes, const char *format, ...) {
  char *text;
  va_list args;
  va_start(args, format);
  int length = vasprintf(&text, format, args);
  va_end(args);
  if (length < 0) die("vasprintf");
  reserve_bytes(bytes, length + 1);
  memcpy(bytes->data + bytes->length, text, length);
  bytes->length += length;
  free(text);
}

void append_hex(struct bytes *bytes, const void *data, size_t length) {
  for (size_t i = 0; i < length; i++) append_text(bytes, "%02x", ((const uint8_t *)data)[i]);
}

void send_packet(const char *data, size_t length) {
  struct bytes packet = {0};
  append_text(&packet, "$");
  reserve_bytes(&packet, 2 * length);
  for (size_t i = 0; i < length; i++) {
    bool is_escaped = memchr("$#}*", data[i], 4) != NULL;
    if (is_escaped) packet.data[packet.length++] = '}';
    packet.data[packet.length++] = is_escaped ? data[i] ^ 0x20 : data[i];
  }
  uint8_t checksum = 0;
  for (size_t i = 1; i < packet.length; i++) checksum += packet.data[i];
  append_text(&packet, "#%02x", checksum);
  send_bytes(packet.data, packet.length);
  free(packet.data);
}

/* Only while gdb waits for a stop. */
void print_in_gdb(const char *line) {
  struct bytes packet = {0};
  append_text(&packet, "O");
  append_hex(&packet, line, strlen(line));
  send_packet(packet.data, packet.length);
  free(packet.data);
}
