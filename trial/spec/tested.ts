/** What a trial tests, apart from its scenario. Every new scenario that is derived from a spec starts from this. */

import type { Spec } from './schema.ts';

export function selectTestedFields(spec: Spec) {
  const { system, options, network, date, workload, model, expect, holdMs, nodes, definitions } = spec;
  return { system, options, network, date, workload, model, expect, holdMs, nodes, definitions };
}
