/** Names what may keep a program from repeating on this machine. */

import { because, type Reason } from '../../../history/reasons/reason.ts';
import { Supervisor } from './bridge.ts';

const ADDR_NO_RANDOMIZE = 0x40000;
const SHOW_LAYOUT =
  'read flags </proc/self/personality; read level </proc/sys/kernel/randomize_va_space; echo "$flags $level"';

const RANDOM_ADDRESSES =
  'memory addresses are random here, because personality(ADDR_NO_RANDOMIZE) is refused; ' +
  'in Docker, allow it in a seccomp profile, or add --security-opt seccomp=unconfined';

/** The sources of chance that the simulator controls elsewhere, but not on this machine. The likeliest comes first. */
export async function uncontrolledHere(): Promise<string[]> {
  return (await hasRandomAddresses()) ? [RANDOM_ADDRESSES] : [];
}

export async function unrepeatable(difference: string): Promise<Reason> {
  const [suspect] = await uncontrolledHere();
  return because('program-unrepeatable', { difference, ...(suspect !== undefined && { suspect }) });
}

async function hasRandomAddresses(): Promise<boolean> {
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
