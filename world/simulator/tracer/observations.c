/* What the world must know about a server, and cannot tell from its network or its disk (servers/observations.ts). */

#include "supervisor.h"

enum observation { READ_SHIFTED_CLOCK, LEFT_PROCESSES };

/* Says whether the wall clock is shifted from this step on. Its first reading is then reported. */
void take_shift(const struct record *record, const char *data) {
  (void)data;
  program->has_unread_shift = record->values[0] != 0;
  program->wall_ns_at_shift = program->clock->wall_ns;
}

static bool has_living_process(void) {
  EACH(process, program->processes) if (!process->has_ended) return true;
  return false;
}

/* Call this after a step, and before what is left of the program is killed. */
void report_observations(void) {
  if (!is_server() || program->clock == NULL) return;
  if (program->has_unread_shift && program->clock->wall_ns != program->wall_ns_at_shift) {
    program->has_unread_shift = false;
    emit((struct record){.subject = OBSERVATION, .kind = READ_SHIFTED_CLOCK});
  }
  if (program->outcome == EXITED && has_living_process())
    emit((struct record){.subject = OBSERVATION, .kind = LEFT_PROCESSES});
}
