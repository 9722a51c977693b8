/** Workloads write a few bytes of ASCII. Padding takes commands to the cluster's size limits, unseen by the history. */

import { COMMANDS_AT_BOUNDS, COMMANDS_BEYOND_BOUNDS } from '../../cluster/invariants/fixed-bounds.ts';
import type { KvCommand } from '../../cluster/kv/command.ts';
import { isRead } from '../../cluster/replica/requests.ts';
import { below, chance, type Draw, pick } from '../../seed/draw.ts';
import type { Executor } from './operations.ts';
import type { Padding } from './settings.ts';

/** Characters of two to four bytes, and some that JSON escapes. */
const KEY_FILLER = 'é"\n€\\😀';
const PADDED_PPM = 100_000;
const REPLACED_PPM = 10_000;
const REPLACED = 'not sent: a command that tests a size limit took its place';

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
  return {
    execute(command, timeoutNs, done) {
      const sent = pad(command);
      if (isRead(sent) || !chance(draw(writes, 2), REPLACED_PPM)) return client.execute(sent, timeoutNs, done);
      client.execute(pick(draw(writes, 3), [...COMMANDS_AT_BOUNDS, ...COMMANDS_BEYOND_BOUNDS]), timeoutNs, (answer) =>
        done(answer.outcome === 'info' ? answer : { outcome: 'fail', error: REPLACED, node: answer.node }),
      );
    },
  };
}
