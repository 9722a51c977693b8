import { isRecord, type Json } from '../operation.ts';
import type { TrialRow } from '../store/stored-trial.ts';
import type { StoredFault } from '../trial-records.ts';
import { type Fields, fieldsOf, textsOf } from './stored-json.ts';
import { upgradeVerdict } from './verdict.ts';

export function upgradeTrial(trial: TrialRow): TrialRow {
  const { idsHaveCauses: _, scenarioSteps: __, ...provenance } = trial.provenance;
  const verdict = upgradeVerdict(trial.verdict, fieldsOf(trial.spec), trial.workload);
  if (!isRecord(trial.spec)) return { ...trial, provenance, verdict };
  // The network was recorded only in the provenance.
  const network = provenance.network === 'namespaces' && trial.spec.network === undefined && { network: 'namespaces' };
  const spec = trial.workload === null ? addFileTraits(trial.spec) : { ...trial.spec, ...network };
  return { ...trial, provenance, verdict, spec };
}

/** An imported history said only in its notes what its file could not express. */
function addFileTraits(source: Fields): Json {
  const notation = fieldsOf(source.notation);
  if (notation.traits !== undefined || source.notes === undefined) return source;
  const notes = textsOf(source.notes);
  const has = (pattern: RegExp): boolean => notes.some((note) => pattern.test(note));
  const untold = notes.find((note) => note.includes(' that says what was found, taken as '));
  const traits = {
    timeless: has(/^the file has no times: |^transactions have no clients and no times: /),
    excerpt: has(/^the file seems to be an excerpt, /),
    drained: has(/ during the drain,/),
    ...(untold !== undefined && { untold }),
  };
  return { ...source, notation: { ...notation, traits } };
}

/** A trial's faults are rows of their own. Some of their facts were stored only as a part of the summary. */
export function upgradeFault(fault: StoredFault): StoredFault {
  const facts = fieldsOf(fault.asked);
  const { summary } = facts;
  if (typeof summary !== 'string') return fault;
  if (fault.kind === 'kill' && facts.disksHung === undefined)
    return { ...fault, asked: { ...facts, disksHung: summary.includes('hung') } };
  if (fault.kind !== 'partition') return fault;
  const briefSummary = summary.replace(' (connections cut)', '');
  const asked = briefSummary === summary ? facts : { briefSummary, ...facts };
  return { ...fault, asked, effect: addBlockedLinks(fault, summary) };
}

/** Reads two sides from a summary such as "{n1,n2} | {n3}", if messages between them were seen to be dropped. */
function addBlockedLinks({ effect, bit: tookEffect }: StoredFault, summary: string): Json {
  const { atBegin, whileItLasted } = fieldsOf(effect);
  const { blockedLinks, dropped } = { ...fieldsOf(effect), ...fieldsOf(atBegin), ...fieldsOf(whileItLasted) };
  const [, left, right] = /^\{([^{}]+)\} \| \{([^{}]+)\}(?: \([^()]*\))?$/.exec(summary) ?? [];
  if (blockedLinks !== undefined || !tookEffect || !dropped || !left || !right) return effect;
  const links = left.split(',').flatMap((a) => right.split(',').flatMap((b) => [`${a}>${b}`, `${b}>${a}`]));
  return { ...fieldsOf(effect), atBegin: { ...fieldsOf(atBegin ?? effect), blockedLinks: links } };
}
