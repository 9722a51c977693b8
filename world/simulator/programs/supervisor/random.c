/* Seeded numbers: one stream for the bytes that the program asks for, and one for the order of its threads. */

#include "supervisor.h"

/* The mixing function of SplitMix64. */
static uint64_t mixed(uint64_t value) {
  value = (value ^ value >> 30) * 0xbf58476d1ce4e5b9;
  value = (value ^ value >> 27) * 0x94d049bb133111eb;
  return value ^ value >> 31;
}

/* The ids tell apart all runs of all nodes in a trial, even if their seeds should be equal. */
static uint64_t draw(uint64_t stream, uint64_t which) {
  uint64_t key = mixed((program->seed << 32 | (uint64_t)program->first_id << 1) + stream);
  return mixed(key + which * 0x9e3779b97f4a7c15);
}

uint64_t draw_order(void) { return draw(0, program->order_draws++); }

void write_random(const struct thread *thread, uint64_t address, size_t length) {
  uint64_t words[512];
  for (size_t done = 0; done < length; done += sizeof words) {
    size_t part = length - done < sizeof words ? length - done : sizeof words;
    for (size_t at = 0; at * sizeof *words < part; at++) words[at] = draw(1, program->data_draws++);
    write_memory(thread, address + done, words, part);
  }
}
