/** Workloads write a few bytes of ASCII. Padding takes commands to the cluster's size limits, unseen by the history. */

import type { KvCommand } from '../../cluster/kv/command.ts';
import { isRead } from '../../cluster/replica/requests.ts';
import { below, chance, type Draw } from '../../seed/draw.ts';
import type { Executor } from './operations.ts';
import type { Padding } from './settings.ts';

/** Characters of two to four bytes, and some that JSON escapes. */
const KEY_FILLER = 'é"\n€\\😀';
const PADDED_PPM = 100_000;

/** Pads the commands of one client. The store logs the field `padding`, and ignores it. */
export function padded(client: Executor, { keyLength, bytesMax }: Padding, draw: Draw): Executor {
  const withLongKey = <Step extends { readonly key: string }>(step: Step): Step => ({
    ...step,
    key: step.key.padEnd(keyLength, KEY_FILLER),
  });
  let writes = 0;
  const pad = (plain: KvCommand): KvCommand & { readonly padding?: string } => {
    const command = plain.f === 'txn' ? { ...plain, steps: plain.steps.map(withLongKey) } : withLongKey(plain);
    if (isRead(command) || !chance(draw(++writes, 0), PADDED_PPM)) return command;
    return { ...command, padding: '.'.repeat(below(draw(writes, 1), bytesMax + 1)) };
  };
  return { execute: (command, timeoutNs, done) => client.execute(pad(command), timeoutNs, done) };
}
