/* Reports the files that a node writes outside its folder. No fault reaches them, and some outlast the trial. */

#include "../supervisor.h"
#include "../files/files.h"
#include "disk.h"

/* Does nothing for a file in the folder, a device, or a file that has no name. */
void note_changed_elsewhere(const char *real_path) {
  char path[PATH_MAX];
  struct stat status;
  if (path_in_folder(real_path, path) || stat(real_path, &status) != 0 || !S_ISREG(status.st_mode)) return;
  enum origin origin = origin_of_file(real_path);
  if (origin == OF_MACHINE) return;
  to_shown(real_path, path);
  report_with_data(FILE_ELSEWHERE, path, origin != OF_TRIAL, 0, 0);
}

void note_written_elsewhere(struct thread *thread) {
  struct copy copy = copy_of(thread->process, argument(thread, 0));
  if (thread->retries || copy.type != S_IFREG) return;
  char link[32], real_path[PATH_MAX] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", copy.descriptor);
  if (readlink(link, real_path, sizeof real_path - 1) > 0) note_changed_elsewhere(real_path);
}
