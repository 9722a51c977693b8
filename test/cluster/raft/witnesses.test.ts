/** Each planted safety bug has a witness: a schedule that breaks an invariant with the bug, but not without it. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { BUGS, findBug, rulesFor } from '../../../cluster/bugs/catalogue.ts';
import { CORRECT_RULES } from '../../../cluster/raft/rules.ts';
import { playScenario } from './scenario.ts';

const folder = new URL('./witnesses/', import.meta.url);
const names = readdirSync(folder).map((file) => file.replace(/\.txt$/, ''));

describe('a planted bug', () => {
  for (const name of names) {
    const script = readFileSync(new URL(`${name}.txt`, folder), 'utf8');

    it(`${name} is exposed by its witness, which the correct core passes`, () => {
      // The correct core also runs with the bug's aid.
      expect(playScenario(script, { ...CORRECT_RULES, ...findBug(name).aid?.raft }).violation).toBeNull();
      expect(playScenario(script, rulesFor([name]).raft).violation).not.toBeNull();
    });
  }

  it('of the core has a witness here, unless it breaks nothing but liveness', () => {
    // Bugs that also change the replica's rules have their witnesses in test/cluster/replica.
    const missing = BUGS.filter((bug) => bug.raft !== undefined && bug.replica === undefined)
      .filter((bug) => bug.breaks.some((property) => property !== 'liveness'))
      .filter((bug) => !existsSync(new URL(`${bug.name}.txt`, folder)));
    expect(missing.map((bug) => bug.name)).toEqual([]);
  });
});
