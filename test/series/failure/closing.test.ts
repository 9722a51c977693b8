/** Ways in which a failure that is not fixed could drop out of the nightly runs. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { writeBundle } from '../../../history/bundle/bundle.ts';
import type { NightlyItem } from '../../../history/store/nightly-run.ts';
import { saveReproCount } from '../../../history/store/repro-counts.ts';
import { nightlyOutcomeOf } from '../../../reports/nightly/outcome.ts';
import { splitFailure } from '../../../series/failure/grouping.ts';
import { stateOf } from '../../../series/failure/list.ts';
import { readTrialFailure, saveTrialFailure } from '../../../series/failure/stored.ts';
import { readTestedCode } from '../../../series/failure/tested-code.ts';
import { closeAfterRepro, listTrial } from '../../../series/failure/update-list.ts';
import { compareByRate } from '../../../series/nightly/failures/closing.ts';
import { claimOpenFailures, createNightlySource, rememberReplay } from '../../../series/nightly/failures/memory.ts';
import { carryUnreplayedFailures } from '../../../series/nightly/failures/open-failures.ts';
import { importViolations } from '../../../series/nightly/merge.ts';
import type { TrialItem } from '../../../series/nightly/plan-item.ts';
import { importWorkerResult } from '../../../series/nightly/queue/sender.ts';
import { encodePayload } from '../../../series/queue/payload.ts';
import { runGit } from '../../../trial/project/git.ts';
import { parseSpec } from '../../../trial/spec/spec.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { buildItem, buildNightlyRun } from '../nightly/records.ts';
import { storeScriptedTrial } from '../scripted-trial.ts';
import { buildFailure, buildFingerprint, expecting, openList } from './records.ts';

const [stale, invented] = [buildFingerprint('stale'), buildFingerprint('invented')];
const crash = buildFingerprint('crash', { code: 'node-exited', standsAlone: true });
const CHANGED = { commit: 'bb', sources: 'other' };
const GONE = { failure: stale.id, isGone: true, cleanRuns: 30, sentence: '30 clean replays' };
const spec = parseSpec({ seed: 1, faults: [], timeMs: 1000 });

function openProjectList() {
  const root = scratchDirectory();
  vi.stubEnv('ORDEAL_PROJECT', root);
  onTestFinished(() => void vi.unstubAllEnvs());
  const opened = openList();
  const paths = { store: opened.store.directory, out: scratchDirectory() };
  const source = createNightlySource(paths.store, { config: null });
  const listStates = () => Object.fromEntries(opened.list.list().map((listed) => [listed.id, stateOf(listed)]));
  const merge = (items: readonly Partial<NightlyItem>[], change = {}) => {
    const startedAt = Date.now() + 1000;
    const all = items.map((item) => buildItem({ startedAt, ...item }));
    const run = buildNightlyRun(2, [buildItem(), ...all], { ...CHANGED, startedAt, ...change });
    return carryUnreplayedFailures(importViolations(run, paths), [], paths);
  };
  return { ...opened, root, paths, source, listStates, merge };
}

describe('clean replays do not close a failure that has shown', () => {
  it('since the night began', () => {
    const { see, list, listStates } = openProjectList();
    const [recalled] = see(buildFailure([stale]));
    see(buildFailure([stale], { code: CHANGED }));
    const replay = rememberReplay(list, recalled!.listed, GONE, buildNightlyRun(2, [], CHANGED), []);
    expect(listStates()).toEqual({ [stale.id]: 'open' });
    expect(replay.isGone).toBe(false);
  });

  it('on another shard', () => {
    const { see, source, paths, merge, listStates } = openProjectList();
    see(buildFailure([stale]), source);
    writeFileSync(join(paths.out, 'a.json'), JSON.stringify({ ...buildFailure([stale]), spec: { seed: 2 } }));
    const { replays } = merge([{ outcome: 'violation', fingerprint: stale, bundle: 'a.json' }], { replays: [GONE] });
    expect(listStates()).toEqual({ [stale.id]: 'open' });
    expect(replays).toMatchObject([{ isGone: false }]);
  });

  it('on their code, in a trial that began before them', () => {
    const { see, list, listStates } = openProjectList();
    see(buildFailure([stale]));
    list.addReplay(GONE, CHANGED);
    see(buildFailure([stale], { code: CHANGED }), expecting(), { at: Date.now() - 1000 });
    expect(listStates()).toEqual({ [stale.id]: 'open' });
  });
});

describe('a merge', () => {
  it('remembers a failure whose bundle is lost', () => {
    const { merge } = openProjectList();
    merge([{ outcome: 'violation', fingerprint: stale, bundle: 'lost.ordeal' }]);
    expect(nightlyOutcomeOf(merge([], { commit: 'cc', sources: 'later' }))).toBe('unknown');
  });

  it('keeps the example of a known failure whose bundle is lost', () => {
    const { see, source, merge, list } = openProjectList();
    see(buildFailure([stale]), source);
    list.addReplay(GONE, { commit: 'ab' });
    merge([{ outcome: 'violation', fingerprint: stale, bundle: 'lost.ordeal' }]);
    expect(list.list().map((listed) => [stateOf(listed), list.readSpec(listed)])).toEqual([['open', { seed: 1 }]]);
  });

  it('keeps a failure that a shard has replayed under a new name of its store', async () => {
    const { store, source, paths, merge, listStates } = openProjectList();
    const first = store.getTrial((await storeScriptedTrial(spec, 'wrong', { store })).stored.id);
    const record = readTrialFailure(store, first)!;
    listTrial(store, first, source);
    const shard = openList().store;
    const origin = { repeatOf: first.id };
    const rerun = await storeScriptedTrial({ ...spec, seed: 2 }, 'wrong', { store: shard, origin });
    const renamed = { ...record, fingerprint: stale, symptoms: [{ ...record.symptoms[0]!, fingerprint: stale }] };
    writeBundle(shard, rerun.stored.id, join(paths.out, 'a.ordeal'), renamed);
    const replay = {
      failure: record.fingerprint.id,
      isGone: false,
      cleanRuns: 0,
      failedRuns: 1,
      renamedTo: stale.id,
      sentence: '',
    };
    merge([{ outcome: 'violation', fingerprint: stale, bundle: 'a.ordeal' }], { replays: [replay] });
    expect(listStates()).toEqual({ [stale.id]: 'open' });
  });

  it('does not replace a failure’s example with one that needs settings given by hand', () => {
    const { see, source, merge, list } = openProjectList();
    see(buildFailure([stale]), source);
    see(buildFailure([stale], { code: CHANGED }), { ownerOf: () => null }, { spec: { seed: 2, options: { a: 1 } } });
    merge([], { replays: [{ ...GONE, isGone: false }] });
    expect(list.list().map((listed) => [stateOf(listed), list.readSpec(listed)])).toMatchObject([
      ['open', { seed: 1 }],
      ['by hand', { seed: 2 }],
    ]);
  });
});

it('a failure whose record was too large for the queue is listed with its spec', () => {
  const { paths, source, list } = openProjectList();
  const result = { ...buildItem({ outcome: 'violation', fingerprint: stale, seed: 7 }), wallMs: 1 };
  const item = { kind: 'trial', id: result.id, spec } as TrialItem;
  importWorkerResult(item, encodePayload('result', result), { paths, source });
  expect(list.list().map((listed) => [listed.id, list.readSpec(listed)])).toMatchObject([[stale.id, { seed: 7 }]]);
});

describe('a nightly run takes over the failures', () => {
  it('from before the project had a configuration', () => {
    const { see, source, list, paths, root } = openProjectList();
    see(buildFailure([stale]), source);
    const config = join(root, 'ordeal.yaml');
    writeFileSync(config, 'system: etcd');
    expect(claimOpenFailures(list, paths.store, { config }, CHANGED)).toHaveLength(1);
  });

  it('of a node program that is gone, but not of another that is still there', () => {
    const { see, list, paths, root } = openProjectList();
    for (const name of ['new.py', 'other.py']) writeFileSync(join(root, name), '');
    see(buildFailure([stale]), createNightlySource(paths.store, { config: null, node: 'python3 old.py' }));
    see(buildFailure([crash]), createNightlySource(paths.store, { config: null, node: 'python3 other.py' }));
    const open = claimOpenFailures(list, paths.store, { config: null, node: 'python3 new.py' }, CHANGED);
    expect(open.map(({ id }) => id)).toEqual([stale.id]);
  });
});

describe('of two bugs in one trial', () => {
  it('one stays open when the other becomes expected', () => {
    const { see, source, list, paths, listStates } = openProjectList();
    see(buildFailure([stale, invented]), source);
    const expected = [{ failure: stale.id, reason: 'later', until: '2999-01-01', hasExpired: false }];
    claimOpenFailures(list, paths.store, { config: null, expected }, CHANGED);
    expect(listStates()).toEqual({ [stale.id]: 'expected', [invented.id]: 'open' });
  });

  it('a new one in the replay of a crash has its own id, and inherits no rate', () => {
    const replayed = buildFailure([stale, crash], { fingerprint: crash, rate: { same: 9, tries: 9 } });
    expect(splitFailure(replayed, [], new Set()).map(({ failure }) => [failure.fingerprint.id, failure.rate])).toEqual([
      [stale.id, undefined],
      [crash.id, undefined],
    ]);
  });
});

it('replays an unmeasured failure last, so that it gets the time that the others leave', () => {
  const [frequent, rare, clean] = [9, 1, 0].map((same) => ({ rate: { same, tries: 9 } }));
  const order = [{}, clean, rare, frequent].map((failure) => ({ ...failure })).sort(compareByRate);
  expect(order).toEqual([frequent, rare, {}, clean]);
});

describe('clean runs of repro', () => {
  /** The second of two commits fails every time, with a crash beside it. */
  async function failOnCommit() {
    const project = openProjectList();
    const { root, store, see, source } = project;
    const settings = ['user.name=test', 'user.email=test@example.invalid', 'commit.gpgSign=false'];
    const git = (...args: string[]) => runGit(root, ...settings.flatMap((one) => ['-c', one]), ...args);
    const commit = (text: string): void => {
      mkdirSync(join(root, text));
      writeFileSync(join(root, text, 'file'), text);
      git('add', '--all');
      git('commit', '-m', text);
    };
    git('init');
    commit('start');
    commit('bug');
    const trial = store.getTrial((await storeScriptedTrial(spec, 'wrong', { store })).stored.id);
    const failure = buildFailure([stale, crash], { code: readTestedCode() });
    saveTrialFailure(store, trial.id, failure);
    see(failure, source, { trial: trial.id, spec });
    saveReproCount(store.directory, trial.id, { at: 1, commit: null, oracle: null, tries: 9, same: 9, other: 0 });
    /** Another trial of the same failure, which has failed in so many reruns. */
    const seeAgain = async (same: number) => {
      const other = store.getTrial((await storeScriptedTrial({ ...spec, seed: 2 }, 'wrong', { store })).stored.id);
      saveTrialFailure(store, other.id, failure);
      see(failure, source, { trial: other.id, spec });
      saveReproCount(store.directory, other.id, { at: 1, commit: null, oracle: null, tries: same, same, other: 0 });
      return () => closeAfterRepro(store, other, spec, 30);
    };
    return { ...project, git, commit, seeAgain, close: (ran = spec) => closeAfterRepro(store, trial, ran, 30) };
  }

  it('close the failure that was measured, and not the one beside it', async () => {
    const { commit, close, listStates } = await failOnCommit();
    commit('fix');
    close();
    close();
    expect(listStates()).toEqual({ [stale.id]: 'closed', [crash.id]: 'open' });
  });

  it.each([
    [10, 'closed', null],
    [2, 'open', stale.id],
  ])('of another of its trials, measured in %i runs, leave the failure %s', async (same, state, named) => {
    const { commit, seeAgain, listStates } = await failOnCommit();
    const close = await seeAgain(same);
    commit('fix');
    expect(close()).toBe(named);
    expect(listStates()).toEqual({ [stale.id]: state, [crash.id]: 'open' });
  });

  it('close nothing on a commit from before the bug', async () => {
    const { git, close } = await failOnCommit();
    git('checkout', 'HEAD^');
    expect(close()).toBe(stale.id);
  });

  it('close nothing on another store', async () => {
    const { commit, close } = await failOnCommit();
    commit('unrelated');
    expect(close({ ...spec, system: 'etcd' })).toBe(stale.id);
  });
});
