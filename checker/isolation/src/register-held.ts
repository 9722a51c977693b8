/** Decides the levels under a given version order, which provides as much information as a list history does. */

import { circlesIn, firstOf } from './circle-levels.ts';
import { type Edges, WR, WW } from './edges.ts';
import { type BrokenFrom, closed, type From, NEVER } from './levels.ts';
import { timeKinds } from './oracle.ts';
import { findReached, type Overwritten } from './reach.ts';
import { INITIAL, type RegisterVersions } from './register-versions.ts';
import { withSessions } from './sessions.ts';
import type { Writes } from './writes.ts';

/** @param edges the edges implied by `order` */
export const brokenInOrder = (
  edges: Edges,
  writes: Writes,
  versions: RegisterVersions,
  order: readonly Int32Array[],
): BrokenFrom => {
  const circles = circlesIn(edges);
  const held = Math.max(circles.prefix, circles['parallel-snapshot-isolation']) as From;
  if (held === NEVER) return closed({ ...circles, causal: NEVER, 'read-atomic': NEVER });
  const overwritten = overwrittenVersions(writes, versions, order);
  const sight = withSessions(edges);
  const seen = (isTransitive: boolean): From =>
    firstOf(
      (strength) =>
        findReached(sight, overwritten, { kinds: WR | timeKinds(strength), orderedBy: WW, isTransitive }) !== null,
      held,
    );
  return closed({ ...circles, 'read-atomic': seen(false), causal: seen(true) });
};

const overwrittenVersions = (
  { owner }: Writes,
  { reads }: RegisterVersions,
  order: readonly Int32Array[],
): Overwritten => {
  const place = new Map<number, number>();
  for (const versions of order) for (const [at, version] of versions.entries()) place.set(version, at);
  const found = new Map<string, { readonly key: number; readonly next: number; readonly readers: number[] }>();
  for (const { transaction, key, version } of reads) {
    const next = version === INITIAL ? 0 : place.get(version)! + 1;
    const name = `${key} ${next}`;
    const same = found.get(name);
    if (same === undefined) found.set(name, { key, next, readers: [transaction] });
    else same.readers.push(transaction);
  }
  const all = [...found.values()];
  return {
    count: all.length,
    readers: (version) => all[version]!.readers,
    writers(version, each) {
      const { key, next } = all[version]!;
      const versions = order[key]!;
      for (let at = next; at < versions.length; at++) if (!each(owner[versions[at]!]!)) return;
    },
  };
};
