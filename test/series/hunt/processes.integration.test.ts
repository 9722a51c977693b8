import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { ordealInProcess } from '../../cli/in-process.ts';
import { skipTrialsAfterViolation } from '../short-search.ts';

const store = mkdtempSync(join(tmpdir(), 'ordeal-hunt-'));
afterAll(() => rmSync(store, { recursive: true, force: true }));
const ordeal = (...words: string[]) => ordealInProcess(process.cwd(), ...words);
describe('a hunt of a system file', () => {
  const hunt = (...words: string[]) =>
    ordeal(
      'hunt',
      '--world=processes',
      '--system',
      './test/trial/stores/system.mjs',
      '--nodes',
      '1',
      '--faults',
      'kill',
      '--time',
      '1s',
      '--no-shrink',
      '--store',
      store,
      ...words,
    );

  it('ends at once, as broken, if the client is wrong', async () => {
    const { code, out } = await hunt(
      '--set',
      'client=typo',
      '--workload',
      'register',
      '--seeds',
      '1000',
      '--threads',
      '1',
    );
    expect({ code, out }).toEqual({
      code: 4,
      out: expect.stringMatching(/^BROKEN {2}1 seed .*jsn is not a function.*report/s),
    });
  });

  it.each([
    ['amnesia', /^VIOLATION .*\n {2}seed 1: /],
    ['sound', /^PASS .*Untested scenarios: full speed.*Give the hunt a budget of \d+ s, and drop --seeds\./s],
  ])('repeats a standard scenario by its seed, with the store %s', async (name, expected) => {
    const system = ['--system', './test/trial/stores/system.mjs', '--nodes', '1', '--set', `store=${name}`];
    const { out } = await ordeal(
      'hunt',
      ...system,
      '--workload',
      'register',
      '--seed',
      '1',
      '--seeds',
      '1',
      '--no-shrink',
      '--store',
      store,
    );
    expect(out).toMatch(expected);
  });

  it('finds lost data, which shrinks to a scenario at the top of the report', async () => {
    expect(
      (await hunt('--set', 'store=amnesia', '--workload', 'register', '--seeds', '20', '--threads', '1')).code,
    ).toBe(1);
    // The trial that was found may have nothing to remove. This one has a pause.
    const spec = JSON.parse((await ordeal('export', 'latest', '--format', 'spec', '--store', store)).out);
    const pause = { kind: 'pause', at: 0, durationNs: 5e7, asked: { target: 'one', order: ['n1'] } };
    const file = join(store, 'paused.json');
    writeFileSync(file, JSON.stringify({ ...spec, faults: ['pause', 'kill'], schedule: [pause, ...spec.schedule] }));
    const system = ['--system', './test/trial/stores/system.mjs'];
    expect((await ordeal('run', '--spec', file, ...system, '--store', store)).code).toBe(1);
    skipTrialsAfterViolation();
    const { out } = await ordeal(
      'shrink',
      'latest',
      '--world',
      'processes',
      '--threads',
      '1',
      '--json',
      '--store',
      store,
    );
    const { scenario, report } = JSON.parse(out).processes;
    expect(scenario).toMatch(/and then \d+ clients?\n.*kill n1.*the anomaly shows\nFails in \d+ of/s);
    const [header] = readFileSync(report, 'utf8').split('</header>');
    for (const line of scenario.split('\n')) expect(header).toContain(line);
  });
});
