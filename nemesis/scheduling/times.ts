/** Lists the times of a scheduled fault that follow the system's timers, and scales or drops them. */

import { hopsOf, paramsOf, withParams } from './params.ts';
import { type RoundStep, type ScheduledFault, SERVICE_WAIT_MAX_NS } from './schedule.ts';

type TimeOf<Fields> = Extract<keyof Fields, `${string}Ns`>;

/**
 * A `length` grows and shrinks with the timers. A `limit` on a wait only grows: the wait ends by itself once the system
 * serves. A rush is `fixed`, because it stands for a number of operations.
 */
type Scaling = 'length' | 'limit' | 'fixed';

/** The compiler requires an entry for each further time. `at` and `durationNs` are scaled together. */
const FAULT_TIMES: Readonly<Record<Exclude<TimeOf<ScheduledFault>, 'durationNs'>, Scaling>> = {
  withoutStatusNs: 'length',
  lingerNs: 'length',
  awaitServiceNs: 'limit',
  rushNs: 'fixed',
};
const ROUND_TIMES: Readonly<Record<TimeOf<RoundStep>, Scaling>> = {
  waitAfterBeginNs: 'limit',
  waitAfterHealNs: 'limit',
};

type ScaleNs = (ns: number) => number;

function scaleFields<Fields extends object>(
  fields: Fields,
  times: Readonly<Record<string, Scaling>>,
  scaleNs: ScaleNs,
): Fields {
  const scaled = Object.entries(times).flatMap(([name, scaling]) => {
    const ns: unknown = Reflect.get(fields, name);
    if (typeof ns !== 'number' || scaling === 'fixed') return [];
    return [[name, scaling === 'length' ? scaleNs(ns) : Math.min(SERVICE_WAIT_MAX_NS, Math.max(ns, scaleNs(ns)))]];
  });
  return { ...fields, ...Object.fromEntries(scaled) };
}

/** Of the parameters, only the waits are scaled. Others, such as a clock's offset, set the fault's strength. */
export function scaleFaultTimes(fault: ScheduledFault, scaleNs: ScaleNs): ScheduledFault {
  const { at, durationNs, round } = fault;
  const { holdNs } = paramsOf(fault);
  const hops = hopsOf(fault).map((hop) => ({ ...hop, patienceNs: scaleNs(hop.patienceNs) }));
  const params = { ...(holdNs && { holdNs: scaleNs(holdNs) }), ...(hops.length > 0 && { hops }) };
  return {
    ...scaleFields(withParams(fault, params), FAULT_TIMES, scaleNs),
    at: scaleNs(at),
    durationNs: scaleNs(at + durationNs) - scaleNs(at),
    ...(round && { round: scaleFields(round, ROUND_TIMES, scaleNs) }),
  };
}

function dropWaits<Fields extends object>(fields: Fields, times: Readonly<Record<string, Scaling>>): Fields {
  return Object.fromEntries(Object.entries(fields).filter(([name]) => (times[name] ?? 'fixed') === 'fixed')) as Fields;
}

/** For a fault that gets the time and length that it had in a trial. Those already include its waits. */
export function withoutWaits({ optional: _, round, ...fault }: ScheduledFault): ScheduledFault {
  return { ...dropWaits(fault, FAULT_TIMES), ...(round && { round: dropWaits(round, ROUND_TIMES) }) };
}
