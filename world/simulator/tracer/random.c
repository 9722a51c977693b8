/* Seeded numbers. Each is a function of its purpose and its keys, so one more draw leaves all others as they were. */

#include "supervisor.h"

/* The mixing function of SplitMix64. */
uint64_t mixed(uint64_t value) {
  value = (value ^ value >> 30) * 0xbf58476d1ce4e5b9;
  value = (value ^ value >> 27) * 0x94d049bb133111eb;
  return value ^ value >> 31;
}

#define GOLDEN_RATIO 0x9e3779b97f4a7c15

/* The first id tells apart all runs of all nodes in a trial. */
uint64_t draw(enum purpose purpose, uint64_t key, uint64_t second_key) {
  uint64_t run = mixed(mixed((program->seed << 32 | purpose) + GOLDEN_RATIO) + program->first_id);
  return mixed(mixed(run + key * GOLDEN_RATIO) + second_key * GOLDEN_RATIO);
}

void write_random(const struct thread *thread, uint64_t address, size_t length) {
  uint64_t words[512];
  for (size_t done = 0; done < length; done += sizeof words) {
    size_t part = length - done < sizeof words ? length - done : sizeof words;
    for (size_t at = 0; at * sizeof *words < part; at++) words[at] = draw(DATA, program->data_draws++, 0);
    write_memory(thread, address + done, words, part);
  }
}
