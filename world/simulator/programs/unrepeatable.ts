/** Names what may keep a program from repeating on this machine. */

import { basename } from 'node:path';
import { because, type Reason } from '../../../history/reasons/reason.ts';
import { Supervisor } from './bridge.ts';
import { type InstructionKind, unhiddenInstructions } from './instructions.ts';
import type { LoadedFile } from './loaded-files.ts';

const ADDR_NO_RANDOMIZE = 0x40000;
const SHOW_LAYOUT =
  'read flags </proc/self/personality; read level </proc/sys/kernel/randomize_va_space; echo "$flags $level"';

export const RANDOM_ADDRESSES =
  'memory addresses are random here, because personality(ADDR_NO_RANDOMIZE) is refused; ' +
  'in Docker, allow it in a seccomp profile, or add --security-opt seccomp=unconfined';

export const UNHIDDEN: Readonly<Record<InstructionKind, string>> = {
  random: "the processor's random instructions (RDRAND), which this machine cannot hide",
  counter: "the processor's counter, which Linux on arm64 can hide only from version 6.12",
};

export async function hasRandomAddresses(): Promise<boolean> {
  const supervisor = await Supervisor.take();
  try {
    supervisor.start(0, { command: ['/bin/sh', '-c', SHOW_LAYOUT], environment: [], directory: '/', seed: 0, run: 0 });
    const [flags, level] = String(supervisor.step(0, 0, 0, '').output)
      .trimEnd()
      .split(' ');
    return Boolean(flags) && level !== '0' && (Number(`0x${flags}`) & ADDR_NO_RANDOMIZE) === 0;
  } finally {
    supervisor.kill(0);
    supervisor.giveBack();
  }
}

/** `difference` says how two runs of one seed differed. */
export async function unrepeatable(
  difference: string,
  loaded: readonly LoadedFile[] = [],
  likelyCause?: string,
): Promise<Reason> {
  const found = unhiddenInstructions(loaded.map(({ file }) => file));
  const suspect = [
    ...(likelyCause === undefined ? [] : [likelyCause]),
    ...((await hasRandomAddresses()) ? [RANDOM_ADDRESSES] : []),
    ...(found === null ? [] : [`${basename(found.file)} seems to use ${UNHIDDEN[found.kind]}`]),
  ].join('. Also, ');
  return because('program-unrepeatable', { difference, ...(suspect !== '' && { suspect }) });
}
