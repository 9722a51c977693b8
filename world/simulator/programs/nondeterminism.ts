/**
 * When two simulated runs of one seed differ, this builds the reason for the user. It names the sources of
 * nondeterminism that the tracer cannot remove on this machine: address randomization and some CPU instructions.
 */

import { basename } from 'node:path';
import { because, type Reason } from '../../../history/reasons/reason.ts';
import { findUnhiddenInstructions, type InstructionKind } from './instructions.ts';
import type { LoadedFile } from './loaded-files.ts';
import { Tracer } from './tracer.ts';

const ADDR_NO_RANDOMIZE = 0x40000;
const PRINT_ASLR_SETTINGS =
  'read flags </proc/self/personality; read level </proc/sys/kernel/randomize_va_space; echo "$flags $level"';

export const RANDOM_ADDRESSES_HINT =
  'memory addresses are random here, because personality(ADDR_NO_RANDOMIZE) is refused; ' +
  'in Docker, allow it in a seccomp profile, or add --security-opt seccomp=unconfined';

export const UNHIDDEN_INSTRUCTION_HINTS: Readonly<Record<InstructionKind, string>> = {
  random: "the processor's random instructions (RDRAND), which this machine cannot hide",
  counter: "the processor's counter, which Linux on arm64 can hide only from version 6.12",
};

/** Runs a shell under the tracer, in slot 0 at virtual time 0, and has it print whether ASLR applies to it. */
export async function hasRandomAddresses(): Promise<boolean> {
  const tracer = await Tracer.acquire();
  try {
    tracer.start(0, {
      command: ['/bin/sh', '-c', PRINT_ASLR_SETTINGS],
      environment: [],
      directory: '/',
      seed: 0,
      run: 0,
    });
    const [personalityHex, aslrLevel] = String(tracer.step(0, 0, 0, '').output)
      .trimEnd()
      .split(' ');
    return Boolean(personalityHex) && aslrLevel !== '0' && (Number(`0x${personalityHex}`) & ADDR_NO_RANDOMIZE) === 0;
  } finally {
    tracer.kill(0);
    tracer.release();
  }
}

/** `difference` says how two runs of one seed differed. */
export async function explainNondeterminism(
  difference: string,
  loaded: readonly LoadedFile[] = [],
  likelyCause?: string,
): Promise<Reason> {
  const found = findUnhiddenInstructions(loaded.map(({ file }) => file));
  const suspect = [
    ...(likelyCause === undefined ? [] : [likelyCause]),
    ...((await hasRandomAddresses()) ? [RANDOM_ADDRESSES_HINT] : []),
    ...(found === null ? [] : [`${basename(found.file)} seems to use ${UNHIDDEN_INSTRUCTION_HINTS[found.kind]}`]),
  ].join('. Also, ');
  return because('program-unrepeatable', { difference, ...(suspect !== '' && { suspect }) });
}
