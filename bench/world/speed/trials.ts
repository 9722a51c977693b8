/**
 * For main.ts: `node trials.ts CHECKOUT SYSTEM` runs two specs with that checkout's compiled code, as a hunt's thread
 * does. It prints the processor seconds of each, with those of the tracer, the clients and the store.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MS, SECOND } from '../../../history/time-units.ts';

const TICKS_PER_SECOND = 100;
/** A process counts once its parent has reaped it. */
const REAP_MS = 500;

const [checkout = '', system = ''] = process.argv.slice(2);
const load = (file: string) => import(join(checkout, file));
const { simulate } = await import(join((await load('runtime/bundle.mjs')).ensureFreshBundle(), 'trial-thread.mjs'));
const { BUILT_IN_DEFINITIONS, filesOf } = await load('trial/spec/definitions.ts');
const { isUserFile, withFile } = await load('trial/spec/user-files.ts');
const { nodesOf, parseSpec } = await load('trial/spec/spec.ts');
const images = await (await load('trial/images/cache.ts')).openImageCache();

const definitions = isUserFile('system', system)
  ? await withFile(BUILT_IN_DEFINITIONS, 'system', system)
  : BUILT_IN_DEFINITIONS;
const common = { system, definitions, seed: 1, world: 'simulator', date: '2027-01-01T00:00Z', followLeader: true };
const nodes: string[] = nodesOf(parseSpec({ ...common, faults: [] }));

const crash = (kind: string, node: string | undefined, at: number, durationNs: number, params = {}) => ({
  kind,
  at,
  durationNs,
  asked: { target: 'one', order: [node], ...params },
});

/** Crashes all nodes with the clients, starts them again, and waits for this many writes. */
const restartAll = (at: number, writes: number) =>
  nodes.map((node, index) => ({
    ...crash('kill', node, at, MS, { holdNs: 0, ...(index === 0 && { withClients: true }) }),
    round: { number: 1, ...(index === nodes.length - 1 && { waitAfterHealNs: 60 * SECOND, writes }) },
  }));

const SPECS = {
  crashes: {
    timeMs: 20_000,
    clients: 6,
    ratePerSecond: 20,
    schedule: [crash('kill', nodes[0], 5 * SECOND, 2 * SECOND), crash('power', nodes.at(-1), 12 * SECOND, 2 * SECOND)],
  },
  ageing: {
    timeMs: 1000,
    clients: 3,
    keys: 24,
    ratePerSecond: 12,
    readPercent: 10,
    statusPollMs: 5000,
    schedule: [...restartAll(200 * MS, 1000), ...restartAll(400 * MS, 10)],
  },
};

/** Of this process and its reaped descendants, in user mode and in the kernel. */
function readProcessorSeconds(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]?.split(' ') ?? [];
  return fields.slice(11, 15).reduce((sum, ticks) => sum + Number(ticks), 0) / TICKS_PER_SECOND;
}

async function measure(fields: object) {
  const spec = parseSpec({ ...common, ...fields });
  const task = { spec: JSON.stringify({ ...spec, definitions: undefined }), files: filesOf(spec) };
  const before = readProcessorSeconds();
  const { outcome, summary } = await simulate({ ...task, images: images.cache });
  await sleep(REAP_MS);
  return { outcome, summary, seconds: readProcessorSeconds() - before };
}

// The first trial loads the simulator, and prepares the clients' code.
await measure({ timeMs: 100, faults: [] });
const results: Record<string, number> = {};
for (const [name, fields] of Object.entries(SPECS)) {
  const { outcome, summary, seconds } = await measure(fields);
  // Calls seldom overlap while one client ages a store.
  if (outcome !== 'pass' && !summary.includes('overlapped')) throw new Error(`${name} is ${outcome}: ${summary}`);
  results[name] = seconds;
}
images.close();
console.log(JSON.stringify(results));
