import { describe, expect, it } from 'vitest';
import type { Json } from '../../history/operation.ts';
import type { Fault, NemesisContext } from '../../nemesis/fault.ts';
import { power } from '../../nemesis/faults/machine/power.ts';
import { LinkTable } from '../../nemesis/links.ts';
import { LostNodes } from '../../nemesis/lost-nodes.ts';
import { FAULTS } from '../../nemesis/registry.ts';
import { draws } from '../../runtime/draw.ts';
import { ADMIN_ABILITIES, type NodeStatus, type Operator } from '../../world/operator.ts';
import { allLinks, type Done, type Evidence, type LinkCounts, type World } from '../../world/world.ts';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const SECOND = 1_000_000_000;

/** A cluster that ignores every action, with its own clock. */
function deafWorld(counted: Partial<LinkCounts> = {}) {
  let now = 0;
  let counts = 0;
  const waiting: { at: number; fire: () => void }[] = [];
  const after = (delayNs: number, fire: () => void): (() => void) => {
    const event = { at: now + delayNs, fire };
    waiting.push(event);
    return () => {
      if (waiting.includes(event)) waiting.splice(waiting.indexOf(event), 1);
    };
  };
  const says =
    (evidence: Evidence) =>
    (...given: unknown[]) =>
      after(0, () => (given.at(-1) as Done)(evidence));
  const status = { term: 1, voters: NODES, firstIndex: 1, lastIndex: 9, commitIndex: 9 };
  const world: World = {
    kind: 'simulator',
    crashes: { kill: says({ pid: 7, gone: false }), restart: says({ served: true }) },
    pauses: { pause: says({ processState: 'R', state: 'running' }), resume: says({ state: 'running' }) },
    timerClocks: { set: says({ acknowledged: false }), reset: says({ acknowledged: false }) },
    wallClocks: { shift() {}, observe: says({ seen: false }) },
    hostDisks: { set: says({ acknowledged: false }), flipBit: says({ flipped: false }) },
    fileSystems: {
      setFault: says({ slowed: 0, refused: 0 }),
      counts: says({}),
      noteRecovery() {},
      damage: says({ damaged: false }),
    },
    power: { stallSyncs: says({}), cut: says({ writes: 0 }) },
    wipe: says({ wiped: false }),
    clock: { now: () => now, after },
    nodes: NODES,
    view: (id: string) => ({ id, state: 'running' }),
    links: {
      abilities: ['close', 'delay', 'messages'],
      set: says({}),
      addFilter: () => says({ lost: 0, held: 0 }),
      counts: (done: (counts: readonly LinkCounts[]) => void) => {
        const none = { sent: 0, delivered: 0, dropped: 0, delayed: 0, duplicated: 0, reordered: 0 };
        // The counters grow with each read.
        const times = counts++;
        const grown = Object.fromEntries(Object.entries(counted).map(([name, by]) => [name, (by as number) * times]));
        after(0, () => done(allLinks(NODES).map((link) => ({ ...link, ...none, ...grown }))));
      },
    },
  };
  const operator: Operator = {
    abilities: ADMIN_ABILITIES,
    status: (id): NodeStatus => ({ ...status, role: id === 'n1' ? 'leader' : 'follower' }),
    ask: (_node, _order, _timeoutNs, done) =>
      void after(0, () => done({ accepted: false, message: 'no', leader: null })),
  };
  const run = (untilNs: number): void => {
    for (;;) {
      waiting.sort((a, b) => a.at - b.at);
      const next = waiting[0];
      if (next === undefined || next.at > untilNs) return;
      waiting.shift();
      now = Math.max(now, next.at);
      next.fire();
    }
  };
  return { world, operator, run };
}

/** Runs a fault for one second and heals it. Returns whether it claims an effect, or null if it never started. */
function claims(
  fault: Fault,
  which: number,
  counted?: Partial<LinkCounts>,
  changes?: Partial<Operator>,
): boolean | null {
  const { name } = fault;
  const { world, operator, run } = deafWorld(counted);
  const lostNodes = new LostNodes();
  const field: NemesisContext = {
    world,
    operator: { ...operator, ...changes },
    initialMembers: NODES,
    links: new LinkTable(world),
    lostNodes,
  };
  const asked = fault.paramsSchema.parse(fault.draw(draws(3, name), which, NODES)) as Json;
  let bit: boolean | null | undefined;
  fault.begin(field, asked, (active) => {
    if (active === null) bit = null;
    else
      world.clock.after(SECOND, () =>
        active.heal((effect) => {
          bit = effect.tookEffect;
        }),
      );
  });
  run(100 * SECOND);
  if (bit === undefined) throw new Error(`${name} neither began nor was healed`);
  return bit;
}

describe('what a fault claims', () => {
  // Nothing is awaited, so this also shows that each fault runs on the trial's clock alone.
  it.each([...FAULTS.values(), power].flatMap((fault) => (fault.variant ? [fault, fault.variant] : fault)))(
    '$name claims no effect if all its actions are ignored',
    (fault) => {
      for (let which = 0; which < 8; which++) expect([which, claims(fault, which)]).not.toEqual([which, true]);
    },
  );

  it('a refused membership change claims no effect while there is no leader to name the voters', () => {
    expect(claims(FAULTS.get('membership')!, 0, {}, { status: () => null })).toBe(false);
  });

  it.each([
    ['lossy', { dropped: 1 }, true],
    ['lossy', { dropped: 1, lost: 0 }, false],
    ['lossy', { duplicated: 1 }, true],
    ['lossy', { delayed: 1 }, false],
    ['slow', { delayed: 1 }, true],
    ['slow', { dropped: 1 }, false],
    ['partition', { dropped: 1 }, true],
    ['partition', { delivered: 5 }, false],
  ] as const)('"%s" bases its claim on message counts: %j, so %s', (name, counted, bit) => {
    expect(claims(FAULTS.get(name)!, 1, counted)).toBe(bit);
  });
});
