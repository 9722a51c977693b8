import { fileURLToPath } from 'node:url';
import { expect, it, vi } from 'vitest';
import { freezeRun } from '../../../series/observed/freeze.ts';
import { buildScript } from '../../../series/shrink/servers/build-script.ts';
import type { Connection } from '../../../systems/running-system.ts';
import { LeaseHolders } from '../../../trial/phases/lease-holders.ts';
import { simulateTrial } from '../../../trial/simulate.ts';
import type { SpecInput } from '../../../trial/spec/schema.ts';
import type { Clock } from '../../../world/world.ts';
import { addFile, ownSpec } from '../../own-definitions.ts';

const system = fileURLToPath(new URL('../stores/renewed-leases.mjs', import.meta.url));
await addFile('system', system);

const LOAD = { clients: 9, ratePerSecond: 10, timeMs: 30_000, faults: [], bursts: true };
const specWith = (again: string, fields: Partial<SpecInput> = {}) =>
  ownSpec({ seed: 1, world: 'simulator', system, workload: 'lease', options: { again }, ...LOAD, ...fields });

it('a holder keeps its lease for many hold times, although its turns would come too seldom', async () => {
  const { verdict, recording } = await simulateTrial(specWith('extends'));
  const answered = recording.operations.filter(({ key, outcome }) => key?.startsWith('renewed') && outcome === 'ok');
  const results = answered.filter(({ key }) => key === answered[0]?.key).map(({ result }) => result);
  expect(verdict.outcome).toBe('pass');
  expect(new Set(results)).toEqual(new Set([results[0], false]));
  expect(results.filter(Boolean).length).toBeGreaterThan(30);
});

it('a store that refuses a second acquire passes, with that gap', async () => {
  const { verdict } = await simulateTrial(specWith('refuses'));
  expect(verdict.outcome).toBe('pass');
  expect(verdict.coverage?.allowedGaps?.join()).toContain('no lease was renewed');
});

it.each([
  ['hangs', 'unknown'],
  ['lowers-token', 'violation'],
  ['only-confirms', 'violation'],
  ['omits-token', 'unknown'],
])('a store that %s at a second acquire is %s', async (again, outcome) => {
  const { verdict } = await simulateTrial(specWith(again));
  expect(verdict.outcome, verdict.reasons.join()).toBe(outcome);
});

it('a renewal that has no effect is a violation, also in a script and with listed operations', async () => {
  const spec = specWith('extends-five-times');
  const trial = await simulateTrial(spec);
  const script = ownSpec(buildScript(spec, freezeRun(spec, trial)!.calls, []));
  const listed = ownSpec({ ...spec, operations: trial.drive!.performed.map(([client, count]) => [client, count]) });
  for (const { verdict } of [trial, await simulateTrial(script), await simulateTrial(listed)])
    expect(verdict.anomalies[0]?.shape).toBe('lease-held-twice');
  const { verdict } = await simulateTrial(ownSpec({ ...script, options: { again: 'extends' } }));
  expect(verdict.outcome).toBe('pass');
});

it('the connection that got a lease stays open while another one renews it', () => {
  const holders = new LeaseHolders({ now: () => 0 } as Clock, 100);
  const [first, second] = [{ close: vi.fn() }, { close: vi.fn() }] as unknown as [Connection, Connection];
  const call = { f: 'acquire', key: 'renewed1', value: 'holder-1' };
  holders.onAnswer(first, call, { outcome: 'ok', result: true, error: null });
  holders.retire(first);
  holders.onAnswer(second, call, { outcome: 'ok', result: true, error: null });
  expect(first.close).not.toHaveBeenCalled();
  holders.stop();
  expect(first.close).toHaveBeenCalled();
});
