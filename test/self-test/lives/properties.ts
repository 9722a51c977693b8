/**
 * What must hold whenever a life asks whether its flaw is fixed. Each property returns what is wrong, or null. None
 * requires anything to be done within a short budget, so a busy machine cannot break one.
 */

import { EXIT } from '../run-case.ts';
import { isCorrect } from './code.ts';
import { hasServer, type Step } from './life.ts';
import { isEdit, type Model } from './model.ts';
import type { NightlyResult } from './nightly.ts';
import type { CommandRun } from './project.ts';

/** Ordeal's answer about the first flaw. A nightly run may give two: by its replay, and by its regression. */
export interface Claim {
  readonly by: 'repro' | 'bisect' | 'corpus' | 'replay' | 'nightly regression';
  readonly isGone: boolean;
}

export interface Answer {
  readonly run: CommandRun;
  readonly claims: readonly Claim[];
  readonly nightly?: NightlyResult;
  /** The failures whose report, bundle and command are among a nightly run's results. */
  readonly bundled?: readonly string[];
  /** A nightly run's plan with its matrices in order, and reversed. */
  readonly plans?: readonly string[];
}

export interface Observation extends Answer, Readonly<Model> {
  readonly step: Step;
  /** Which of the trials still fail under `run --spec`. They run only if flawed code was called fixed. */
  readonly stillFailing: readonly ('original' | 'shrunk')[];
}

const BISECT = { skip: 125, stop: 128 };

const isBadForGit = (exitCode: number | null): boolean =>
  exitCode !== null && exitCode > 0 && exitCode < BISECT.stop && exitCode !== BISECT.skip;

/** The violations that a nightly run itself calls open, unless they are expected. */
function listOpenIds(nightly: NightlyResult | undefined): string[] {
  const { expected = [] } = nightly?.night ?? {};
  const excused = expected.map(({ failure }) => failure);
  return (nightly?.untested ?? []).map(({ fingerprint }) => fingerprint.id).filter((id) => !excused.includes(id));
}

export const PROPERTIES: Record<string, (observation: Observation) => string | null> = {
  'nothing is gone while the original or the shrunk trial fails'({ claims, stillFailing }) {
    // A replay knows only the nightly run's own trial, which is the original.
    const claim = claims.find(({ by, isGone }) => isGone && (by !== 'replay' || stillFailing.includes('original')));
    return claim && stillFailing.length > 0 ? `${claim.by} missed the ${stillFailing.join(' and the ')} trial` : null;
  },

  'nothing is gone while half of the seeds fail'({ claims, code }) {
    // A nightly run may have room for only a few of a regression's seeds.
    const claim = claims.find(({ by, isGone }) => isGone && by !== 'nightly regression');
    return claim && code.first?.seeds === 'half of the other seeds' ? `${claim.by} called it gone` : null;
  },

  'nothing is gone if the failing operation no longer runs'({ claims, code: { obstacle } }) {
    const claim = claims.find(({ isGone }) => isGone);
    return claim && obstacle !== null && obstacle !== 'stray-error' ? `${claim.by} overlooked ${obstacle}` : null;
  },

  'nothing is gone whose crash site has only moved or been renamed'({ claims, code }) {
    const claim = claims.find(({ isGone }) => isGone);
    return claim && code.first && hasServer({ flaw: code.first.kind }) ? `${claim.by} called it gone` : null;
  },

  'no night is green while a violation is open'({ run, nightly }) {
    const [open] = listOpenIds(nightly);
    return open !== undefined && run.exitCode === EXIT.pass ? `it passed, although ${open} is open` : null;
  },

  'an open violation has its report, bundle and command'({ nightly, bundled = [] }) {
    const missing = listOpenIds(nightly).find((id) => !bundled.includes(id));
    return missing === undefined ? null : `the results lack those of ${missing}`;
  },

  'a rare flaw fails every night that remembers it'({ step, run, code, past }) {
    const isRemembered = step.do === 'nightly' && step.remembers && !past.some((one) => one.do === 'expect');
    if (!isRemembered || code.first?.seeds !== 'one run in 30') return null;
    // After an edit, the replays may run out of time before the flaw shows.
    const allowed = past.some(isEdit) ? [EXIT.violation, EXIT.unknown] : [EXIT.violation];
    return allowed.some((exitCode) => exitCode === run.exitCode) ? null : 'the night did not fail';
  },

  'a real fix is confirmed'({ claims, code, step }) {
    if (code.checkpoint === 'out of reach') return null;
    const hasShortBudget = step.do === 'nightly' && step.hunts;
    const claim = claims.find(({ isGone }) => !isGone);
    return claim && isCorrect(code) && !hasShortBudget ? `${claim.by} did not call it gone` : null;
  },

  'correct code has no violation'({ run, code }) {
    return isCorrect(code) && run.exitCode === EXIT.violation ? 'the store was accused' : null;
  },

  'a commit without the flaw is never bad'({ step, run, code, life }) {
    if (step.do !== 'bisect' || code.first !== null || !isBadForGit(run.exitCode)) return null;
    // Two flaws that give wrong answers may have a symptom in common.
    if (code.second?.kind === 'invents' && life.flaw !== 'overflows') return null;
    return `git would blame a commit with ${code.obstacle ?? code.second?.kind ?? 'no flaw'}`;
  },

  'a crash that has only moved is still bad'({ step, run, code: { first, second, latencyNs } }) {
    const hasMoved = first?.kind === 'overflows' && first.seeds === 'all' && second === null && latencyNs > 0;
    return hasMoved && step.do === 'bisect' && !isBadForGit(run.exitCode) ? 'git would not blame it' : null;
  },

  'the unchanged failure recurs'({ step, run, code: { first, second, latencyNs } }) {
    const isUnchanged = first?.seeds === 'the found seed' && second === null && latencyNs === 0;
    return isUnchanged && step.do !== 'nightly' && run.exitCode !== EXIT.violation ? `${step.do} missed it` : null;
  },

  'an expected failure excuses no other flaw'({ run: { journal }, nightly, code: { second } }) {
    if (nightly === undefined || second === null) return null;
    // The exit code would not do: with a short budget, an item that did not run fails the run too.
    const { items } = nightly.night;
    const isReported = items.some(
      ({ outcome, fingerprint, isExpected }) => fingerprint && !isExpected && outcome !== 'vacuous',
    );
    if (isReported) return null;
    const countSeeds = (wanted: string): number =>
      new Set(journal.filter(({ event }) => event === wanted).map(({ seedTag }) => seedTag)).size;
    // Trials that were under way when a series ended are in the journal, but nobody has judged them.
    const judged = items.reduce((sum, { measures }) => sum + measures.seeds, 0);
    const excused = countSeeds(second.kind) - Math.max(0, countSeeds('started') - judged);
    return excused > 0
      ? `nothing new was reported, although the store ${second.kind} in at least ${excused} trials`
      : null;
  },

  'one loss has one id'({ nightly, life, code }) {
    const symptoms = nightly?.night.items.flatMap((item) => item.symptoms ?? []) ?? [];
    const titles = [...new Map(symptoms.map(({ id, title }) => [id, title])).values()];
    return life.flaw === 'skips-sync' && code.second === null && titles.length > 1 ? `it has ids for ${titles}` : null;
  },

  'a night with only an expected loss has no violation'({ step, run, life, code, past }) {
    const isLoss = life.flaw === 'skips-sync' || life.flaw === 'drops-writes';
    const isExpected = isLoss && code.second === null && past.some((one) => one.do === 'expect');
    return isExpected && step.do === 'nightly' && run.exitCode === EXIT.violation ? 'the loss was not excused' : null;
  },

  'a loss without a fault does not excuse one that needs a power cut'({ step, run, code }) {
    const isNew = step.do === 'nightly' && code.second?.kind === 'skips-sync';
    return isNew && run.exitCode === EXIT.pass ? 'the night passed' : null;
  },

  'the order of matrices changes nothing'({ plans = [] }) {
    return new Set(plans).size > 1 ? `the plans differ: ${plans.join(' | ')}` : null;
  },

  'a command ends, and accepts a sound project'({ run: { exitCode }, code }) {
    if (exitCode === null) return 'it had to be killed';
    const isRefused = exitCode === EXIT.usage || exitCode >= BISECT.stop;
    return isRefused && code.obstacle === null ? 'it refused to run' : null;
  },
};
