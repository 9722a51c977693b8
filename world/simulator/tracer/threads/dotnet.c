/* Special cases that let the .NET runtime start under the tracer. */

#include "../tracer.h"

/*
 * The time between two clock readings. .NET calibrates several loops by lengthening each until it takes up to this
 * long. Code takes no virtual time, so with readings that lie closer together it would never finish.
 */
#define READING_NS (4 * US)

/* `link` leads to a file whose code the program maps. */
void detect_dotnet(const char *link) {
  char path[PATH_MAX] = "";
  if (readlink(link, path, sizeof path - 1) > 0 && strcmp(basename(path), "libcoreclr.so") == 0)
    program->clock->extra_step_ns = READING_NS;
}

/* .NET offers a socket and two named pipes to debuggers, and still runs if it cannot create them. */
bool is_dotnet_diagnostics_path(const char *path) {
  return strstr(path, "/dotnet-diagnostic-") != NULL || strstr(path, "/clr-debug-pipe-") != NULL;
}
