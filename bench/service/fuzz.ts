/**
 * Fuzzes the service with requests generated from its OpenAPI document, and reports status counts and memory use. Exits
 * with code 1 if a response is a 500 or does not match the document, or if memory keeps growing.
 *
 *   node bench/service/fuzz.ts [requests] [seed]
 */

import * as fc from 'fast-check';
import { Contract, type Document } from '../../test/service/contract.ts';
import { anyRequest, megabytesInUse, sendFuzzRequest } from '../../test/service/fuzzing.ts';
import { fillResultsFolder } from '../../test/service/many-trials.ts';
import { createScratchFolder, runService, stopAndRemove } from '../../test/service/running.ts';

const REQUESTS = Number(process.argv[2] ?? 20_000);
const SEED = Number(process.argv[3] ?? 1);
const BATCHES = 10;
/** The run fails if memory grows by more than this between the second batch of requests and the last. */
const GROWTH_MB_MAX = 20;

const directory = createScratchFolder();
const ids = await fillResultsFolder(directory, 200);
const service = await runService(directory, {
  trialsAtOnce: 0,
  waitingChecksMax: 0,
  requestsPerMinute: 1e9,
  changesPerMinute: 1e9,
});
const contract = new Contract((await (await service.ask('/api/v1/openapi.json')).json()) as Document);
const requests = anyRequest(contract.document, ids);
const statuses = new Map<number, number>();
const problems: string[] = [];
const memoryMb: number[] = [];
for (let batch = 0; batch < BATCHES; batch++) {
  for (const request of await fc.sample(requests, {
    numRuns: Math.ceil(REQUESTS / BATCHES),
    seed: SEED * 1000 + batch,
  })) {
    const response = await sendFuzzRequest(service.url, request);
    const status = response?.status ?? 0;
    statuses.set(status, (statuses.get(status) ?? 0) + 1);
    if (status === 500) problems.push(`500: ${request.method} ${request.path}`);
    if (response === null || request.id === null) continue;
    const mismatch = contract.wrong(request.id, status, response.type, response.body);
    if (mismatch !== null) problems.push(`${request.method} ${request.path}: ${mismatch}`);
  }
  memoryMb.push(megabytesInUse());
  console.log(`part ${batch + 1} of ${BATCHES}: ${memoryMb.at(-1)?.toFixed(1)} MB in use`);
}
await stopAndRemove(service);
console.log(
  [...statuses]
    .sort(([a], [b]) => a - b)
    .map(([status, times]) => `${status}: ${times}`)
    .join(', '),
);
const growthMb = (memoryMb.at(-1) ?? 0) - (memoryMb[1] ?? 0);
console.log(`growth from the second part to the last: ${growthMb.toFixed(1)} MB`);
for (const line of problems.slice(0, 20)) console.log(line);
process.exitCode = problems.length > 0 || growthMb > GROWTH_MB_MAX ? 1 : 0;
