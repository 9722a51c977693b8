/**
 * Finds the functions that a user's judge knows only by a synonym. A judge knows a name if it reacts to it otherwise
 * than to a made-up one. One name may matter only beside another, so each is tried with all spellings of the others.
 */

import { runInNewContext } from 'node:vm';
import { standardFunctionName } from '../../../../history/formats/dialect/vocabulary.ts';
import type { Operation } from '../../../../history/operation.ts';
import { collectFunctionNames, returnsFoundValue } from '../../../../history/operation-names.ts';
import { DEFAULT_TIME_MS, OVERTIME_MS } from '../../../judge-options.ts';
import { ModelError } from '../../history-model.ts';
import { runModelCheck } from '../model-check.ts';
import type { Judge } from '../user-model.ts';
import { listSynonyms, MADE_UP_NAME, type Renaming } from './names.ts';
import { createSampleProbes, Probe, type Reaction } from './probe.ts';

/** Each costs a call of the judge on the whole history. */
const RENAMINGS_MAX = 18;
const AS_RECORDED: Renaming = new Map();
const REMEDY = 'return the name that it expects as "f" from a --map';

interface JudgeSynonyms {
  readonly renaming: Renaming;
  readonly notes: readonly string[];
  /** The judge to use if nothing is renamed. */
  readonly own: Judge;
}

export function findJudgeSynonyms(
  judge: Judge,
  operations: readonly Operation[],
  timeMs = DEFAULT_TIME_MS,
): JudgeSynonyms | ModelError {
  const names = [...collectFunctionNames(operations)];
  const doubted = new Set(names.filter((f) => listSynonyms(f).length > 0));
  if (doubted.size === 0) return { renaming: AS_RECORDED, notes: [], own: judge };
  const whole = new Probe(judge, operations, false);
  // Only a script's timeout can end a loop in the judge.
  const withTimeLimit = <Result>(work: () => Result): Result =>
    runInNewContext('work()', { work }, { timeout: Math.min(2 ** 31, Math.ceil(timeMs) + OVERTIME_MS) });
  let first: Reaction | undefined;
  try {
    first = withTimeLimit(() => whole.run(AS_RECORDED));
    const own = reuseResult(judge, first, operations.length);
    const samples = createSampleProbes(judge, operations);
    // For most judges this settles every name, without another call on the whole history.
    runModelCheck(() => [removeKnownNames(doubted, listRenamings(doubted), samples)]);
    const found = withTimeLimit(() => chooseRenaming(doubted, names, whole, samples));
    return found instanceof ModelError ? found : { ...found, own };
  } catch (error) {
    if ((error as NodeJS.ErrnoException | null)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    return new ModelError(
      first === undefined
        ? 'the judge was still running a minute after the time limit: look for an endless loop in it'
        : `the judge is too slow to tell whether it knows ${[...doubted].join(', ')} or only a synonym; raise --budget, or ${REMEDY}`,
    );
  }
}

/** The verdict comes from the judge's first call, so that no probe can affect a judge that keeps state. */
function reuseResult(judge: Judge, { returned }: Reaction, operationCount: number): Judge {
  let unused = returned;
  return (history) => {
    const result = (history.length === operationCount ? unused : undefined) ?? judge(history);
    unused = undefined;
    return result;
  };
}

const rename = (renaming: Renaming, f: string, name: string): Renaming => new Map([...renaming, [f, name]]);
const isSameReaction = (a: Reaction, b: Reaction): boolean => a.findings === b.findings && a.reads === b.reads;
const isRefusal = ({ outcome }: Reaction): boolean => outcome === 'broken' || outcome === 'unknown';

/** The spellings of these functions. The recorded one comes first, and then those that rename all of them. */
function listRenamings(functions: ReadonlySet<string>): Renaming[] {
  const renameAll = (at: number): Renaming => new Map([...functions].map((f) => [f, listSynonyms(f).at(at) ?? f]));
  let mixed = [AS_RECORDED];
  for (const f of functions)
    mixed = [...mixed, ...listSynonyms(f).flatMap((name) => mixed.map((other) => rename(other, f, name)))].slice(
      0,
      RENAMINGS_MAX,
    );
  return [AS_RECORDED, renameAll(0), renameAll(-1), ...mixed];
}

/** Removes the names that the judge knows as they are. Tries the cheapest evidence first. */
function removeKnownNames(doubted: Set<string>, renamings: readonly Renaming[], probes: readonly Probe[]): void {
  for (const renaming of renamings)
    for (const probe of probes)
      for (const f of doubted) {
        const others = new Map([...renaming].filter(([other]) => doubted.has(other) && other !== f));
        if (tellsApart(others, rename(others, f, MADE_UP_NAME), probe)) doubted.delete(f);
      }
}

/** A judge that keeps state between its calls reacts otherwise even to the same names, so a difference must recur. */
function tellsApart(one: Renaming, other: Renaming, probe: Probe): boolean {
  if (actsAs(one, other, [probe])) return false;
  const reaction = probe.callJudge(one);
  return !isSameReaction(reaction, probe.callJudge(other)) && isSameReaction(reaction, probe.callJudge(one));
}

function chooseRenaming(
  doubted: Set<string>,
  names: readonly string[],
  whole: Probe,
  samples: readonly Probe[],
): Omit<JudgeSynonyms, 'own'> | ModelError {
  const { findings } = whole.run(AS_RECORDED);
  if (listRenamings(doubted).every((renaming) => whole.run(renaming).findings === findings))
    return { renaming: AS_RECORDED, notes: [] };
  const probes = [...samples, whole];
  removeKnownNames(doubted, [AS_RECORDED], [whole]);
  const likely = guessRenaming(doubted, probes);
  removeKnownNames(doubted, [likely], probes);
  for (const f of likely.keys()) if (!doubted.has(f)) likely.delete(f);
  const renaming = new Map<string, string>();
  const notes: string[] = [];
  const unclear: (readonly [f: string, synonym: string])[] = [];
  for (const [f, synonym] of likely) {
    const synonyms = listSynonyms(f).filter(
      (name) => name === synonym || probes.some((probe) => knowsSynonym(f, name, likely, probe)),
    );
    const isUnambiguous = synonyms.every((name) => actsAs(rename(likely, f, name), likely, probes));
    // A file that has both names may mean two things by them.
    if (synonyms.some((name) => names.includes(name)))
      notes.push(`the judge does not seem to know ${f}; if it is the same as ${synonym}, ${REMEDY}`);
    else if (isUnambiguous && lacksBranchFor(f, likely, names, probes)) renaming.set(f, synonym);
    else unclear.push(...synonyms.map((name) => [f, name] as const));
  }
  // With other names, the verdict cannot come from the judge's first call.
  if (renaming.size > 0 && !probes.every((probe) => probe.isRepeatable()))
    return new ModelError(
      `the judge seems to know ${[...renaming.keys()].join(', ')} only by a synonym, and its findings change when it is called again; keep its state inside the function, or ${REMEDY}`,
    );
  const { outcome } = whole.run(renaming);
  const allRenamed = new Map([...renaming, ...unclear]);
  const decisive = unclear.find(([f, name]) =>
    [renaming, allRenamed].some((others) => whole.run(rename(others, f, name)).outcome !== outcome),
  );
  if (decisive === undefined) return { renaming, notes };
  const [f, synonym] = decisive;
  return new ModelError(
    `the judge knows ${synonym}, but treats ${f} like any unknown function, and the verdict depends on whether they are the same; if they are, ${REMEDY}; if not, test for "${f}" in the judge, and throw on other names`,
  );
}

const actsAs = (one: Renaming, other: Renaming, probes: readonly Probe[]): boolean =>
  probes.every((probe) => isSameReaction(probe.run(one), probe.run(other)));

/** A synonym that only makes the judge give up does not count. */
function knowsSynonym(f: string, synonym: string, others: Renaming, probe: Probe): boolean {
  const reaction = probe.run(rename(others, f, synonym));
  return !isRefusal(reaction) && !isSameReaction(reaction, probe.run(rename(others, f, MADE_UP_NAME)));
}

/** For each function, the first synonym that the judge is seen to know. */
function guessRenaming(functions: ReadonlySet<string>, probes: readonly Probe[]): Map<string, string> {
  const guess = new Map<string, string>();
  for (const probe of probes)
    for (const others of listRenamings(functions))
      for (const f of functions) {
        const synonym = guess.get(f) ?? listSynonyms(f).find((name) => knowsSynonym(f, name, others, probe));
        if (synonym !== undefined) guess.set(f, synonym);
      }
  return guess;
}

/** A name that is treated like a made-up one reaches the judge's last `else`, which may still be meant for it. */
function lacksBranchFor(f: string, others: Renaming, names: readonly string[], probes: readonly Probe[]): boolean {
  const unknown = rename(others, f, MADE_UP_NAME);
  const rejectsOrIgnores = (probe: Probe): boolean => {
    const reaction = probe.run(unknown);
    if (isRefusal(reaction) || reaction.findings === probe.run(others, f).findings) return true;
    const findings = Array.isArray(reaction.returned) ? reaction.returned : [];
    const blamed = new Set(findings.map(({ operations }) => operations.length === 1 && operations[0].index));
    return probe.operations.every((operation) => operation.f !== f || blamed.has(operation.index));
  };
  const isRead = (name: string): boolean => returnsFoundValue(standardFunctionName(name));
  // It serves reads although this function is an update, or the other way round.
  const ownsElse = (name: string): boolean =>
    isRead(name) !== isRead(f) && actsAs(unknown, rename(others, f, others.get(name) ?? name), probes);
  return probes.every(rejectsOrIgnores) || names.some(ownsElse);
}
