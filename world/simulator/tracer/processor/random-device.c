/*
 * C++'s std::random_device uses the processor's random instructions, which many machines cannot hide. So wherever a
 * process loads the function of libstdc++ that draws the number, we replace it, in memory, by one that asks the kernel.
 * A preloaded library would miss programs that are linked statically.
 */

#include "../tracer.h"

#define SYMBOL "_ZNSt13random_device9_M_getvalEv"
#define CODE_BYTES (sizeof RANDOM_FUNCTION - 1)

static struct function_location locate_random_device(const char *path) {
  struct function_location absent = {0}, location = CODE_BYTES == 0 ? absent : locate_function(path, SYMBOL);
  return location.size > CODE_BYTES ? location : absent;
}

/* For the program's own file, which the kernel has loaded so that it begins to run at `entry`. */
void replace_random_device(const struct thread *thread, uint64_t entry) {
  char path[64];
  snprintf(path, sizeof path, "/proc/%d/exe", thread->tid);
  struct function_location location = locate_random_device(path);
  if (location.offset != 0) write_code(thread, entry + location.from_entry, RANDOM_FUNCTION, CODE_BYTES);
}

/* For a library. */
struct patch build_random_device_patch(const char *path) {
  uint64_t offset = locate_random_device(path).offset;
  return (struct patch){offset, offset == 0 ? 0 : CODE_BYTES, RANDOM_FUNCTION};
}
