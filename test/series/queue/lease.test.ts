import { expect, it } from 'vitest';
import { LIMITS } from '../../../series/queue/connection.ts';
import { withLease } from '../../../series/queue/lease.ts';

/** Runs a trial under a lease from a Redis that gives these answers in turn. */
async function runLeased(...answers: string[]) {
  const steps: string[] = [];
  const redis = {
    async eval(_script: string, _keys: number, _key: string, step: string) {
      steps.push(step);
      return answers.shift();
    },
  } as unknown as Parameters<typeof withLease>[0];
  const options = { url: '', notify: () => steps.push('wait'), limits: { ...LIMITS, silenceMs: 1e8, leaseMs: 0 } };
  const result = await withLease(redis, options, new AbortController().signal, async () => {
    steps.push('run');
    return 'pass';
  });
  return { result, steps: steps.join(' ') };
}

it('a trial starts at once only if the lease was handed over', async () => {
  expect(await runLeased('handed over', 'held', 'held')).toEqual({ result: 'pass', steps: 'take renew run free' });
  expect(await runLeased('held', 'held', 'held')).toEqual({ result: 'pass', steps: 'take wait renew run free' });
});

it('a trial that has lost its lease does not start, or does not count', async () => {
  expect(await runLeased('held', 'refused')).toEqual({ result: null, steps: 'take wait renew' });
  expect(await runLeased('handed over', 'held', 'refused')).toMatchObject({ result: null });
});
