/** Builds the findings of the model `watch`. */

import { isWatch } from '../../../history/declarations/watches.ts';
import { mentionProcess } from '../../../history/notation.ts';
import type { Json, Operation } from '../../../history/operation.ts';
import type { AnomalyFacts } from '../../../history/schemas/anomaly-facts.ts';
import { classifyAs, formatBriefly } from '../../explain/detection.ts';
import type { WATCH_KINDS } from '../../explain/kinds/watches.ts';
import type { Finding } from '../user/user-model.ts';

export interface FeedChange {
  readonly key: string | null;
  readonly value: Json;
}

export const describeChange = ({ key, value }: FeedChange): string =>
  value === null ? `the delete of ${key}` : `the write of ${formatBriefly(value)} to ${key}`;

interface Roles {
  readonly read: Operation;
  readonly other?: Operation;
  readonly later?: Operation;
}

/** `premises` are the further operations that the proof needs. */
export function buildWatchFinding(
  kind: keyof typeof WATCH_KINDS,
  roles: Roles,
  change: FeedChange,
  facts: AnomalyFacts,
  premises: readonly Operation[] = [],
): Finding {
  const { read, other = read, later = read } = roles;
  const further = [...new Set(premises)].filter((operation) => ![read, other, later].includes(operation));
  const found = classifyAs(kind, Object.fromEntries(Object.entries(roles).map(toIndex)), {
    change: describeChange(change),
    ...(!isWatch(other) && { isShownByWrite: true }),
    ...facts,
    ...(further.length > 0 && { premises: further.map(({ index }) => index) }),
  });
  return {
    text: `No feed fits both the ${read.f} of ${mentionProcess(read.process)} and what is known of ${describeChange(change)}.`,
    operations: [...new Set([...further, other, later].filter((operation) => operation !== read)), read],
    found,
  };
}

const toIndex = ([role, { index }]: [string, Operation]) => [role, index];
