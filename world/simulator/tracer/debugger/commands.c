/*
 * Answers gdb's commands while the process is stopped. The appendix "Remote Serial Protocol" of gdb's manual describes
 * them. An empty reply means that a command is not supported.
 */

#include "debugger.h"

#define FEATURES \
  "QStartNoAckMode+;swbreak+;vContSupported+;qXfer:auxv:read+;qXfer:threads:read+;qXfer:libraries-svr4:read+"

static struct bytes reply;
/* The thread whose registers gdb reads. */
static const struct thread *selected;

struct thread *find_debugged_thread(int id) {
  EACH_DEBUGGED_THREAD(thread) if (thread->id == id) return thread;
  return NULL;
}

static bool starts_with(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

static int parse_id(const char *text) { return strtol(text, NULL, 16); }

static void reply_with_status(bool is_ok) { append_text(&reply, is_ok ? "OK" : "E01"); }

static void reply_with_registers(void) {
  char general[1024] = {0}, floating[1024] = {0};
  ptrace(PTRACE_GETREGSET, selected->tid, (long)NT_PRSTATUS, &(struct iovec){general, sizeof general});
  ptrace(PTRACE_GETREGSET, selected->tid, (long)NT_PRFPREG, &(struct iovec){floating, sizeof floating});
  for (const struct register_range *range = GDB_REGISTERS; range < GDB_REGISTERS + COUNT_OF(GDB_REGISTERS); range++) {
    if (range->set == 0) for (size_t i = 0; i < range->length; i++) append_text(&reply, "xx");
    else append_hex(&reply, (range->set == NT_PRSTATUS ? general : floating) + range->offset, range->length);
  }
}

static void reply_with_memory(uint64_t address, size_t length) {
  char data[PACKET_BYTES_MAX / 2];
  size_t count = read_debuggee(address, data, MIN(length, sizeof data));
  if (count == 0) reply_with_status(false);
  else append_hex(&reply, data, count);
}

/* "m" marks a part that more follows, and "l" the last. */
static void reply_with_object(const char *name, size_t offset, size_t length) {
  struct bytes object = {0};
  if (!read_object(selected, name, &object)) return;
  size_t start = MIN(offset, object.length), count = MIN(length, object.length - start);
  append_text(&reply, start + count < object.length ? "m" : "l");
  reserve_bytes(&reply, count);
  memcpy(reply.data + reply.length, object.data + start, count);
  reply.length += count;
  free(object.data);
}

/* "Z" inserts and "z" removes. Watchpoints for reads are not offered: they would miss what system calls read. */
static void change_trap(const char *packet) {
  enum { BREAKPOINT = 0, WRITE_WATCHPOINT = 2 };
  int kind;
  unsigned long address, length;
  bool inserts = packet[0] == 'Z';
  if (sscanf(packet + 1, "%d,%lx,%lx", &kind, &address, &length) != 3) return;
  if (kind == BREAKPOINT) reply_with_status(set_breakpoint(address, inserts));
  if (kind != WRITE_WATCHPOINT) return;
  if (!inserts) remove_watchpoint(address, length);
  reply_with_status(!inserts || add_watchpoint(selected, address, length));
}

/* An id below 1 means any thread. */
static void select_thread(int id) {
  const struct thread *thread = id > 0 ? find_debugged_thread(id) : selected;
  if (thread != NULL) selected = thread;
  reply_with_status(thread != NULL);
}

static void answer_query(const char *packet) {
  char name[32];
  unsigned long offset, length;
  if (starts_with(packet, "qSupported")) append_text(&reply, "PacketSize=%x;" FEATURES, PACKET_BYTES_MAX);
  // When gdb quits, it detaches from a process that it has attached to, and kills any other.
  else if (starts_with(packet, "qAttached")) append_text(&reply, "1");
  else if (sscanf(packet, "qXfer:%31[^:]:read::%lx,%lx", name, &offset, &length) == 3)
    reply_with_object(name, offset, length);
}

static void answer_command(const char *packet, const char *stop_reply) {
  unsigned long address, length;
  switch (packet[0]) {
  case '?': return append_text(&reply, "%s", stop_reply);
  case 'g': return reply_with_registers();
  case 'q': return answer_query(packet);
  case 'H': return select_thread(packet[1] == 'g' ? parse_id(packet + 2) : 0);
  case 'T': return reply_with_status(find_debugged_thread(parse_id(packet + 1)) != NULL);
  case 'Z':
  case 'z': return change_trap(packet);
  // These write registers or memory.
  case 'G':
  case 'P':
  case 'M': return append_text(&reply, "E.a replay cannot be changed");
  }
  if (sscanf(packet, "m%lx,%lx", &address, &length) == 2) reply_with_memory(address, length);
  else if (strcmp(packet, "vCont?") == 0) append_text(&reply, "vCont;c;C;s;S");
}

/*
 * Each action is ";LETTER[SIGNAL][:THREAD]", and the last may stand for all other threads. The signal is ignored: a
 * thread gets those that it would get without gdb.
 */
static struct resumption parse_resumption(const char *packet) {
  struct resumption resumption = {0};
  for (const char *action = packet; (action = strchr(action + 1, ';')) != NULL;) {
    const char *end = action + 1 + strcspn(action + 1, ":;");
    int id = *end == ':' ? MAX(0, parse_id(end + 1)) : 0;
    if (action[1] == 's' || action[1] == 'S') resumption.stepped_id = id == 0 ? selected->id : id;
    resumption.only_id = id;
  }
  return resumption;
}

/* Returns true when gdb resumes the process, and false when it leaves. Its `kill` only detaches. */
bool serve_commands(const struct thread *stopped, const char *stop_reply, struct resumption *resumption) {
  selected = stopped;
  for (const char *packet; (packet = receive_packet()) != NULL;) {
    if (starts_with(packet, "vCont;")) {
      *resumption = parse_resumption(packet);
      return true;
    }
    if (packet[0] == 'D' || starts_with(packet, "vKill")) {
      send_text("OK");
      return false;
    }
    reply.length = 0;
    answer_command(packet, stop_reply);
    send_packet(reply.data, reply.length);
  }
  return false;
}
