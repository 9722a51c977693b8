/**
 * Shrinks a failing simulated trial. Tries smaller specs, one change at a time, and keeps each that still fails with the same oracle,
 * until no change works. Lists use delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002).
 * Because random draws are keyed, removing one thing leaves the others unchanged, so small changes usually preserve the failure.
 */

import type { CompleteSpec } from '../../trial/spec/schema.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { type Oracle, sameOracle } from '../../trial/verdict/oracle.ts';
import type { Runner } from '../runner.ts';
import type { Course, TrialSummary } from '../summary.ts';
import { Tally } from '../tally.ts';
import { simplerSpecs } from './simpler-specs.ts';

export interface ShrinkOptions {
  readonly runner: Runner;
  /** The tally of the command that found the failure, if there is one. */
  readonly tally?: Tally;
  readonly oracle: Oracle;
  /** Wall time after which the smallest spec so far is returned. */
  readonly budgetMs: number;
  readonly onProgress?: (progress: ShrinkProgress) => void;
  readonly signal?: AbortSignal;
}

export interface ShrinkProgress {
  readonly tried: number;
  readonly kept: number;
  readonly size: TrialSize;
  /** The name of the current pass. */
  readonly trying: string;
}

/** A trial's size, used to show how much it was shrunk. */
export interface TrialSize {
  /** The number of client operations, including final reads. */
  readonly operations: number;
  /** The number of scheduled faults. */
  readonly faults: number;
  readonly nodes: number;
  readonly clients: number;
  readonly keys: number;
  readonly virtualMs: number;
}

export interface Shrunk {
  readonly spec: CompleteSpec;
  readonly traceHash: string | null;
  readonly before: TrialSize;
  readonly after: TrialSize;
  readonly tried: number;
  readonly kept: number;
  /** True if nothing more could be removed; false if time ran out first. */
  readonly minimal: boolean;
}

export function sizeOf(
  spec: CompleteSpec,
  { operations, virtualNs }: Pick<TrialSummary, 'operations' | 'virtualNs'>,
): TrialSize {
  return {
    operations,
    faults: spec.schedule.length,
    nodes: spec.nodes + spec.spares,
    clients: spec.clients,
    keys: spec.keys,
    virtualMs: Math.round(virtualNs / 1e6),
  };
}

/** Shrinks the spec of a simulated trial. Returns null if the original spec does not fail with the given oracle, or was stopped. */
export async function shrinkSpec(spec: CompleteSpec, options: ShrinkOptions): Promise<Shrunk | null> {
  const { runner, signal, tally = new Tally() } = options;
  const deadline = performance.now() + options.budgetMs;
  const fails = async (candidate: CompleteSpec): Promise<TrialSummary | null> => {
    const trial = await runner.run(candidate, { purpose: 'shrinking', tally, signal, withCourse: true });
    return sameOracle(trial?.oracle ?? null, options.oracle) ? trial : null;
  };
  const first = await fails(spec);
  if (first === null) return null;
  let [best, simulated] = [spec, first];
  let [tried, kept] = [0, 0];
  const over = (): boolean => performance.now() > deadline || (options.signal?.aborted ?? false);

  for (let changed = true; changed && !over(); ) {
    changed = false;
    for (const pass of simplerSpecs) {
      const candidates = pass.begin(best, simulated.course as Course);
      // The pass needs to know whether its last candidate was accepted, so that it can continue from there.
      let accepted = false;
      for (let step = candidates.next(); !step.done && !over(); step = candidates.next(accepted)) {
        options.onProgress?.({ tried, kept, size: sizeOf(best, simulated), trying: pass.name });
        tried++;
        const candidate = wellFormed(step.value);
        const failed = candidate === null ? null : await fails(candidate);
        accepted = failed !== null;
        if (candidate === null || failed === null) continue;
        [best, simulated] = [candidate, failed];
        kept++;
        changed = true;
      }
    }
  }
  const minimal = !over();
  return {
    spec: best,
    traceHash: simulated.traceHash,
    before: sizeOf(spec, first),
    after: sizeOf(best, simulated),
    tried,
    kept,
    minimal,
  };
}

function wellFormed(candidate: unknown): CompleteSpec | null {
  try {
    return parseSpec(candidate);
  } catch {
    return null;
  }
}
