/*
 * The tracer's seeded random numbers. Each is a pure function of the seed, a purpose and two keys, so adding a draw
 * leaves all others unchanged.
 */

#include "tracer.h"

/* The mixing function of SplitMix64. */
uint64_t mix64(uint64_t value) {
  value = (value ^ value >> 30) * 0xbf58476d1ce4e5b9;
  value = (value ^ value >> 27) * 0x94d049bb133111eb;
  return value ^ value >> 31;
}

#define GOLDEN_RATIO 0x9e3779b97f4a7c15

/* `first_id` differs for each incarnation of each node, so each of them gets other numbers. */
uint64_t draw(enum draw_purpose purpose, uint64_t key, uint64_t second_key) {
  uint64_t run = mix64(mix64((program->seed << 32 | purpose) + GOLDEN_RATIO) + program->first_id);
  return mix64(mix64(run + key * GOLDEN_RATIO) + second_key * GOLDEN_RATIO);
}

/* Fills the tracee's memory from the program's stream of random bytes. */
void write_random(const struct thread *thread, uint64_t address, size_t length) {
  uint64_t words[512];
  for (size_t done = 0; done < length; done += sizeof words) {
    size_t part = length - done < sizeof words ? length - done : sizeof words;
    for (size_t i = 0; i * sizeof *words < part; i++) words[i] = draw(DRAW_DATA, program->data_draws++, 0);
    write_memory(thread, address + done, words, part);
  }
}
