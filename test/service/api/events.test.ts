import { describe, expect, it } from 'vitest';
import { type Event, has, readEvents } from '../event-stream.ts';
import { createScratchFolder, type Job, QUICK_SPEC, runService, stopAndRemove } from '../running.ts';

describe('the stream of events', () => {
  it('resumes after a broken connection without gaps or duplicates', async () => {
    const idle = await runService(createScratchFolder(), { trialsAtOnce: 0 });
    // Disconnects after every second event and resumes from the last ID, while new events keep arriving.
    const seen: Event[] = [];
    const reading = (async (): Promise<void> => {
      while (!has('ended', 12)(seen)) {
        const enough = (events: readonly Event[]): boolean =>
          events.length >= 2 || has('ended', 12)([...seen, ...events]);
        seen.push(...(await readEvents(`${idle.url}/api/v1/events`, enough, seen.at(-1)?.id ?? 0)));
      }
    })();
    for (let n = 0; n < 12; n++) {
      const { json: job } = await idle.api<Job>('POST', '/trials', { spec: { ...QUICK_SPEC, seed: n } });
      await idle.api('DELETE', `/queue/${job.job}`);
    }
    await reading;
    const whole = await readEvents(`${idle.url}/api/v1/events?after=0`, has('ended', 12));
    expect(seen).toEqual(whole);
    expect(new Set(seen.map(({ id }) => id)).size).toBe(24);
    await stopAndRemove(idle);
  });

  it('resumes after a restart of the service too', async () => {
    const first = await runService(createScratchFolder(), { trialsAtOnce: 0 });
    const { json: job } = await first.api<Job>('POST', '/trials', { spec: QUICK_SPEC });
    const [queued] = await readEvents(`${first.url}/api/v1/events?after=0`, has('queued'));
    await first.stop();
    const second = await runService(first.directory, { trialsAtOnce: 0 });
    await second.api('DELETE', `/queue/${job.job}`);
    const [next] = await readEvents(`${second.url}/api/v1/events`, has('ended'), queued?.id ?? -1);
    expect(next).toMatchObject({ id: (queued?.id ?? 0) + 1, kind: 'ended', data: { job: job.job } });
    await stopAndRemove(second);
  });

  it('can be filtered by job, and reports when missed events are no longer available', async () => {
    const idle = await runService(createScratchFolder(), { trialsAtOnce: 0 });
    for (const seed of [1, 2]) await idle.api<Job>('POST', '/trials', { spec: { ...QUICK_SPEC, seed } });
    for (const job of [1, 2]) await idle.api('DELETE', `/queue/${job}`);
    const events = await readEvents(`${idle.url}/api/v1/events?job=2&after=0`, has('ended'));
    expect(events.map(({ kind, data }) => [kind, data.job])).toEqual([
      ['queued', 2],
      ['ended', 2],
    ]);
    const [gap] = await readEvents(`${idle.url}/api/v1/events`, has('gap'), 999_999);
    expect(gap).toMatchObject({ kind: 'gap', id: null });
    await stopAndRemove(idle);
  });

  it('limits the number of readers', async () => {
    const service = await runService(createScratchFolder(), { streamsMax: 4 });
    const open = await Promise.all([1, 2, 3, 4].map(() => service.ask('/api/v1/events')));
    const refused = await service.ask('/api/v1/events');
    expect(refused.status).toBe(503);
    await refused.text();
    await Promise.all(open.map((response) => response.body?.cancel()));
    await stopAndRemove(service);
  });
});
