/** A hunting thread's task: run and judge a few seeds in sequence. */

import { reasonsOf } from '../../history/reasons/reason.ts';
import { simulateTrial } from '../../trial/simulate.ts';
import { offersOf } from '../../trial/spec/choices.ts';
import type { GivenFile } from '../../trial/spec/definitions.ts';
import { definitionsOf } from '../../trial/spec/user-files.ts';
import { type Oracle, oracleOf, sameOracle } from '../../trial/verdict/oracle.ts';
import { scenarioSpec } from './scenario-spec.ts';
import { countVacuous, EMPTY_BATCH, type HuntBatch, type HuntTask, type SeedFinding } from './task.ts';

interface ThreadTask extends HuntTask {
  /** User files that the thread must load. */
  readonly files?: readonly GivenFile[];
  /** Shared with the main thread. A nonzero value ends the batch after the current trial. */
  readonly stop?: Int32Array;
}

/** Runs `task.count` seeds. With `invariants` off, only linearizability counts, as for a black-box system. */
export async function huntBatch(sent: ThreadTask): Promise<HuntBatch> {
  const task = { ...sent, hunted: { ...sent.hunted, definitions: await definitionsOf(sent.files ?? []) } };
  const outcomes = { ...EMPTY_BATCH.outcomes };
  const marks: Record<string, { times: number; seeds: number }> = {};
  const vacuous: Record<string, number> = {};
  const findings: SeedFinding[] = [];
  let [seeds, operations, virtualNs] = [0, 0, 0];
  for (let seed = task.from; seed < task.from + task.count; seed++) {
    if (task.stop !== undefined && Atomics.load(task.stop, 0) !== 0) break;
    const ran = await simulateTrial(scenarioSpec(seed, task), { details: false, invariants: task.invariants });
    const { verdict } = ran;
    seeds++;
    operations += verdict.statistics.operations;
    virtualNs += ran.virtualNs;
    for (const [name, times] of Object.entries(ran.marks)) {
      const sum = marks[name] ?? { times: 0, seeds: 0 };
      marks[name] = { times: sum.times + times, seeds: sum.seeds + 1 };
    }
    const oracle = oracleOf(verdict);
    const seen = task.invariants || oracle === null || oracle.violation === 'linearizability';
    const outcome = !seen
      ? 'pass'
      : oracle !== null && (await aidAloneFails(seed, task, oracle))
        ? 'vacuous'
        : verdict.outcome;
    outcomes[outcome]++;
    if (outcome === 'vacuous') {
      const cause = oracle === null ? verdict.reasons[0] : "the bug's aid alone fails in the same way";
      countVacuous(vacuous, cause);
    }
    if (outcome === 'pass' || outcome === 'vacuous') continue;
    const [anomaly] = verdict.anomalies;
    findings.push({
      seed,
      outcome,
      oracle,
      shape: anomaly?.shape ?? null,
      summary: anomaly?.argument[0]?.text ?? verdict.reasons[0] ?? '',
      reason: reasonsOf(verdict)[0],
      operations: verdict.statistics.operations,
      virtualNs: ran.virtualNs,
      traceHash: ran.traceHash,
      batchSeeds: seeds,
      batchVirtualNs: virtualNs,
    });
    if (outcome === 'violation' && task.stopAtFind) break;
  }
  return { seeds, operations, virtualNs, outcomes, marks, vacuous, findings };
}

/** Whether the seed fails the same way with only the bug's aid, which disables a second safeguard. If so, the bug was not caught. */
async function aidAloneFails(seed: number, task: HuntTask, oracle: Oracle): Promise<boolean> {
  const [bug, another] = task.bugs;
  if (bug === undefined || another !== undefined) return false;
  const control = offersOf(task.hunted?.system).bugs?.controlOf(bug) ?? null;
  if (control === null) return false;
  const spec = scenarioSpec(seed, { ...task, bugs: [control] });
  const { verdict } = await simulateTrial(spec, { details: false, invariants: task.invariants });
  return sameOracle(oracle, oracleOf(verdict));
}
