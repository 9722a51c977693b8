/** Multiplies the times of a scenario. The results stay within the limits of a spec. */

import type { ScheduledFault } from '../../nemesis/scheduling/schedule.ts';
import { type CompleteSpec, specSchema } from '../../trial/spec/schema.ts';
import type { Range } from '../../world/simulator/options.ts';

/** The parameters that say when a fault strikes. Others, such as a clock's offset, say how hard, and stay. */
const WAITS = ['patienceNs', 'holdNs'];

function scaledField(spec: CompleteSpec, name: 'timeMs' | 'operationTimeoutMs' | 'ratePerSecond', factor: number) {
  return specSchema.shape[name].safeParse(Math.ceil(spec[name] * factor)).data ?? spec[name];
}

/** The same faults in the same order, over a longer or shorter time. */
export function stretched(spec: CompleteSpec, wanted: number): CompleteSpec {
  const timeMs = scaledField(spec, 'timeMs', wanted);
  const scaled = (ns: number): number => Math.round(ns * (timeMs / spec.timeMs));
  const schedule = spec.schedule.map(
    (fault): ScheduledFault => ({
      ...fault,
      at: scaled(fault.at),
      durationNs: scaled(fault.at + fault.durationNs) - scaled(fault.at),
      asked: JSON.parse(JSON.stringify(fault.asked), (name, value) => (WAITS.includes(name) ? scaled(value) : value)),
    }),
  );
  const { simulation } = spec;
  if (simulation?.network.troubledUntilNs === undefined) return { ...spec, timeMs, schedule };
  const network = { ...simulation.network, troubledUntilNs: scaled(simulation.network.troubledUntilNs) };
  return { ...spec, timeMs, schedule, simulation: { ...simulation, network } };
}

/** For nodes whose timers are `factor` times as long: the clients and the network keep their proportions too. */
export function atPace(spec: CompleteSpec, factor: number): CompleteSpec {
  const { simulation, ...rest } = stretched(spec, factor);
  const scaled = ({ min, max }: Range): Range => ({ min: Math.round(min * factor), max: Math.round(max * factor) });
  return {
    ...rest,
    ratePerSecond: scaledField(spec, 'ratePerSecond', 1 / factor),
    // An answer may take as long as before, whatever the timers.
    operationTimeoutMs: scaledField(spec, 'operationTimeoutMs', Math.max(1, factor)),
    simulation: simulation && {
      ...simulation,
      network: {
        ...simulation.network,
        latencyNs: scaled(simulation.network.latencyNs),
        reorderNs: scaled(simulation.network.reorderNs),
        veryLateNs: scaled(simulation.network.veryLateNs),
      },
      process: { ...simulation.process, downNs: scaled(simulation.process.downNs) },
    },
  };
}
