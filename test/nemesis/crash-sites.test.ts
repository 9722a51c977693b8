import { expect, it } from 'vitest';
import { parseFault } from '../../history/fault-record.ts';
import { SECOND } from '../../history/time-units.ts';
import { crashPointOf } from '../../nemesis/crash-point.ts';
import { NodeActivities } from '../../nemesis/crash-sites/activities.ts';
import { CrashSiteChooser } from '../../nemesis/crash-sites/chooser.ts';
import type { CrashCounts } from '../../nemesis/crash-sites/counts.ts';
import { ScriptedCluster } from './scripted-cluster.ts';

const SITES = ['write log', 'sync log after write', 'answer after sync', 'rename snapshot'];

/** Kills and power cuts of n1 take turns. `crash` begins the next, which strikes at its first site unless it misses. */
function createTrial(seed: number, choose = 'frequent', crashCounts: CrashCounts = {}) {
  const asked = { target: 'all', order: ['n1'], point: { choose, limitNs: 100 * SECOND } };
  const schedule = Array.from({ length: 16 }, (_, at) => ({
    kind: at % 2 ? 'kill' : 'power',
    at,
    durationNs: 0,
    asked,
  }));
  let report = (_node: string, _site: string, _gapNs: number): void => {};
  const watchSites = (onCall: typeof report): void => {
    report = onCall;
  };
  const chooser = new CrashSiteChooser(
    { seed, schedule, crashCounts },
    { watchSites, disarm() {} },
    new NodeActivities(new ScriptedCluster().context.world.clock, new Map()),
  );
  let index = 0;
  const crash = ({ misses = false } = {}) => {
    const planned = chooser.aim(index);
    const point = crashPointOf(planned);
    const crashPoint = misses ? null : { node: 'n1', site: point?.sites?.[0] ?? '' };
    const record = { index: index++, kind: planned.kind, targets: ['n1'], startedAt: 0, endedAt: null };
    chooser.noteFault(parseFault({ ...record, asked: { crashPoint }, effect: null, bit: false }));
    return point;
  };
  return { chooser, crash, see: (site: string, gapNs = SECOND, node = 'n1') => report(node, site, gapNs) };
}

it.each([1, 2, 3, 4, 5])('kills take each side of each site in turn, and power cuts only syncs (seed %i)', (seed) => {
  const { chooser, crash, see } = createTrial(seed);
  for (const site of SITES) see(site);
  for (let crashes = 0; crashes < 16; crashes++) crash();
  const cutsAt = (site: string) => site.startsWith('sync') && { 'power before': 8 };
  expect(chooser.result.counts).toEqual(
    Object.fromEntries(SITES.map((site) => [site, { 'kill before': 1, 'kill after': 1, ...cutsAt(site) }])),
  );
});

it('a trial goes where earlier ones have not crashed, and waits as long as the site took to come', () => {
  const { crash, see } = createTrial(1, 'frequent', { 'write log': { 'kill after': 1 }, 'remove log': {} });
  see('write log');
  see('rename snapshot', 60 * SECOND);
  expect(crash()).toMatchObject({ sites: ['rename snapshot', 'remove log'], limitNs: 91 * SECOND });
});

it('a fault takes only sites of its own nodes, and those of a recovery only if it asks for them', () => {
  const points = ['frequent', 'recovery'].map((choose) => {
    const { crash, see } = createTrial(1, choose);
    see('write log', SECOND, 'n2');
    see('truncate log in recovery');
    return crash();
  });
  expect(points).toMatchObject([{ call: 'send' }, { sites: ['truncate log in recovery'] }]);
});

it('files with ever new names do not keep a site that recurs from its crashes', () => {
  const { crash, see } = createTrial(1, 'rare', { 'write log': { 'kill after': 9 } });
  for (const site of ['write log', 'create qwertz', 'create yxcvbn']) see(site);
  crash({ misses: true });
  expect(crash()?.sites).toEqual(['write log']);
});
