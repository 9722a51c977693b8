/**
 * Scales the times in a trial's spec, so that a regression test still hits its bug after the system's timeouts have
 * changed. A field keeps its old value if the scaled one would exceed the limits of a spec.
 */

import { scaleFaultTimes } from '../../nemesis/scheduling/times.ts';
import { type CompleteSpec, specSchema } from '../../trial/spec/schema.ts';
import type { InclusiveRange } from '../../world/simulator/options.ts';

function scaleField(spec: CompleteSpec, name: 'timeMs' | 'operationTimeoutMs' | 'ratePerSecond', factor: number) {
  return specSchema.shape[name].safeParse(Math.ceil(spec[name] * factor)).data ?? spec[name];
}

/** The same faults and scripted calls in the same order, over a longer or shorter time. */
export function stretchSchedule(spec: CompleteSpec, factor: number): CompleteSpec {
  const timeMs = scaleField(spec, 'timeMs', factor);
  const scaleNs = (ns: number): number => Math.round(ns * (timeMs / spec.timeMs));
  const schedule = spec.schedule.map((fault) => scaleFaultTimes(fault, scaleNs));
  const script = spec.script?.map((call) => ({ ...call, at: scaleNs(call.at) }));
  const stretched = { ...spec, timeMs, schedule, ...(script && { script }) };
  const { simulation } = spec;
  if (simulation?.network.troubledUntilNs === undefined) return stretched;
  const network = { ...simulation.network, troubledUntilNs: scaleNs(simulation.network.troubledUntilNs) };
  return { ...stretched, simulation: { ...simulation, network } };
}

/**
 * Adapts a spec to nodes whose timers are `factor` times as long: scales the client rate, timeouts, latencies and
 * downtimes as well as the schedule.
 */
export function scaleAllTimes(spec: CompleteSpec, factor: number): CompleteSpec {
  const { simulation, ...rest } = stretchSchedule(spec, factor);
  const scaleRange = ({ min, max }: InclusiveRange): InclusiveRange => ({
    min: Math.round(min * factor),
    max: Math.round(max * factor),
  });
  return {
    ...rest,
    ratePerSecond: scaleField(spec, 'ratePerSecond', 1 / factor),
    // An answer may take as long as before, whatever the timers.
    operationTimeoutMs: scaleField(spec, 'operationTimeoutMs', Math.max(1, factor)),
    simulation: simulation && {
      ...simulation,
      network: {
        ...simulation.network,
        latencyNs: scaleRange(simulation.network.latencyNs),
        reorderNs: scaleRange(simulation.network.reorderNs),
        veryLateNs: scaleRange(simulation.network.veryLateNs),
      },
      process: { ...simulation.process, downNs: scaleRange(simulation.process.downNs) },
    },
  };
}
