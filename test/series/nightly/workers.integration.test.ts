import { readdirSync, readFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { buildNightlyPage } from '../../../reports/nightly/page-data.ts';
import { type NightlyPlan, planNightlyRun } from '../../../series/nightly/plan.ts';
import { executeNightlyRun } from '../../../series/nightly/run.ts';
import { parseConfig } from '../../../trial/project/config-file.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks } from '../../needs.ts';

const config = parseConfig(
  `budget: 10m
corpus: null
canaries: []
matrices: [{ world: simulator, workloads: [register], faults: [[]], nodes: [3], time: 1s, seeds: 4 }]
hunt: { share: 0 }
`,
  'the test',
);

/** Longer than a test may take. The test finds its timer by this duration, and fires it. */
const LONG_LIMIT_MS = 333_333;

/** The worker among the children of this process. */
function workerPid(): number {
  const pids = readdirSync('/proc').filter((pid) => {
    try {
      const parent = readFileSync(`/proc/${pid}/stat`, 'utf8')
        .replace(/^.*\) /, '')
        .split(' ')[1];
      return Number(parent) === process.pid && readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('trial-child');
    } catch {
      return false;
    }
  });
  return Number(pids[0]);
}

it.skipIf(lacks('linux'))(
  'a trial whose process dies, hangs, or takes too long is reported, and the night continues',
  async () => {
    const directory = scratchDirectory();
    const plan: NightlyPlan = planNightlyRun(config, { date: '2026-11-20', bugs: [] });
    const [killed, stopped] = plan.items.map(({ id }) => id);
    const signals = new Map([
      [killed, 'SIGKILL'],
      [stopped, 'SIGSTOP'],
    ]);
    // Endless trials. The first two run long enough to report progress, and are then signalled. The third times out
    // early, leaving little to check.
    const limits = [LONG_LIMIT_MS, LONG_LIMIT_MS, 300];
    const timers = vi.spyOn(globalThis, 'setTimeout');
    onTestFinished(() => timers.mockRestore());
    const reachLimit = () => timers.mock.calls.findLast(([, ms]) => ms === LONG_LIMIT_MS)?.[0]();
    const items = plan.items.map((item, index) => {
      const limitMs = limits[index];
      return limitMs !== undefined && item.kind === 'trial'
        ? { ...item, limitMs, spec: { ...item.spec, timeMs: 86_400_000 } }
        : item;
    });
    const night = await executeNightlyRun(
      { ...plan, items },
      {
        id: 'test',
        shard: null,
        config: null,
        paths: { store: directory, out: directory },
        signal: new AbortController().signal,
        onChange: () => {},
        onProgress: ({ id }) => {
          // Only once: progress that a worker has sent can arrive after its death.
          if (signals.has(id)) process.kill(workerPid(), signals.get(id));
          signals.delete(id);
          if (id === stopped) reachLimit();
        },
      },
    );
    expect(night.items.map(({ outcome }) => outcome)).toEqual(['broken', 'broken', 'unknown', 'pass']);
    const said = night.items.map(({ sentence }) => sentence);
    expect(said[0]).toContain('its process ended (signal SIGKILL)');
    expect(said[1]).toContain('it was killed because it kept running after it was told to end');
    expect(said[2]).toMatch(/interrupted|ended before its time/);
    expect(night).toMatchObject({ interrupted: false });
    for (const { again } of night.items.slice(0, 2))
      expect(again).toMatch(/^npx ordeal run --system raft .*--seed \d+ --world simulator/);
  },
);

it('a canary that runs out of time is broken with a reason and a fingerprint, so that it is listed among the failures', async () => {
  const directory = scratchDirectory();
  const withCanary = parseConfig('budget: 1h\ncorpus: null\nhunt: { share: 0 }\n', 'the test');
  const plan = planNightlyRun(withCanary, { date: '2026-11-20', bugs: [] });
  const items = plan.items
    .filter((item) => item.kind === 'canary' && item.canary.world === 'simulator' && item.canary.by !== 'liveness')
    .slice(0, 1)
    // The liveness check cannot find this bug, so the canary runs out of time.
    .map((item) =>
      item.kind === 'canary'
        ? { ...item, tries: 1e6, limitMs: 1000, canary: { ...item.canary, by: 'liveness' as const } }
        : item,
    );
  const options = { id: 'test', shard: null, config: null, signal: new AbortController().signal };
  const places = { store: directory, out: directory };
  const night = await executeNightlyRun(
    { ...plan, items },
    { ...options, paths: places, onChange: () => {}, onProgress: () => {} },
  );
  expect(night.items[0]).toMatchObject({ outcome: 'broken', fingerprint: { outcome: 'broken' } });
  expect(night.items[0]?.sentence).toMatch(/^stopped before the planted bug .+ was caught by liveness: .+ \d+ seeds$/);
  expect(buildNightlyPage(night, []).failures).toHaveLength(1);
});
