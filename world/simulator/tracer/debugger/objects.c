/*
 * The objects that gdb reads with "qXfer": the threads, the auxiliary vector, which tells where the executable was
 * loaded, and the shared libraries. gdb could find those itself, but only under their virtual paths.
 */

#include "debugger.h"
#include "../files/files.h"

#include <link.h>

#define AUXV_ENTRIES_MAX 64
/* The list of a program with damaged memory may have no end. */
#define LIBRARIES_MAX 4096

/* gdb refuses a whole document if it is not valid UTF-8, and the kernel may cut a thread's name within a character. */
static void append_name(struct bytes *xml, const char *name, bool is_ascii_only) {
  append_text(xml, " name=\"");
  for (const unsigned char *next = (const unsigned char *)name; *next >= ' '; next++)
    append_text(xml, strchr("<>&\"", *next) ? "&#%d;" : "%c", is_ascii_only && *next > '~' ? '?' : *next);
  append_text(xml, "\"");
}

static void list_threads(struct bytes *xml) {
  append_text(xml, "<threads>");
  // gdb numbers them in this order, so the oldest comes first.
  for (int id = program->first_id; id < program->first_id + program->ids_used; id++) {
    const struct thread *thread = find_debugged_thread(id);
    if (thread == NULL) continue;
    char name[32];
    read_proc(thread->tid, "comm", name, sizeof name);
    append_text(xml, "<thread id=\"%x\"", id);
    append_name(xml, name, true);
    append_text(xml, "/>");
  }
  append_text(xml, "</threads>");
}

static void read_auxv(struct bytes *auxv) {
  size_t length = AUXV_ENTRIES_MAX * sizeof(Elf64_auxv_t);
  reserve_bytes(auxv, length);
  read_proc(debuggee->pid, "auxv", auxv->data, length);
  auxv->length = length;
}

static uint64_t read_auxv_value(uint64_t type) {
  Elf64_auxv_t entries[AUXV_ENTRIES_MAX];
  read_proc(debuggee->pid, "auxv", (char *)entries, sizeof entries);
  for (size_t i = 0; i < COUNT_OF(entries); i++)
    if (entries[i].a_type == type) return entries[i].a_un.a_val;
  return 0;
}

/* Returns 0 for an executable that is linked statically. */
static uint64_t find_dynamic_section(const struct thread *thread) {
  uint64_t headers = read_auxv_value(AT_PHDR), count = read_auxv_value(AT_PHNUM), load_bias = 0;
  Elf64_Phdr header;
  for (size_t i = 0; i < count && read_memory(thread, headers + i * sizeof header, &header, sizeof header); i++) {
    if (header.p_type == PT_PHDR) load_bias = headers - header.p_vaddr;
    if (header.p_type == PT_DYNAMIC) return load_bias + header.p_vaddr;
  }
  return 0;
}

/* Returns the address of the dynamic linker's `r_debug`, or 0. */
static uint64_t find_linker_state(const struct thread *thread) {
  Elf64_Dyn entry;
  uint64_t address = find_dynamic_section(thread);
  for (; read_memory(thread, address, &entry, sizeof entry) && entry.d_tag != DT_NULL; address += sizeof entry)
    if (entry.d_tag == DT_DEBUG) return entry.d_un.d_ptr;
  return 0;
}

static void append_library(struct bytes *xml, const struct thread *thread, uint64_t linker_state, uint64_t address,
                           struct link_map library) {
  char name[PATH_MAX];
  struct resolved_path file;
  // The vDSO has a name, but no path.
  if (read_path(thread, (uint64_t)library.l_name, name) != 0 || strchr(name, '/') == NULL) return;
  if (resolve_path(thread, AT_FDCWD, name, LOOKUP_FOLLOW, &file) != 0) return;
  append_text(xml, "<library");
  append_name(xml, file.is_native && name[0] == '/' ? name : file.real_path, false);
  append_text(xml, " lmid=\"%#lx\"", linker_state);
  append_text(xml, " lm=\"%#lx\" l_addr=\"%#lx\" l_ld=\"%#lx\"/>", address, library.l_addr, (uint64_t)library.l_ld);
}

static void list_libraries(struct bytes *xml, const struct thread *thread) {
  append_text(xml, "<library-list-svr4 version=\"1.0\">");
  struct link_map library;
  struct r_debug debug;
  uint64_t linker_state = find_linker_state(thread);
  read_memory(thread, linker_state, &debug, sizeof debug);
  // The list begins with the executable.
  uint64_t address = (uint64_t)debug.r_map;
  for (int i = 0; i < LIBRARIES_MAX && read_memory(thread, address, &library, sizeof library); i++) {
    if (i > 0) append_library(xml, thread, linker_state, address, library);
    address = (uint64_t)library.l_next;
  }
  append_text(xml, "</library-list-svr4>");
}

/* Returns false for an unknown name. */
bool read_object(const struct thread *thread, const char *name, struct bytes *object) {
  if (strcmp(name, "threads") == 0) list_threads(object);
  else if (strcmp(name, "auxv") == 0) read_auxv(object);
  else if (strcmp(name, "libraries-svr4") == 0) list_libraries(object, thread);
  return object->length > 0;
}
