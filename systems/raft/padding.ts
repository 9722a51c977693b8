/**
 * Tests the size limits of the built-in Raft cluster, which workloads that write a few bytes of ASCII never reach. It
 * lengthens all keys and pads some writes, which the history does not show. A few writes are replaced by a command at
 * or beyond a limit, and are recorded as failed or indeterminate.
 */

import type { CommandOutcome } from '../../cluster/client.ts';
import { COMMANDS_AT_BOUNDS, COMMANDS_BEYOND_BOUNDS } from '../../cluster/invariants/fixed-bounds.ts';
import type { KvCommand } from '../../cluster/kv/command.ts';
import { isRead } from '../../cluster/replica/requests.ts';
import type { Json } from '../../history/operation.ts';
import { below, chance, type Draw, pick } from '../../runtime/draw.ts';
import type { CommandExecutor } from './operations.ts';
import type { Padding } from './settings.ts';

/** Characters of two to four bytes, and some that JSON escapes. */
const KEY_FILLER = 'é"\n€\\😀';
const PADDED_PPM = 100_000;
const REPLACED_PPM = 10_000;
/** The indexes of the independent draws for one write. */
const DRAW = { isPadded: 0, paddingBytes: 1, isReplaced: 2, replacement: 3 };
const REPLACED_ERROR = 'not sent: a command that tests a size limit took its place';

/** Keeps the order of keys, unless one is a prefix of another. No built-in workload scans such keys. */
const lengthen = (key: string, keyLength: number): string => key.padEnd(keyLength, KEY_FILLER);

/** Undoes `lengthen`. Any other key stays unchanged, so that the checker sees it. */
function shorten(key: string, keyLength: number): string {
  for (let end = 0; end < key.length; end++)
    if (lengthen(key.slice(0, end), keyLength) === key) return key.slice(0, end);
  return key;
}

function withShortKeys(scanned: CommandOutcome, keyLength: number): CommandOutcome {
  if (scanned.outcome !== 'ok') return scanned;
  const pairs = scanned.result as readonly (readonly [string, Json])[];
  return { ...scanned, result: pairs.map(([key, value]) => [shorten(key, keyLength), value]) };
}

/** Pads the commands of one client. The store logs the field `padding`, and ignores it. */
export function withPadding(client: CommandExecutor, { keyLength, bytesMax }: Padding, draw: Draw): CommandExecutor {
  const withLongKeys = <Step extends { readonly key: string; readonly end?: string }>(step: Step): Step => ({
    ...step,
    key: lengthen(step.key, keyLength),
    ...(step.end !== undefined && { end: lengthen(step.end, keyLength) }),
  });
  let writeCount = 0;
  const pad = (original: KvCommand): KvCommand & { readonly padding?: string } => {
    const command =
      original.f === 'txn' ? { ...original, steps: original.steps.map(withLongKeys) } : withLongKeys(original);
    if (isRead(command) || !chance(draw(++writeCount, DRAW.isPadded), PADDED_PPM)) return command;
    return { ...command, padding: '.'.repeat(below(draw(writeCount, DRAW.paddingBytes), bytesMax + 1)) };
  };
  return {
    execute(command, timeoutNs, done) {
      const sent = pad(command);
      if (sent.f === 'scan') return client.execute(sent, timeoutNs, (answer) => done(withShortKeys(answer, keyLength)));
      if (isRead(sent) || !chance(draw(writeCount, DRAW.isReplaced), REPLACED_PPM))
        return client.execute(sent, timeoutNs, done);
      client.execute(
        pick(draw(writeCount, DRAW.replacement), [...COMMANDS_AT_BOUNDS, ...COMMANDS_BEYOND_BOUNDS]),
        timeoutNs,
        (answer) =>
          done(answer.outcome === 'info' ? answer : { outcome: 'fail', error: REPLACED_ERROR, node: answer.node }),
      );
    },
  };
}
