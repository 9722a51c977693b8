import { mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { Json } from '../../../../history/operation.ts';
import type { OrdealError } from '../../../../library/ordeal-error.ts';
import { type TrialOptions, trial } from '../../../../library/trial.ts';
import { outcomeOfDelete } from '../../../../systems/define/client/call-outcome.ts';

const store = mkdtempSync(path.join(tmpdir(), 'ordeal-deletes-'));
const server = createServer((socket) => socket.destroy());
await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
afterAll(() => {
  server.close();
  rmSync(store, { recursive: true, force: true });
});

const http = (status: number): Response => new Response(null, { status });

/** Tests a store in this process, for too short a time to be sure of a pass. */
async function trialWith(remove: (values: Map<string, Json>, key: string) => unknown, more: TrialOptions = {}) {
  const values = new Map<string, Json>();
  const later = (answer: unknown) => new Promise((resolve) => setTimeout(resolve, 1, answer));
  const system = {
    name: 'map',
    recoveryMs: 1000,
    urls: [`http://127.0.0.1:${(server.address() as AddressInfo).port}`],
    client: () => ({
      read: (key: string) => later(values.get(key) ?? null),
      write: (key: string, value: Json) => later(values.set(key, value).size),
      delete: (key: string) => later(remove(values, key)),
    }),
  };
  const { verdict } = await trial({ system, store, seed: 1, faults: 'none', time: 200, ...more }).catch(
    (error: OrdealError) => error,
  );
  return { valid: verdict?.valid, gap: verdict?.coverage?.noDeletes, failure: verdict?.misunderstanding?.got };
}

describe("a client's delete", () => {
  it('succeeds with any result but an error', async () => {
    const results = [
      undefined,
      true,
      false,
      0,
      1n,
      'OK',
      { count: 1n },
      new Map(),
      http(204),
      http(404),
      { status: 404 },
    ];
    for (const result of results) expect((await outcomeOfDelete(result)).outcome).toBe('ok');
    for (const result of [new Error('lost'), http(503), { status: 500 }, { statusCode: 409 }])
      expect((await outcomeOfDelete(result)).outcome).toBe('info');
  });

  it('may answer that it found no key, as after a retry', async () => {
    expect(await trialWith((values, key) => values.delete(key) && http(404))).toMatchObject({ valid: true });
  });

  it('is a violation if it succeeds and leaves the key', async () => {
    expect(await trialWith(() => http(204))).toMatchObject({ valid: false });
  });

  it('does not excuse an invented value in the preflight', async () => {
    let calls = 0;
    const { valid } = await trialWith((values, key) => (calls++ === 0 ? !values.set(key, -1) : values.delete(key)));
    expect(valid).toBe(false);
  });

  it.each([404, 405])('fails the preflight if the store has no such route, and answers %i', async (status) => {
    const { failure } = await trialWith(() => http(status));
    expect(failure).toContain(`HTTP ${status}`);
  });

  it("is never called under a user's model", async () => {
    let calls = 0;
    const model = { init: () => 0, step: () => 0 };
    expect({ gap: (await trialWith(() => calls++, { model })).gap, calls }).toEqual({
      gap: 'the model may not know delete',
      calls: 0,
    });
  });
});
