/**
 * Every command that runs trials gives the same kind of trial the same meaning. The commands and the runner are real.
 * The trials and the machine's load are scripted.
 */

import { describe, expect, it, vi } from 'vitest';
import { packBundle } from '../../history/bundle/bundle.ts';
import { because } from '../../history/reasons/reason.ts';
import { TrialProcessPool } from '../../series/executors/children.ts';
import { runStored, withScratchDatabase } from '../../series/executors/stored-run.ts';
import { type LoadSample, watchLoad } from '../../series/machine-load.ts';
import { summarizeWithoutVerdict } from '../../series/summary.ts';
import { inProcessShellIn } from '../project/projects.ts';
import { until } from '../until.ts';
import { COMMAND_LINES, listTrialsIn, useFailingProject } from './failing-project.ts';
import { type ScriptedResult, storeScriptedTrial } from './scripted-trial.ts';

vi.mock('../../series/executors/stored-run.ts', async (original) => ({
  ...(await original<object>()),
  runStored: vi.fn(),
}));
vi.mock('../../series/machine-load.ts', async (original) => ({ ...(await original<object>()), watchLoad: vi.fn() }));
// An error of the command itself would otherwise pass for a broken trial.
vi.mock('../../cli/fatal-error.ts', () => ({ reportFatalError: (error: unknown) => Promise.reject(error) }));

/** The results of the next trials. The last one repeats. */
let script: readonly (ScriptedResult | 'hung')[] = ['wrong'];
let begun = 0;
let reportLoad: (sample: LoadSample) => void;

vi.mocked(watchLoad).mockImplementation((take) => {
  reportLoad = take;
  return () => {};
});

vi.mocked(runStored).mockImplementation(async (spec, options) => {
  const result = script[Math.min(begun++, script.length - 1)] as ScriptedResult;
  if (result === 'late') reportLoad({ ms: 600_000, busy: 1, freeBytes: 8e9, isOverloaded: true });
  if (result === 'interrupted') {
    process.emit('SIGINT');
    await until(() => options.signal?.aborted, 'the command to stop its trial');
  }
  return storeScriptedTrial(spec, result, options);
});

vi.spyOn(TrialProcessPool.prototype, 'run').mockImplementation(async (spec, limitMs, options) => {
  if (script.includes('hung')) {
    begun++;
    expect.soft(limitMs, 'the deadline of a short trial').toBeLessThan(3_600_000);
    return summarizeWithoutVerdict(spec, 'broken', because('item-hung', { why: 'its time was over' }));
  }
  if (options.store !== undefined) return runStored(spec, { ...options, store: options.store }, () => {});
  return withScratchDatabase(async (store) => {
    const { stored, ...trial } = await runStored(spec, { ...options, store }, () => {});
    const hasFailed = trial.outcome === 'violation' || trial.outcome === 'broken';
    return { ...trial, ...(hasFailed && { bundle: packBundle(store, stored.id).toString('base64') }) };
  });
});

const copyProject = useFailingProject();

describe.each<{ trials: string; results: typeof script; exitCode: number }>([
  { trials: 'pass', results: ['pass'], exitCode: 0 },
  { trials: 'are vacuous', results: ['vacuous'], exitCode: 3 },
  { trials: 'are broken', results: ['broken'], exitCode: 4 },
  { trials: 'miss a deadline once under overload', results: ['late', 'pass'], exitCode: 2 },
  { trials: 'hang', results: ['hung'], exitCode: 4 },
  { trials: 'are ended by Ctrl-C', results: ['interrupted'], exitCode: 130 },
])('trials that $trials', ({ results, exitCode }) => {
  // `run` keeps its trial in its own process, so only Ctrl-C ends a system file that loops.
  const commands = Object.entries(COMMAND_LINES).filter(([name]) => name !== 'run' || !results.includes('hung'));

  it.each(commands)('%s', async (name, line) => {
    script = results;
    begun = 0;
    const project = copyProject('fine');
    // A nightly run would first replay the project's open failure.
    const store = name === 'nightly' ? ' --store own' : '';
    // The trial that `shrink` was given stays a violation. It must only not claim a smaller one.
    await inProcessShellIn(project)(line + store, name === 'shrink' ? 1 : exitCode);
    expect(begun).toBeGreaterThanOrEqual(results.length);
    const accusing = [...listTrialsIn(project), ...(store ? listTrialsIn(project, 'own') : [])].filter(
      ({ outcome, provenance }) => outcome === 'violation' && !provenance.historyOf,
    );
    expect(accusing).toHaveLength(1);
  });
});
