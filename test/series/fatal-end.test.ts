import { expect, it } from 'vitest';
import { withScratchDatabase } from '../../series/executors/stored-run.ts';
import { endAsBroken, explainProcessExit } from '../../series/fatal-end.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { storeScriptedTrial } from './scripted-trial.ts';

it.each([
  ['signal SIGSEGV', 'process-crashed'],
  ['signal SIGABRT', 'process-crashed'],
  ['signal SIGALRM', 'code-blocked'],
  ['signal SIGKILL', 'item-exited'],
  ['exit code 1', 'item-exited'],
])('a process that ends with %s is reported as %s', (how, code) => {
  expect(explainProcessExit(how).code).toBe(code);
});

it('a trial keeps its verdict if its process dies afterwards', () =>
  withScratchDatabase(async (store) => {
    const { stored } = await storeScriptedTrial(parseSpec({ seed: 1 }), 'wrong', { store });
    expect(endAsBroken(store, stored.id, explainProcessExit('exit code 1')).outcome).toBe('violation');
  }));
