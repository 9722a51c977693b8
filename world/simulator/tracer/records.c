/*
 * A server's network and disk are modelled in the TypeScript simulator. Records are the binary messages to and from
 * those models, and travel with each request and reply (programs/records.ts). This file dispatches the incoming ones,
 * and collects the outgoing ones.
 */

#include "tracer.h"
#include "disk/disk.h"
#include "files/files.h"

struct bytes step_records;

static record_handler *const RECORD_HANDLERS[] = {
    // What arrives at its sockets
    [SUBJECT_NETWORK] = on_socket_event,
    // Which folder to watch, and how the disk behaves
    [SUBJECT_DISK] = on_disk_command,
    // The paths under which it sees folders
    [SUBJECT_MACHINE] = on_view_record,
    // The call at which it must halt
    [SUBJECT_CRASH_POINT] = on_crash_point_record,
    // Whether its wall clock is shifted
    [SUBJECT_OBSERVATION] = on_clock_shift_record,
    // That I/O events must be recorded
    [SUBJECT_IO] = on_io_record,
    // That it must get SIGTERM
    [SUBJECT_CLOSING] = on_closing_record,
    // That a crash site need no longer end the step
    [SUBJECT_ROUTINE_SITE] = on_routine_site_record,
};

/* Adds a record to the reply. Returns where the caller must write its data, which is valid until the next record. */
char *emit_record(struct record record) {
  record.at_ns = now();
  reserve_bytes(&step_records, sizeof record + record.length);
  char *data = mempcpy(step_records.data + step_records.length, &record, sizeof record);
  step_records.length += sizeof record + record.length;
  return data;
}

void dispatch_records(const char *bytes, size_t length) {
  struct record record;
  for (const char *next = bytes; next < bytes + length; next += sizeof record + record.length) {
    memcpy(&record, next, sizeof record);
    RECORD_HANDLERS[record.subject](&record, next + sizeof record);
  }
}
