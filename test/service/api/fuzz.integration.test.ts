import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { writeBundle } from '../../../history/bundle/bundle.ts';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { StoreError } from '../../../history/store/store-error.ts';
import { importUploadedBundle } from '../../../service/work/import-bundle.ts';
import { importHistory } from '../../../trial/imported/import-history.ts';
import { InputError } from '../../../trial/input-error.ts';
import { judgeRecord } from '../../../trial/verdict/judge-record.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { seriesLength } from '../../series-length.ts';
import { Contract, type Document } from '../contract.ts';
import { anyRequest, megabytesInUse, sendFuzzRequest } from '../fuzzing.ts';
import { fillResultsFolder } from '../many-trials.ts';
import { createScratchFolder, type RunningService, runService, stopAndRemove } from '../running.ts';

const REQUESTS = seriesLength({ suite: 150, nightly: 300 });

let service: RunningService;
let ids: string[];
beforeAll(async () => {
  const directory = createScratchFolder();
  ids = await fillResultsFolder(directory, 40);
  // No jobs run here, so this covers request validation only. Upload processing is tested below.
  service = await runService(directory, { trialsAtOnce: 0, waitingTrialsMax: 5, waitingChecksMax: 0 });
});
afterAll(() => stopAndRemove(service));

describe('any request to the API', () => {
  it('gets a documented response, never a 500, and leaks no memory', async () => {
    const document = (await (await service.ask('/api/v1/openapi.json')).json()) as Document;
    // A request may delete its trial, and the tests below need the first.
    const requests = anyRequest(document, ids.slice(1));
    const contract = new Contract(document);
    const statuses = new Map<number, number>();
    const round = async (seed: number, count: number): Promise<void> => {
      for (const odd of await fc.sample(requests, { numRuns: count, seed })) {
        const answer = await sendFuzzRequest(service.url, odd);
        const status = answer?.status ?? 0;
        statuses.set(status, (statuses.get(status) ?? 0) + 1);
        const context = `${odd.method} ${odd.path} ${odd.body.toString('latin1').slice(0, 200)}`;
        expect([context, status]).not.toEqual([context, 500]);
        if (odd.id === null || answer === null) continue;
        expect(context).toEqual(context);
        expect(contract.wrong(odd.id, status, answer.type, answer.body)).toBe(null);
      }
    };
    await round(1, REQUESTS);
    const before = megabytesInUse();
    await round(2, REQUESTS);
    expect(megabytesInUse() - before).toBeLessThan(REQUESTS / 20);
    // The sample included both valid and invalid requests.
    expect(statuses.get(200)).toBeGreaterThan(REQUESTS / 6);
    expect(statuses.get(400)).toBeGreaterThan(REQUESTS / 6);
  });
});

describe('an upload', () => {
  it('of a damaged history is judged, or refused in a sentence', async () => {
    const good = await (await service.ask(`/api/v1/trials/${ids[0]}/operations?limit=60`)).json();
    const text = Buffer.from((good as { operations: object[] }).operations.map((o) => JSON.stringify(o)).join('\n'));
    const directory = scratchDirectory();
    const store = openResultsDatabase(directory, 'write');
    const path = join(directory, 'upload');
    const upload = { name: 'theirs', model: 'auto', format: 'auto' };
    const ends: string[] = [];
    const change = fc.tuple(
      fc.nat({ max: text.length - 1 }),
      fc.constantFrom(...Buffer.from('{}[]":,-0e\n\\\x00\xff', 'latin1')),
    );
    await fc.assert(
      fc.property(
        fc.array(change, { maxLength: 5 }),
        fc.nat({ max: text.length }),
        fc.boolean(),
        async (changes, cut, zip) => {
          const changed = Buffer.from(text);
          for (const [at, byte] of changes) changed[at] = byte;
          writeFileSync(path, (zip ? gzipSync(changed) : changed).subarray(0, cut % 3 === 0 ? cut : undefined));
          try {
            const trial = await importHistory(store, path, upload, '1');
            ends.push((await judgeRecord(store, trial)).outcome);
          } catch (error) {
            if (!(error instanceof InputError)) throw error;
            expect(error.message).toMatch(/^theirs: /);
            ends.push('refused');
          }
        },
      ),
      { numRuns: seriesLength({ suite: 20, nightly: 60 }) },
    );
    store.close();
    expect(new Set(ends).size).toBeGreaterThan(1);
  });

  it('of a damaged bundle with a recomputed checksum is either rejected or imported in a valid state', async () => {
    const from = openResultsDatabase(service.directory, 'read');
    const directory = scratchDirectory();
    const file = join(directory, 'bundle');
    writeBundle(from, ids[0] as string, file);
    from.close();
    const bytes = readFileSync(file);
    const head = bytes.indexOf('\n') + 1;
    const sqlite = gunzipSync(bytes.subarray(head));
    const into = openResultsDatabase(join(directory, 'into'), 'write');
    let refused = 0;
    await fc.assert(
      fc.property(
        fc.array(fc.tuple(fc.nat({ max: sqlite.length - 1 }), fc.nat({ max: 255 })), { minLength: 1, maxLength: 8 }),
        (changes) => {
          const changed = Buffer.from(sqlite);
          for (const [at, byte] of changes) changed[at] = byte;
          const packed = gzipSync(changed, { level: 1 });
          const digest = createHash('sha256').update(packed).digest('hex');
          writeFileSync(file, Buffer.concat([Buffer.from(`ordeal-bundle 1 sha256 ${digest}\n`), packed]));
          try {
            expect(importUploadedBundle(file, 'theirs', into)).toMatchObject({ state: 'finished' });
          } catch (error) {
            if (!(error instanceof StoreError)) throw error;
            expect(error.message).not.toContain(directory);
            refused++;
          }
        },
      ),
      { numRuns: seriesLength({ suite: 12, nightly: 40 }) },
    );
    into.close();
    expect(refused).toBeGreaterThan(0);
  });
});
