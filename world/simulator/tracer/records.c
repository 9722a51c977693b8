/* A server's network and disk are modelled in the simulator. Each step exchanges records with it (records.ts). */

#include "supervisor.h"
#include "disk/disk.h"
#include "files/files.h"

struct bytes step_records;

static record_taker *const TAKERS[] = {
    // What arrives at its sockets
    [NETWORK] = take_network_record,
    // Which folder to watch, and how the disk behaves
    [DISK] = take_disk_order,
    // The paths under which it sees folders
    [MACHINE] = take_mount,
    // The call at which it must halt
    [CRASH_POINT] = take_crash_point,
    // Whether its wall clock is shifted
    [OBSERVATION] = take_shift,
};

/* Returns the place for the record's data, which is valid until the next record. */
char *emit(struct record record) {
  record.at_ns = now();
  reserve(&step_records, sizeof record + record.length);
  char *data = mempcpy(step_records.data + step_records.length, &record, sizeof record);
  step_records.length += sizeof record + record.length;
  return data;
}

void take_records(const char *bytes, size_t length) {
  struct record record;
  for (const char *next = bytes; next < bytes + length; next += sizeof record + record.length) {
    memcpy(&record, next, sizeof record);
    TAKERS[record.subject](&record, next + sizeof record);
  }
}
