/** Looks for a smaller trial with the same failure. One on processes moves into the simulator if it can. */

import { hasServers } from '../../../trial/spec/world-kind.ts';
import { parseStoredVerdict } from '../../../trial/stored.ts';
import type { Oracle } from '../../../trial/verdict/oracle.ts';
import { oracleOf } from '../../../trial/verdict/oracle.ts';
import { isSimulated } from '../../../world/name.ts';
import { describeShrunkTrial } from '../../describe-failure.ts';
import { whyNotSimulatable } from '../../repro/other-world.ts';
import type { WorldResults } from '../../shrink/both-worlds.ts';
import { shrinkInBothWorlds } from '../../shrink/both-worlds.ts';
import { shrinkAndStore } from '../../shrink/store-shrunk.ts';
import type { Stage } from '../find.ts';

/** By the speed of its trials. */
const SHRINK_MS = { quick: 20_000, slow: 120_000 };

export const shrink: Stage = async (find, context) => {
  const { spec, failure, trial, run, experiment } = find;
  if (failure?.fingerprint.outcome !== 'violation' || !find.isReproduced) return {};
  const { store: database, shrinkMs = hasServers(spec) ? SHRINK_MS.slow : SHRINK_MS.quick, world } = context;
  const budgetMs = Math.min(shrinkMs, context.endsAt - performance.now());
  const oracle = trial ? oracleOf(parseStoredVerdict(database.getTrial(trial.id))) : run?.oracle;
  const options = { ...context, oracle: oracle as Oracle, budgetMs, onProgress: context.report };
  let shrinking: WorldResults;
  if (isSimulated(spec)) {
    const result = await shrinkAndStore(spec, trial?.id ?? null, { ...options, failed: run, experiment });
    shrinking = { search: null, processes: null, ...result };
  } else if (trial === null) return { isCutShort: true };
  else {
    const original = { ...database.getTrial(trial.id), definitions: spec.definitions };
    const staysReal = world && !isSimulated({ world });
    const skipsSimulator = staysReal || whyNotSimulatable(original) !== null;
    shrinking = await shrinkInBothWorlds(original, {
      ...options,
      skipsSimulator,
      skipsProcesses: staysReal === false,
    });
  }
  const { simulated, processes, kept } = shrinking;
  const found = processes?.found;
  const shrunk = found ? { ...processes, ...found, ...describeShrunkTrial(database, found.trial.id) } : simulated;
  const isMinimal = (shrunk ?? kept ?? processes)?.minimal === true;
  // A failure of processes may have become another one in the simulator.
  const blame = isSimulated(spec) ? (simulated ?? kept)?.blame?.original : undefined;
  return {
    shrinking,
    shrunk,
    blame: blame ?? find.blame,
    // The rate was that of the larger trial.
    stages: shrunk ? find.stages.filter((name) => name !== 'rate') : find.stages,
    isCutShort: !isMinimal && (budgetMs < shrinkMs || context.signal.aborted),
  };
};
