import { findPreflight } from '../../series/executors/preflight-run.ts';
import { type SimulatedTrial, type SimulateOptions, simulateTrial } from '../../trial/simulate.ts';
import type { CompleteSpec } from '../../trial/spec/schema.ts';

/** Simulates a trial of hosted nodes from what their separate preflight has found, as a runner does. */
export const simulateAfterPreflight = async (
  spec: CompleteSpec,
  options: SimulateOptions = {},
): Promise<SimulatedTrial> => simulateTrial(spec, { ...options, preflight: await findPreflight(spec) });
