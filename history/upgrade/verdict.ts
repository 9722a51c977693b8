import { isRecord, type Json } from '../operation.ts';
import { parseReason } from './reasons.ts';
import { type Fields, fieldsOf, listOf, mapRecords, textsOf } from './stored-json.ts';

/** The kinds of anomaly of 0.1.0 that others have absorbed. */
const ABSORBED_KINDS = new Map<Json | undefined, string>([
  ['lifo-violation', 'fifo-violation'],
  ['priority-violation', 'fifo-violation'],
  ['gone-then-seen', 'no-order'],
  ['listed-twice', 'no-order'],
  ['added-twice', 'no-order'],
  ['stale-count', 'lost-increment'],
  ['count-too-low', 'lost-increment'],
  ['failed-add-counted', 'count-too-high'],
  ['impossible-count', 'no-order'],
  ['same-count-twice', 'no-order'],
  ['too-many-holders', 'two-holders'],
  ['non-repeatable-read', 'internal-inconsistency'],
]);

/** `spec` and `workload` are those of the verdict's trial. An imported history has no workload. */
export function upgradeVerdict(verdict: Json, spec: Fields, workload: string | null): Json {
  if (!isRecord(verdict) || !Array.isArray(verdict.anomalies)) return verdict;
  const reasons = textsOf(verdict.reasons);
  const { valueBytes, allowedGaps, peersSilent } = fieldsOf(verdict.coverage);
  const werePeersSilent = textsOf(allowedGaps).some((gap) => gap.startsWith('the nodes sent each other nothing'));
  return {
    ...verdict,
    anomalies: mapRecords(verdict.anomalies, upgradeAnomaly),
    judging: verdict.judging ?? recoverJudging(verdict, spec, workload),
    ...(verdict.codedReasons === undefined && reasons.length > 0 && { codedReasons: reasons.map(parseReason) }),
    ...(peersSilent === undefined &&
      werePeersSilent && { coverage: { ...fieldsOf(verdict.coverage), peersSilent: true } }),
    ...(verdict.shapes === undefined &&
      verdict.outcome === 'violation' &&
      valueBytes !== undefined && { shapes: { valueBytes: [valueBytes, valueBytes], examples: [] } }),
  };
}

function upgradeAnomaly(anomaly: Fields): Fields {
  const shape = ABSORBED_KINDS.get(anomaly.shape);
  const facts = fieldsOf(anomaly.facts);
  if (shape !== undefined) return { ...anomaly, shape };
  if (anomaly.shape === 'crash' && facts.codedReason === undefined)
    return { ...anomaly, facts: { ...facts, codedReason: parseReason(String(facts.reason ?? '')) } };
  // `other` is now the index of an operation, but an invariant stored a log entry there.
  if (anomaly.shape !== 'invariant' || facts.other === undefined || typeof facts.other === 'number') return anomaly;
  const { other: otherEntry, ...rest } = facts;
  return { ...anomaly, facts: { ...rest, otherEntry } };
}

const BUILT_IN_WORKLOADS = (
  'bank broadcast counter echo g-counter g-set kafka kv lin-kv list-append lock log long-fork txn-list-append ' +
  'txn-rw-register pn-counter queue register rw-register set unique-ids'
).split(' ');
const IMPORT_OPTIONS = [
  'workload',
  'expect',
  'initial',
  'nilReads',
  'total',
  'negativeBalances',
  'timeMs',
  'memoryBytes',
];

/** 0.1.0 did not store the checker's options. An imported history has them in place of a spec. */
function recoverJudging({ model = '', isolation, promises }: Fields, spec: Fields, workload: string | null): Fields {
  const expected = listOf(fieldsOf(isolation ?? promises).expected);
  const checked = { model, ...(expected.length > 0 && { expect: expected }) };
  if (workload === null)
    return {
      ...checked,
      ...Object.fromEntries(Object.entries(spec).filter(([name]) => IMPORT_OPTIONS.includes(name))),
    };
  const { timeMs, memoryMb } = fieldsOf(spec.check);
  return {
    ...checked,
    ...(typeof spec.model === 'string' && /[./]/.test(spec.model) && { model: spec.model }),
    ...(spec.model === undefined && !BUILT_IN_WORKLOADS.includes(workload) && { workload }),
    ...(typeof timeMs === 'number' && { timeMs, memoryBytes: Number(memoryMb) * 1e6 }),
  };
}
