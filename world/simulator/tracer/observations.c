/*
 * Reports two facts about a server that the simulator (servers/observations.ts) cannot tell from its network or disk:
 * that it has read a wall clock which a fault had shifted, and that it left processes behind when it exited.
 */

#include "tracer.h"

/* The simulator's message says whether the wall clock is shifted from now on. If so, its next reading is reported. */
void on_clock_shift_record(const struct record *record, const char *data) {
  (void)data;
  program->has_unread_shift = record->values[0] != 0;
  program->reading_before_shift_ns = program->clock->last_wall_reading_ns;
}

/* Call this each time the program has run, and before its remaining processes are killed. */
void report_observations(void) {
  if (!is_server() || program->clock == NULL) return;
  // Each reading of the wall clock increases this field in shared memory, and nothing else changes it.
  bool has_read_wall_clock = program->clock->last_wall_reading_ns != program->reading_before_shift_ns;
  if (program->has_unread_shift && has_read_wall_clock) {
    program->has_unread_shift = false;
    emit_record((struct record){.subject = SUBJECT_OBSERVATION, .kind = OBSERVATION_READ_SHIFTED_CLOCK});
  }
  if (program->outcome == OUTCOME_EXITED && has_living_process())
    emit_record((struct record){.subject = SUBJECT_OBSERVATION, .kind = OBSERVATION_LEFT_PROCESSES});
}
