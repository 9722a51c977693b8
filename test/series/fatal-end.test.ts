import { expect, it } from 'vitest';
import { withScratchStore } from '../../series/executors/stored-run.ts';
import { endAsBroken, reasonForDeath } from '../../series/fatal-end.ts';
import { parseSpec } from '../../trial/spec/spec.ts';
import { storeScriptedTrial } from './scripted-trial.ts';

it.each([
  ['signal SIGSEGV', 'process-crashed'],
  ['signal SIGABRT', 'process-crashed'],
  ['signal SIGALRM', 'code-blocked'],
  ['signal SIGKILL', 'item-exited'],
  ['exit code 1', 'item-exited'],
])('a process that ends with %s is reported as %s', (how, code) => {
  expect(reasonForDeath(how).code).toBe(code);
});

it('a trial keeps its verdict if its process dies afterwards', () =>
  withScratchStore(async (store) => {
    const { stored } = await storeScriptedTrial(parseSpec({ seed: 1 }), 'wrong', { store });
    expect(endAsBroken(store, stored.id, reasonForDeath('exit code 1')).outcome).toBe('violation');
  }));
