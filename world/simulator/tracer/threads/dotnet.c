/* What the runtime of .NET needs. */

#include "../supervisor.h"

/*
 * It times several loops, and lengthens each until it takes up to this long. Code takes no virtual time, so with
 * readings that lie closer together it would never finish.
 */
#define READING_NS (4 * US)

/* `link` leads to a file whose code the program maps. */
void notice_dotnet(const char *link) {
  char path[PATH_MAX] = "";
  if (readlink(link, path, sizeof path - 1) > 0 && strcmp(basename(path), "libcoreclr.so") == 0)
    program->clock->extra_step_ns = READING_NS;
}

/* It offers a socket and two named pipes to debuggers, and runs without them. */
bool is_for_dotnet_tools(const char *path) {
  return strstr(path, "/dotnet-diagnostic-") != NULL || strstr(path, "/clr-debug-pipe-") != NULL;
}
