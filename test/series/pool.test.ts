import { describe, expect, it } from 'vitest';
import { isDoubtful, settled } from '../../series/pool/blame.ts';
import { Admission, type watchLoad } from '../../series/pool/machine-load.ts';
import { withoutTrial } from '../../series/pool/messages.ts';
import { TrialPool } from '../../series/pool/pool.ts';
import { addFile, ownSpec } from '../own-definitions.ts';

const calm = { ms: 250, busy: 0, freeBytes: 8e9, isOverloaded: false };

describe('the pool of trials', () => {
  it('settles at what the processors carry, and backs off when memory is short', () => {
    const admission = new Admission(100);
    const settle = (busyPerTrial: number, freeBytes = calm.freeBytes): number => {
      for (let step = 0; step < 1000; step++)
        admission.take({ ...calm, freeBytes, busy: Math.min(1, admission.limit * busyPerTrial) }, admission.limit);
      return admission.limit;
    };
    expect([8, 9]).toContain(settle(0.1));
    expect(settle(0.3)).toBe(3);
    expect(settle(0.1, 1e8)).toBe(1);
  });

  it('keeps a contradiction whatever the load, and never turns an unexplained crash into a pass', () => {
    const spec = ownSpec({ seed: 1 });
    const failure = (violation: 'linearizability' | 'crash', summary = '') => ({
      ...withoutTrial('violation', summary),
      oracle: { violation, invariant: null },
      overloaded: true,
    });
    const pass = { ...withoutTrial('pass', ''), overloaded: false };
    expect(isDoubtful(spec, failure('linearizability'), true)).toBe(false);
    expect(settled(spec, failure('crash'), pass).outcome).toBe('unknown');
    expect(settled(spec, failure('crash'), failure('crash')).outcome).toBe('violation');
    expect(settled(spec, failure('crash', 'n1 ended with SIGKILL'), pass).outcome).toBe('pass');
  });

  it.concurrent.each([
    [false, 'violation'],
    [true, 'unknown'],
  ])('overloaded %s: a store that does not recover is %s', async (isOverloaded, outcome) => {
    const system = './test/trial/stores/system.mjs';
    await addFile('system', system);
    const watch: typeof watchLoad = (take) => {
      const timer = setInterval(() => take({ ...calm, ms: 60_000, isOverloaded }), 100);
      return () => clearInterval(timer);
    };
    const pool = new TrialPool(1, watch);
    const schedule = [{ kind: 'kill', at: 1e7, durationNs: 1e7, asked: { target: 'all', order: ['n1'] } }];
    const spec = ownSpec({
      seed: 1,
      system,
      options: { store: 'read-only' },
      nodes: 1,
      clients: 2,
      timeMs: 200,
      recoveryMs: 500,
      schedule,
    });
    expect(await pool.run(spec).finally(() => pool.close())).toMatchObject({ outcome, overloaded: isOverloaded });
  });
});
