/**
 * What a command must find out about a store, because its system file does not say it. Each thing is found once, and
 * then holds for all trials of that store. None of it excuses the store.
 */

import type { Definitions } from '../../trial/spec/definitions.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { advisesOwnHosts } from '../../world/lifecycle/shared-host.ts';
import { isSimulated } from '../../world/name.ts';
import type { TrialSummary } from '../summary.ts';
import { selectPreflightFields } from './preflight.ts';

/** A trial that was only a preflight. */
export type Preflight = TrialSummary & { readonly spec: CompleteSpec };

export class Profiles {
  /** The stores whose simulated nodes cannot start on one host. */
  readonly #needOwnHosts = new Set<string>();
  readonly #preflights = new WeakMap<Definitions, Map<string, Promise<Preflight | null>>>();

  /** Gives each node a host of its own if they need that, which costs the simulator nothing. */
  addNetwork(spec: CompleteSpec): CompleteSpec {
    const isNeeded = this.#needOwnHosts.size > 0 && mayGetOwnHosts(spec) && this.#needOwnHosts.has(nameStore(spec));
    return isNeeded ? { ...spec, network: 'namespaces' } : spec;
  }

  /** True if this trial shows that the nodes need hosts of their own. It must then run again. */
  learnNetwork(spec: CompleteSpec, { outcome, reasons }: TrialSummary): boolean {
    const needsOwnHosts = outcome === 'broken' && mayGetOwnHosts(spec) && reasons.some(advisesOwnHosts);
    if (needsOwnHosts) this.#needOwnHosts.add(nameStore(spec));
    return needsOwnHosts;
  }

  /** Null if the trial needs no separate preflight. `simulate` resolves to null once the command has ended. */
  findPreflight(
    spec: CompleteSpec,
    simulate: (preflight: CompleteSpec) => Promise<TrialSummary | null>,
  ): Promise<Preflight | null> | null {
    const fields = selectPreflightFields(spec);
    if (fields === null) return null;
    const known = this.#preflights.getOrInsertComputed(spec.definitions, () => new Map());
    return known.getOrInsertComputed(JSON.stringify(fields), async () => {
      const preflight = parseSpec(fields);
      const trial = await simulate(preflight);
      return trial && { ...trial, spec: preflight };
    });
  }
}

/** The other trials repeat a mismatch or a refusal by themselves. Any other failure only the preflight may show. */
export const hasOwnFailure = ({ outcome, preflight }: Preflight): boolean =>
  (outcome === 'violation' || outcome === 'broken') && !preflight?.clientMismatch && !preflight?.refusal;

const mayGetOwnHosts = (spec: CompleteSpec): boolean => spec.network === undefined && isSimulated(spec);

const nameStore = ({ system, options }: CompleteSpec): string => JSON.stringify([system, options]);
