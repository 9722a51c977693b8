/** What is known about a project without asking Ordeal: which steps are possible, and what they do to its code. */

import type { Code, Flaw } from './code.ts';
import { hasCheckpoints, hasServer, type Life, needsMatrix, type Step } from './life.ts';

/**
 * In requests, of which a usual trial has 200. `delayed` lies beyond the end of a shrunk trial. Before `late`, more
 * keys have failed than a verdict describes.
 */
export const ONSETS = { planted: 16, soon: 100, delayed: 120, late: 6500 };
const LATENCY_STEP_NS = 100_000;

export interface Model {
  readonly life: Omit<Life, 'steps'>;
  readonly past: Step[];
  code: Code;
}

const plantFlaw = ({ flaw, isRare }: Model['life']): Flaw => ({
  kind: flaw,
  onset: ONSETS.planted,
  seeds: isRare ? 'one run in 30' : 'all',
});

export function createModel(life: Model['life']): Model {
  return {
    life,
    past: [],
    code: { first: plantFlaw(life), second: null, obstacle: null, latencyNs: 0, checkpoint: 'soon', isRenamed: false },
  };
}

export const hasDone = ({ past }: Model, name: Step['do']): boolean => past.some((step) => step.do === name);
export const isQuestion = (step: Step): boolean => ['repro', 'bisect', 'corpus', 'nightly'].includes(step.do);
const editsSite = (step: Step): boolean => step.do === 'move-site' || step.do === 'rename-site';
export const isEdit = (step: Step): boolean =>
  editsSite(step) || ['refactor', 'delay-flaw', 'fix-partly', 'fix', 'botch-fix', 'add-flaw'].includes(step.do);

function suitsMatrix(life: Model['life'], step: Step): boolean {
  if (step.do === 'find') return step.by === 'nightly';
  if (step.do === 'nightly') return !step.hunts && step.matrices.join() === 'plain';
  if (step.do === 'add-flaw') return step.kind === 'skips-sync';
  // To close a rare flaw takes a hundred replays.
  return step.do === 'refactor' || (!life.isRare && (step.do === 'expect' || step.do === 'fix'));
}

function suitsStore({ life }: Model, step: Step): boolean {
  if (needsMatrix(life)) return suitsMatrix(life, step);
  if (editsSite(step)) return hasCheckpoints(life);
  if (!hasServer(life)) return step.do !== 'find' || step.by !== 'hunt';
  // A hunt chooses its own kills and values.
  if (step.do === 'find')
    return step.by === 'run' || (step.by === 'hunt' && hasCheckpoints(life) && !life.unrelatedKill);
  if (step.do === 'nightly') return !step.hunts && step.matrices.join() === 'plain';
  return !isEdit(step) || step.do === 'fix';
}

export function isPossible(model: Model, step: Step): boolean {
  const { life, past, code } = model;
  if (!suitsStore(model, step)) return false;
  const [find] = past;
  if (find?.do !== 'find') return step.do === 'find';
  const canPrepare = !past.some(isEdit) && !hasDone(model, step.do);
  // A user whose own build fails does not go on to test.
  const canTest = code.obstacle !== 'broken-build' || life.build === 'key';
  switch (step.do) {
    case 'find':
      return false;
    case 'shrink':
      return canPrepare && !hasDone(model, 'keep');
    case 'keep':
      return canPrepare;
    case 'expect':
      return canPrepare && find.by === 'nightly';
    case 'botch-fix':
      return step.obstacle !== 'broken-build' || life.build !== 'by hand';
    case 'add-flaw':
      // No history tells this loss from another flaw that loses writes.
      if (step.kind === 'forgets' && life.flaw !== 'reads-stale') return false;
      if (step.kind === 'overflows-log' && life.flaw !== 'overflows') return false;
      if (step.kind === 'skips-sync' && life.flaw !== 'drops-writes') return false;
      return step.kind !== life.flaw && code.obstacle === null;
    case 'corpus':
      return hasDone(model, 'keep') && canTest;
    case 'repro':
    case 'nightly':
      return canTest;
    default:
      return true;
  }
}

export function advance(model: Model, step: Step): void {
  model.code = { ...model.code, ...(isEdit(step) && { obstacle: null }), ...describeEdit(model, step) };
  model.past.push(step);
}

function describeEdit({ life, code }: Model, step: Step): Partial<Code> {
  const planted = plantFlaw(life);
  switch (step.do) {
    case 'refactor':
      return { first: planted, latencyNs: code.latencyNs + LATENCY_STEP_NS };
    case 'delay-flaw':
      return { first: { ...planted, onset: ONSETS.delayed } };
    case 'move-site':
      return { checkpoint: step.to };
    case 'rename-site':
      return { isRenamed: true };
    case 'fix-partly':
      return { first: { ...planted, seeds: step.leaves } };
    case 'fix':
      return { first: null, second: step.flaws === 'all' ? null : code.second };
    case 'botch-fix':
      return { first: null, second: null, obstacle: step.obstacle };
    case 'add-flaw': {
      const onset = step.shows === 'late' ? ONSETS.late : ONSETS.soon;
      const second: Flaw = { kind: step.kind, onset, seeds: step.shows === 'in some seeds' ? 'a quarter' : 'all' };
      // The first crash would end every trial before this one, and the first loss would take all data.
      return ['overflows-log', 'skips-sync'].includes(step.kind) ? { first: null, second } : { second };
    }
    default:
      return {};
  }
}
