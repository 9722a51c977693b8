/** A simulated server with two bugs that both lose writes: it never syncs, and it may empty its log when it closes. */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Blame } from '../../../checker/verdict.ts';
import { computeFailureId } from '../../../history/reasons/failure-id.ts';
import { ordealInProcess } from '../../cli/in-process.ts';
import { lacks, lacksPtrace } from '../../needs.ts';
import { NightlyWorkspace } from '../nightly/workspace.ts';

const CLOSES_WRONGLY = 'import signal\nsignal.signal(signal.SIGTERM, lambda *_: sys.exit(log.truncate(0)))\n';
const SETTINGS = 'system: ./hasty-store.mjs\nworkload: register\nbudget: 10m\ncorpus: null\nhunt: { share: 0 }\n';

function createProject(): NightlyWorkspace {
  const workspace = new NightlyWorkspace(SETTINGS);
  for (const name of ['hasty-store.mjs', 'hasty-store.py']) {
    const flawed = readFileSync(new URL(`../hunt/${name}`, import.meta.url), 'utf8')
      .replace('os.fsync(log.fileno())', 'pass')
      .replace('server = ', `${CLOSES_WRONGLY}server = `);
    writeFileSync(join(workspace.directory, name), flawed);
  }
  return workspace;
}

describe.skipIf((await lacksPtrace()) || lacks('python3'))('two bugs with one symptom', () => {
  it('get a group each, with the fault that each needs', async () => {
    const { directory } = createProject();
    const flags = '--world simulator --faults power,clean-stop --time 2s --seeds 4 --no-large-values'.split(' ');
    const { out } = await ordealInProcess(directory, 'hunt', ...flags, '--keep-going', '--no-shrink', '--json');
    const groups: (Blame & { report: string })[] = JSON.parse(out).groups;
    expect(groups.map(({ needs }) => needs.map(({ kind }) => kind).join()).sort()).toEqual(['clean-stop', 'power']);
    for (const { report } of groups)
      expect(readFileSync(join(directory, report), 'utf8')).toContain('Replays show that this needs');
  });

  it('are expected one by one', async () => {
    const workspace = createProject();
    const runNight = async (faults: string, expected = '') => {
      const matrix = `{ world: simulator, faults: [${faults}], time: 2s, seeds: 1 }`;
      writeFileSync(workspace.config, `${SETTINGS}matrices: [${matrix}]\nexpectedFailures: [${expected}]`);
      await workspace.nightly('out');
      return workspace.result('out').night.items.filter(({ kind }) => kind === 'trial');
    };
    const [first] = await runNight('[power]');
    const entry = `{ failure: "${first?.fingerprint?.id}", reason: known, until: 2099-01-01 }`;
    const trials = await runNight('[power], [clean-stop]', entry);
    expect(Object.fromEntries(trials.map((trial) => [trial.fingerprint?.cause, trial.isExpected ?? false]))).toEqual({
      'power-loss': true,
      shutdown: false,
    });
  });

  it('are told apart in a regression, and in a replay of changed code', async () => {
    const workspace = createProject();
    const { directory, config, store } = workspace;
    const configure = (faults: string, more = '') =>
      writeFileSync(
        config,
        `${SETTINGS.replace('corpus: null', 'corpus: corpus')}${more}
matrices: [{ world: simulator, faults: [[${faults}]], time: 2s, seeds: 1 }]`,
      );
    mkdirSync(join(directory, 'corpus'));
    configure('power');
    await workspace.nightly('out');
    const [first] = workspace.result('out').night.items;
    await ordealInProcess(directory, 'corpus', 'add', `${first?.trial}`, '--store', store, '--tries', '1');
    const program = join(directory, 'hasty-store.py');
    writeFileSync(program, readFileSync(program, 'utf8').replace('write(request)', 'write(b" " + request)'));
    const ofKill = computeFailureId('violation', `${first?.storeKey}`, [
      'linearizability: write-lost',
      'process-crash',
    ]);
    configure('power', `expectedFailures: [{ failure: "${ofKill}", reason: known, until: 2099-01-01 }]`);
    await workspace.nightly('out');
    const reruns = workspace.result('out').night.items.filter(({ kind }) => kind !== 'trial');
    expect(reruns.map(({ kind, fingerprint, isExpected }) => ({ kind, id: fingerprint?.id, isExpected }))).toEqual([
      { kind: 'replay', id: first?.fingerprint?.id },
      { kind: 'corpus', id: first?.fingerprint?.id },
    ]);
  });
});
