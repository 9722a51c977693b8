/* Reports the files that a node writes outside its folder. No fault reaches them, and some outlast the trial. */

#include "../supervisor.h"
#include "../files/files.h"
#include "disk.h"

/* For a write whose file is not in the folder. */
void note_written_elsewhere(struct thread *thread) {
  struct copy copy = copy_of(thread->process, argument(thread, 0));
  struct stat status;
  if (thread->retries || copy.type != S_IFREG || fstat(copy.descriptor, &status) != 0 || status.st_nlink == 0) return;
  char link[32], path[PATH_MAX] = "", inside[PATH_MAX];
  snprintf(link, sizeof link, "/proc/self/fd/%d", copy.descriptor);
  if (readlink(link, path, sizeof path - 1) <= 0 || path_in_folder(path, inside)) return;
  enum origin origin = origin_of_file(path);
  if (origin == OF_MACHINE) return;
  to_shown(path, path);
  report_with_data(FILE_ELSEWHERE, path, origin != OF_TRIAL, 0, 0);
}
