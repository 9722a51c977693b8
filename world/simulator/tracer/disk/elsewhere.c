/*
 * Reports the files that a node writes outside its data folder, so that the simulator can warn about them: no disk
 * fault reaches them, and some outlast the trial.
 */

#include "../tracer.h"
#include "../files/files.h"
#include "disk.h"

/* Does nothing for a file in the folder, a device, or a file that has no name. */
void note_changed_elsewhere(const char *real_path) {
  char path[PATH_MAX];
  struct stat status;
  if (to_node_path(real_path, path) || stat(real_path, &status) != 0 || !S_ISREG(status.st_mode)) return;
  enum origin origin = origin_of_file(real_path);
  // Files that describe the machine, as in /proc, hold no data of the node.
  if (origin == ORIGIN_MACHINE) return;
  to_virtual_path(real_path, path);
  // Only the trial's own temporary folders are removed afterwards.
  bool outlasts_trial = origin != ORIGIN_TRIAL;
  report_with_data(REPORT_ELSEWHERE, path, outlasts_trial, 0, 0);
}

/* For one of our own descriptors. */
void note_descriptor_written_elsewhere(int descriptor) {
  char link[32], real_path[PATH_MAX] = "";
  snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
  if (readlink(link, real_path, sizeof real_path - 1) > 0) note_changed_elsewhere(real_path);
}

void note_written_elsewhere(struct thread *thread) {
  struct fd_copy copy = get_fd_copy(thread->process, argument(thread, 0));
  if (thread->is_retrying || copy.type != S_IFREG || copy.kind == MEMORY_FILE) return;
  note_descriptor_written_elsewhere(copy.descriptor);
}
