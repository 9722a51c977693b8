import { expecting, findGaps } from '../gaps/gap.ts';
import { isRecord, type Json } from '../operation.ts';
import { computeFailureId, stablePartsOf } from '../reasons/failure-id.ts';
import { parseReason } from './reasons.ts';
import { type Fields, fieldsOf, listOf, mapRecords, textsOf } from './stored-json.ts';

export function upgradeNight(stored: unknown): unknown {
  const run = stored as Json;
  if (!isRecord(run) || !Array.isArray(run.items)) return run;
  const failedHunts = run.items.map(fieldsOf).filter(({ kind, outcome }) => kind === 'hunt' && outcome === 'violation');
  // A hunt was recorded as a pass if it listed its violations separately.
  const isWronglyPassed = ({ id, outcome, shard }: Fields): boolean =>
    id === 'hunt' && outcome === 'pass' && failedHunts.some((failed) => failed.shard === shard);
  const items = mapRecords(run.items, (item) => ({
    ...upgradeItem(upgradeGaps(item), run),
    ...(isWronglyPassed(item) && { outcome: 'violation' }),
  }));
  // A failure that was set aside was not replayed.
  const replays = listOf(run.replays)
    .map(fieldsOf)
    .flatMap(({ isSetAside, stalledRunsLeft: _, ...replay }) => (isSetAside ? [] : [replay]));
  // The project's folder was needed only for a shell command that bisected.
  const { folder: _, ...kept } = run;
  return { ...kept, items, ...(Array.isArray(run.replays) && { replays }) };
}

/** Two kinds of gap were lists of their own. */
function upgradeGaps({ silentNodes, uncalledMethods, ...item }: Fields): Fields {
  const added = findGaps([expecting('nodes', textsOf(silentNodes)), expecting('methods', textsOf(uncalledMethods))]);
  if (added.length === 0) return item;
  const gaps = [...listOf(item.gaps), ...added.map(({ text }) => text)];
  return { ...item, gaps, codedGaps: [...listOf(item.codedGaps), ...added] };
}

function upgradeItem(item: Fields, run: Fields): Fields {
  const system = item.system ?? (String(item.id).startsWith('shard/') ? undefined : (run.system ?? findSystem(item)));
  const again = typeof item.again === 'string' && {
    again: item.again.replace(/(?<=ordeal hunt\b.*) --from /, ' --seed '),
  };
  const named = { ...item, ...again, ...(system !== undefined && { system }) };
  if (item.fingerprint === undefined || !isRecord(item.fingerprint)) return named;
  const stored = item.fingerprint;
  const fingerprint = upgradeFingerprint(stored);
  // Ids have had today's form since titles have parts. But a failure kept the id with which it was first listed.
  const formerIds = [stored, ...listOf(item.symptoms)].flatMap((one) => textsOf(fieldsOf(one).formerIds));
  const hasFormerId = stored.titleParts === undefined || formerIds.includes(String(stored.id));
  const { name } = fieldsOf(fingerprint.titleParts);
  const headline = String(item.sentence).replace(`${name}: `, '');
  return {
    ...named,
    fingerprint: { ...fingerprint, ...(stored.outcome === 'violation' && hasFormerId && { isProvisional: true }) },
    ...(item.symptoms !== undefined && { symptoms: mapRecords(item.symptoms, upgradeFingerprint) }),
    ...(item.finding === undefined &&
      headline !== item.sentence &&
      stored.outcome === 'violation' && { finding: { headline } }),
  };
}

/** The system stood only at the end of the title or in the command, and nowhere if it was the default. */
function findSystem({ fingerprint, again }: Fields): string {
  const match = /\(([^()]+)\)$/.exec(String(fieldsOf(fingerprint).title)) ?? /--system (\S+)/.exec(String(again));
  return match?.[1] ?? 'raft';
}

function upgradeFingerprint({ formerIds, formerIdGroups: _, ...stored }: Fields): Fields {
  if (stored.titleParts !== undefined) {
    // The second of the former ids was made without a cause.
    const idWithoutCause = textsOf(formerIds)[1];
    const namesCause = stored.code === undefined && (stored.cause !== undefined || stored.standsAlone === true);
    return { ...stored, ...(namesCause && idWithoutCause !== undefined && { idWithoutCause }) };
  }
  // A title has the form "name: message (system)".
  const title = String(stored.title);
  const [, text = title, system = ''] = /^(.*) \(((?:[^()]|\([^()]*\))*)\)$/s.exec(title) ?? [];
  const hasMessage = stored.code !== undefined || stored.outcome !== 'violation' || text.startsWith('Crash: ');
  const [name = '', ...rest] = hasMessage ? text.split(': ') : [text];
  const titleParts = { name, message: rest.join(': '), system };
  const fingerprint = { ...stored, ...recoverCode(stored, titleParts), titleParts };
  // Of violations, only crashes and sanitizers' reports have a code.
  return 'code' in fingerprint && stored.outcome === 'violation' ? { standsAlone: true, ...fingerprint } : fingerprint;
}

/** The id of a crash, or of another outcome than a violation, was the hash of its sentence. */
function recoverCode(stored: Fields, { name, message, system }: Record<'name' | 'message' | 'system', string>) {
  const outcome = String(stored.outcome);
  if (stored.code !== undefined || system === '' || message === '' || (name !== outcome && name !== 'Crash')) return {};
  // An error from merging shards is hashed without a system, and its id has not changed.
  if (stored.id === computeFailureId(outcome, null, [`${message} (${system})`])) return {};
  const reason = parseReason(message);
  const parts = [...(name === 'Crash' ? ['crash'] : []), ...stablePartsOf(reason)];
  return { code: reason.code, id: computeFailureId(outcome, system, parts) };
}
