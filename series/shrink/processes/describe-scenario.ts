/**
 * Describes a trial that was shrunk on real processes as steps that a maintainer can follow: "Cut n1 off for 6 s. Fails
 * in 9 of 10 runs; without the cut in 0 of 10."
 */

import type { Json } from '../../../history/operation.ts';
import type { FaultRecord } from '../../../history/trial-records.ts';
import { qualifiedFaultName, type ScheduledFault } from '../../../nemesis/scheduling/schedule.ts';
import { fieldOf } from '../../../reports/json-field.ts';
import { capitalize } from '../../../reports/wording.ts';
import { joinWithAnd, pluralize } from '../../../runtime/text.ts';
import type { CandidateRuns } from './search.ts';

const STEPS_MAX = 6;
const FAULT_NOUNS: { readonly [kind: string]: string } = {
  partition: 'cut',
  kill: 'kill',
  pause: 'pause',
  slow: 'delay',
  power: 'power cut',
};

/**
 * `control` holds the runs without faults. `records` are the faults of one failing run, which name the nodes that were
 * hit.
 */
export function describeShrunkScenario(
  { spec, same: failures, tries }: CandidateRuns,
  control: CandidateRuns | null,
  records: readonly FaultRecord[],
): string {
  const { schedule, clients, timeMs } = spec;
  const rate = `Fails in ${failures} of ${pluralize(tries, 'run')}`;
  const [first, second] = schedule;
  if (first === undefined)
    return `No fault is needed: run ${pluralize(clients, 'client')} for ${formatTime(timeMs * 1e6)}. ${rate}.`;
  const steps = schedule.slice(0, STEPS_MAX).map((fault, position) => {
    const record = records.find(({ index }) => index === position);
    const step = `${describeFaultStep(fault, record)}${qualifiedFaultName(fault).includes(':') ? ` (${qualifiedFaultName(fault)})` : ''}`;
    const when =
      position > 0 && fault.awaitServiceNs !== undefined
        ? 'Once the system serves again'
        : `At ${formatTime(fault.at)}`;
    return second === undefined ? `${capitalize(step)}.` : `${when}, ${step}.`;
  });
  if (schedule.length > STEPS_MAX)
    steps.push(`The timeline shows ${pluralize(schedule.length - STEPS_MAX, 'more fault')}.`);
  const cause = second === undefined ? (FAULT_NOUNS[records[0]?.kind ?? first.kind] ?? 'fault') : 'faults';
  const controlText = control?.tries
    ? `without the ${cause} in ${control.same} of ${control.tries}`
    : `no time was left to try without the ${cause}`;
  return `${steps.join(' ')} ${rate}; ${controlText}.`;
}

function describeFaultStep(
  { kind, durationNs, asked: parameters, until, lingerNs }: ScheduledFault,
  record: FaultRecord | undefined,
): string {
  const linger = lingerNs ? `${formatTime(lingerNs)} after ` : '';
  const length = until === undefined ? `for ${formatTime(durationNs)}` : `until ${linger}another node leads`;
  const summary = fieldOf(record?.raw.asked ?? null, 'summary');
  if (record === undefined || typeof summary !== 'string') return `apply the fault "${kind}" ${length}`;
  const nodes = joinWithAnd(record.targets);
  switch (record.kind) {
    case 'partition':
      // `aim` is set if the partition targeted a role or the clients. The summary then names them.
      if (fieldOf(record.raw.asked, 'aim') != null) return `partition ${summary} ${length}`;
      return /^(ring|bridge|one-way)/.test(String(fieldOf(parameters as Json, 'shape')))
        ? `partition the network ${length} (${summary})`
        : `cut ${nodes} off ${length}`;
    case 'kill':
      return `kill ${nodes} and keep ${record.targets.length === 1 ? 'it' : 'them'} down ${length}`;
    case 'power':
      return `cut the power of ${nodes} ${length}`;
    case 'pause':
      return `pause ${nodes} ${length}`;
    case 'message-type':
      return `cause the ${summary} ${length}`;
    case 'slow':
      return `delay messages ${length} (${summary})`;
    default:
      return `apply the fault "${kind}" ${length} (${summary})`;
  }
}

function formatTime(ns: number): string {
  return ns > 0 && ns < 1e8 ? `${Math.round(ns / 1e6)} ms` : `${Number((ns / 1e9).toFixed(1))} s`;
}
