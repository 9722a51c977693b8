import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { NemesisContext } from '../../../nemesis/fault.ts';
import { LostNodes } from '../../../nemesis/lost-nodes.ts';
import { arrangeInTurns } from '../../../nemesis/scheduling/turns.ts';
import { beginOnUsedLinks } from '../../../nemesis/targets/used-links.ts';
import { BUILT_IN_DEFINITIONS, systemOf, withSystem } from '../../../trial/spec/definitions.ts';
import { nodesOf, parseSpec } from '../../../trial/spec/spec.ts';
import { faultsOf } from '../../../trial/spec/system-faults.ts';
import { serviceWaitsMs } from '../../../trial/spec/time-limit.ts';
import { allLinks, type DirectedLink, type World } from '../../../world/world.ts';

const roles = { worker: { count: 2, after: ['web'], ports: [] }, web: { after: ['db'], clients: true }, db: {} };
const app = { name: 'app', roles, command: () => [], client: () => ({}), status: () => ({ role: 'leader' }) };
const definitions = withSystem(BUILT_IN_DEFINITIONS, 'app', app, '.');
const specOf = (fields: object) => parseSpec({ seed: 1, system: 'app', definitions, ...fields });

it.each([
  ['app', 1],
  ['raft', 2],
])('faults of %s take turns of at most %i, and each kind is certain of one', (system, most) =>
  fc.assert(
    fc.property(fc.nat(1e6), fc.integer({ min: 6000, max: 90_000 }), (seed, timeMs) => {
      const spec = specOf({ system, seed, timeMs });
      let inTurn = 0;
      let endedAt = 0;
      for (const { at, durationNs, until, awaitServiceNs } of spec.schedule) {
        if (awaitServiceNs !== undefined) expect(at - endedAt).toBeGreaterThanOrEqual(6e8);
        inTurn = awaitServiceNs === undefined ? inTurn + 1 : 1;
        endedAt = Math.max(endedAt, until === undefined ? at + durationNs : at);
        expect(inTurn).toBeLessThanOrEqual(most);
        expect(durationNs).toBeGreaterThanOrEqual(3e8);
      }
      expect(endedAt).toBeLessThanOrEqual(timeMs * 1e6);
      const certain = spec.schedule.filter((_, at) => !spec.schedule.slice(0, at + 1).some(({ optional }) => optional));
      expect(new Set(certain.map(({ kind }) => kind))).toEqual(new Set(spec.faults));
      expect(serviceWaitsMs(spec)).toBeLessThanOrEqual(timeMs / 2 + spec.faults.length);
    }),
  ),
);

it.each(['slow', 'partition'])('%s moves to a link that running nodes use', (kind) => {
  const spec = specOf({ faults: [kind], timeMs: 120_000 });
  const nodes = nodesOf(spec);
  const sentOn = ({ from, to }: DirectedLink) => Number(/^(db worker\d|worker\d db)$/.test(`${from} ${to}`));
  const hits: boolean[] = [];
  const context = {
    world: {
      nodes,
      view: (node: string) => ({ state: node === 'worker1' ? 'killed' : 'running' }),
      links: {
        abilities: [],
        counts: (done: (all: object) => void) => done(allLinks(nodes).map((link) => ({ ...link, sent: sentOn(link) }))),
      },
    },
    operator: { status: () => null },
    links: {
      impose: (links: DirectedLink[]) => hits.push(links.some(({ from, to }) => from === 'worker2' && to === 'db')),
    },
  } as unknown as NemesisContext;
  const fault = faultsOf(systemOf(spec), 'processes').get(kind)!;
  const movable = spec.schedule.filter((one) => one.movable);
  for (const { asked } of movable) fault.begin(context, asked, () => {});
  expect(hits.splice(0)).toContain(false);
  for (const planned of movable) beginOnUsedLinks(context, fault, planned, () => {});
  expect(hits).toEqual(movable.map(() => true));
});

it('a node restarts once those it depends on are ready, also through a role that kept running', () => {
  const starting = new Map<string, () => void>();
  const world = {
    view: () => ({ state: 'killed' }),
    crashes: { restart: starting.set.bind(starting) },
  } as unknown as World;
  new LostNodes(systemOf(specOf({})).roles).restart(world, ['worker1', 'worker2', 'db'], () => {});
  expect([...starting.keys()]).toEqual(['db']);
  starting.get('db')?.();
  expect([...starting.keys()]).toEqual(['db', 'worker1', 'worker2']);
});

it('first turns share the extra time, later ones are optional, and calm follows each', () => {
  const drawn = ['kill', 'kill', 'kill', 'pause'].map((kind) => ({ kind, at: 0, durationNs: 2e9, asked: {} }));
  const turns = { seed: 1, windowNs: 10e9, extraNs: 8e9, hasPairs: false };
  expect(arrangeInTurns(drawn, [], turns)).toEqual([
    drawn[0],
    { ...drawn[3], at: 3e9, awaitServiceNs: 4e9 },
    { ...drawn[1], at: 6e9, awaitServiceNs: 4e9, optional: true },
  ]);
  expect(arrangeInTurns(drawn, [], { ...turns, windowNs: 2.8e9 })).toMatchObject([
    { durationNs: 1.4e9 },
    { at: 2e9, durationNs: 0.8e9 },
  ]);
  expect(arrangeInTurns(drawn, [], { ...turns, windowNs: 2.7e9 })).toBeNull();
});
