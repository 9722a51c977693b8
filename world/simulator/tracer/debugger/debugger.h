/*
 * A stub of gdb's remote protocol, for `ordeal repro --debug` and for stacks. A process can have only one tracer, so
 * gdb cannot attach by itself. It follows one process, and can stop and read it but not change it, so the trace stays
 * the same.
 */

#include "../tracer.h"

#define PACKET_BYTES_MAX 0x4000

/* The process that gdb follows, or null. */
extern struct process *debuggee;

#define EACH_DEBUGGED_THREAD(item) \
  EACH(item, debuggee->program->threads) if (item->process == debuggee && item->state != DEAD)

/* How gdb wants the process to go on. Threads have their virtual ids, and 0 is none. */
struct resumption {
  int stepped_id;
  /* gdb believes that all other threads stand still. They do not, because that would change the schedule. */
  int only_id;
};

/* connection.c */
void await_gdb(int64_t point, pid_t stopped);
void close_gdb(void);
const char *receive_packet(void);
bool has_gdb_interrupted(void);
void append_text(struct bytes *, const char *format, ...) __attribute__((format(printf, 2, 3)));
void append_hex(struct bytes *, const void *data, size_t length);
void send_packet(const char *data, size_t length);
void print_in_gdb(const char *line);
static inline void send_text(const char *text) { send_packet(text, strlen(text)); }

/* commands.c */
struct thread *find_debugged_thread(int id);
bool serve_commands(const struct thread *stopped, const char *stop_reply, struct resumption *);

/* objects.c */
bool read_object(const struct thread *, const char *name, struct bytes *object);

/* traps.c */
void open_traps(void);
void close_traps(void);
size_t read_debuggee(uint64_t address, void *to, size_t length);
bool has_breakpoint(uint64_t address);
bool set_breakpoint(uint64_t address, bool is_set);
bool add_watchpoint(const struct thread *, uint64_t address, size_t length);
void remove_watchpoint(uint64_t address, size_t length);
uint64_t take_changed_watchpoint(void);
void arm_traps(const struct thread *, bool with_breakpoints);
void disarm_traps(const struct thread *, int status);
