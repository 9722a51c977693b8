/** Faults hit the role that they aim at, and "leader" is meant within a role or shard. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { ActiveFault, NemesisContext } from '../../../nemesis/fault.ts';
import { qualifiedFaultName } from '../../../nemesis/scheduling/schedule.ts';
import { withSchedule } from '../../../series/schedules.ts';
import type { AnySystem } from '../../../systems/define/system.ts';
import { withElectionSafetyCheck } from '../../../systems/one-leader.ts';
import type { SystemObserver } from '../../../systems/running-system.ts';
import { BUILT_IN_DEFINITIONS, systemOf, withSystem } from '../../../trial/spec/definitions.ts';
import { nodesOf, parseSpec } from '../../../trial/spec/spec.ts';
import { faultsOf } from '../../../trial/spec/system-faults.ts';
import type { DirectedLink } from '../../../world/world.ts';
import { seriesLength } from '../../series-length.ts';

const ROLES = {
  db: { count: 4 },
  cache: { disk: false },
  web: { count: 2, after: ['db', 'cache'], clients: true, disk: false },
};
const SHARDS: { readonly [node: string]: string } = { db1: 'a', db2: 'a', db3: 'b', db4: 'b' };
const TERMS: { readonly [leader: string]: number } = { db2: 9, db3: 1 };

function specOf(fields: object, roles: NonNullable<AnySystem['roles']> = ROLES) {
  const definitions = withSystem(
    BUILT_IN_DEFINITIONS,
    'app',
    { name: 'app', roles, command: () => [], client: () => ({}) },
    '.',
  );
  return parseSpec({ seed: 1, system: 'app', definitions, ...fields });
}

/** Begins each fault of a drawn schedule in a world that only takes notes. */
function begun(faults: readonly string[], seed: number, changes: object = {}) {
  const spec = specOf({ seed, faults });
  return spec.schedule.map((planned) => {
    const seen = {
      links: [] as readonly DirectedLink[],
      clientsOf: [] as readonly string[],
      active: null as ActiveFault | null,
    };
    const context = {
      world: {
        nodes: nodesOf(spec),
        view: () => ({ state: 'running' }),
        crashes: { kill: (_: string, done: (evidence: object) => void) => done({}) },
      },
      operator: {
        status: (node: string) => ({ role: node in TERMS ? 'leader' : 'follower', term: TERMS[node] ?? 0, voters: [] }),
        groupOf: (node: string) => SHARDS[node] ?? node.replace(/\d/, ''),
      },
      links: {
        impose(links: readonly DirectedLink[], _: object, done: () => void) {
          seen.links = links;
          done();
        },
      },
      clientLinks: { inject: (nodes: readonly string[]) => (seen.clientsOf = nodes) },
    } as unknown as NemesisContext;
    const asked = { ...(planned.asked as object), ...changes };
    faultsOf(systemOf(spec), 'processes')
      .get(planned.kind)
      ?.begin(context, asked, (active) => (seen.active = active));
    return { ...seen, name: qualifiedFaultName(planned), pairs: seen.links.map(({ from, to }) => `${from} ${to}`) };
  });
}

const seeds = fc.nat(1e6);
const holds = (check: (seed: number) => void): Promise<void> =>
  fc.assert(fc.property(seeds, check), { numRuns: seriesLength({ suite: 5, nightly: 15 }) });

it('a fault that names a role hits only that role', () =>
  holds((seed) => {
    for (const { active } of begun(['kill:web'], seed)) expect(active?.targets.join()).toMatch(/^web\d(,web\d)?$/);
  }));

it.each([
  ['partition:web-db', /^(web\d db\d|db\d web\d)$/],
  ['slow:web-cache', /^(web\d cache|cache web\d)$/],
  ['partition:cache', /cache/],
  ['partition:db-db', /^db\d db\d$/],
  ['slow:db-db', /^db\d db\d$/],
])('%s touches only its own links', (name, pattern) =>
  holds((seed) => {
    const pairs = begun([name], seed).flatMap((one) => one.pairs);
    expect(pairs).not.toEqual([]);
    for (const pair of pairs) expect(pair).toMatch(pattern);
  }),
);

it('a partition of the clients leaves the links between nodes alone', () => {
  expect(begun(['partition:clients-web'], 1, { shape: 'halves' })[0]).toMatchObject({
    links: [],
    clientsOf: { length: 2 },
  });
});

it('a plain fault takes the roles in turn, and disk faults only those that keep data', () => {
  const names = (kind: string) => new Set(specOf({ faults: [kind], timeMs: 120_000 }).schedule.map(qualifiedFaultName));
  expect(names('pause')).toEqual(new Set(['pause:db', 'pause:cache', 'pause:web']));
  expect(names('chase')).toEqual(new Set(['chase:db']));
  expect(names('disk')).toEqual(new Set(['disk:db']));
  expect(names('partition')).toEqual(
    new Set(['db', 'db-db', 'cache', 'web', 'web-db', 'web-cache'].map((aim) => `partition:${aim}`)),
  );
});

it('the leader is that of one shard, whatever the terms of the others', () => {
  const hit = (order: string[]) => begun(['kill:db'], 1, { target: 'leader', order })[0]?.active?.summary;
  expect(hit(['db4', 'db1', 'db2', 'db3'])).toBe('db3 killed (leader)');
  expect(hit(['db1', 'db2', 'db3', 'db4'])).toBe('db2 killed (leader)');
});

it('two leaders of one term are a violation only within one group', () => {
  const broken: unknown[] = [];
  const observer = {
    nodeEvent: () => {},
    invariantBroken: ({ nodes }) => broken.push(nodes),
  } as Partial<SystemObserver>;
  const { nodeEvent } = withElectionSafetyCheck(observer as SystemObserver, true);
  const leading = { at: 0, kind: 'status', role: 'leader', term: 2, commitIndex: null, appliedIndex: null } as const;
  for (const node of ['db1', 'db3', 'db4']) nodeEvent({ ...leading, node, detail: { group: SHARDS[node] ?? '' } });
  expect(broken).toEqual([['db3', 'db4']]);
});

it('a shrunk trial names its fault by the role', () => {
  const spec = specOf({ faults: ['pause'], timeMs: 120_000 });
  const onCache = spec.schedule.filter((fault) => qualifiedFaultName(fault) === 'pause:cache');
  expect(parseSpec(withSchedule(spec, onCache)).faults).toEqual(['pause:cache']);
});

it.each<[object, NonNullable<AnySystem['roles']>, RegExp]>([
  [{ faults: ['kill:cach'] }, ROLES, /did you mean "kill:cache"/],
  [{ faults: ['power:cache'] }, ROLES, /available: power:db$/],
  [{ faults: ['kill:db'], system: 'etcd' }, ROLES, /names a role, but the system has none/],
  [{ nodes: 3 }, ROLES, /sets the "count" of each/],
  [{}, { a: {}, b: {} }, /no role takes clients/],
  [{}, { a: { clients: true, after: ['b'] }, b: { after: ['a'] } }, /a and b could never start/],
  [{}, { a: { after: ['x'] } }, /after "x", but the roles are a/],
  [{}, { a: { count: 2, clients: true }, a1: {} }, /two nodes would be called a1/],
])('refuses %j with the roles %j', (fields, roles, message) => expect(() => specOf(fields, roles)).toThrow(message));
