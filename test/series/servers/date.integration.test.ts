import { writeFileSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { lacks, lacksPtrace } from '../../needs.ts';
import { CHECKOUT, inProcessShellIn, projectWith, read } from '../../project/projects.ts';

const SYSTEM = `
import { connect } from 'node:net';
import { json } from 'node:stream/consumers';
export default {
  name: 'certified',
  nodes: 1,
  command: ({ port }) => ['python3', '-S', './store.py', port],
  client({ host, port }) {
    const ask = (...request) => json(connect(port, host).end(JSON.stringify(request) + '\\n'));
    return { read: (key) => ask(key), write: (key, value) => ask(key, value) };
  },
};`;
/** The file "issued" stands for a certificate that is valid for a day. */
const CHECK_CERTIFICATE = `import os, time
age = time.time() - float(open(os.path.dirname(__file__) + '/issued').read())
if not 0 <= age < 86400: raise SystemExit('the certificate is not valid')
print('started at', int(time.time()), flush=True)
`;
const RUN = 'run --faults none --time 1s --clients 10 --keys 1 --rate 60 --json --quiet';
const SIMULATE = `${RUN} --world simulator`;

function createProject(issuedMs: number) {
  const root = projectWith({
    'ordeal.yaml': `system: ./system.mjs
matrices: [{ world: simulator, workloads: [register], faults: [[]], time: 2s, clients: 15, rate: 100, seeds: 1 }]
hunt: { share: 0 }
`,
    'system.mjs': SYSTEM,
    'store.py': CHECK_CERTIFICATE + read(CHECKOUT, 'test/series/servers/store.py'),
  });
  const issue = (atMs: number): void => writeFileSync(`${root}/issued`, String(atMs / 1000));
  issue(issuedMs);
  return { root, ordeal: inProcessShellIn(root), issue };
}

beforeEach(() => void vi.stubEnv('ORDEAL_DATE', ''));
afterEach(() => void vi.unstubAllEnvs());

describe.skipIf(lacks('python3') || (await lacksPtrace()))('a simulated server with a certificate', () => {
  it('accepts one that was just made, also in a trial that comes from processes', async () => {
    const { ordeal } = createProject(Date.now());
    await ordeal(`${SIMULATE} --seed 1`, 0);
    await ordeal(`${RUN} --seed 1`, 0);
    await ordeal('run --spec-of latest --world simulator', 0);
  });

  it('sees another time with each seed', async () => {
    const { ordeal } = createProject(Date.parse('2026-06-01'));
    const readStart = async (seed: number) => {
      await ordeal(`${SIMULATE} --date 2026-06-01 --seed ${seed}`, 0);
      return /started at (\d+)/.exec(await ordeal('logs latest', 0))?.[1];
    };
    expect(await readStart(1)).not.toBe(await readStart(2));
  });

  it('repeats at its recorded date, and takes a newer certificate with --date now', async () => {
    const { ordeal, issue } = createProject(Date.parse('2026-06-01'));
    const { trial } = JSON.parse(await ordeal(`${SIMULATE} --date 2026-06-01 --seed 1`, 0));
    expect(await ordeal(`repro ${trial}`, 0)).toContain('the same trial, event by event');
    issue(Date.now());
    expect(await ordeal(`repro ${trial}`, 4)).toContain('(2026-06-01); if a certificate is newer, add --date now');
    await ordeal(`repro ${trial} --date now`, 0);
  });

  it('gets the date of its hunt, from the planning on', async () => {
    const { ordeal } = createProject(Date.parse('2026-06-01'));
    await ordeal('hunt --world simulator --date 2026-06-01 --faults none --time 1s --seeds 1 --threads 1', 0);
  });

  it("gets the date of its nightly run, which the run's command names", async () => {
    const { root, ordeal } = createProject(Date.parse('2026-06-01'));
    await ordeal('nightly --date 2026-06-01 --budget 1h --quiet', 0);
    expect(read(root, 'ordeal-nightly/index.html')).toMatch(/ordeal nightly .*--date 2026-06-01/);
  });
});
