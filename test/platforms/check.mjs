/**
 * Checks what Ordeal promises wherever Node runs. It needs only Node and this folder, and exits with 0 or 1.
 *
 *     node test/platforms/check.mjs                        this clone
 *     node test/platforms/check.mjs node_modules/ordeal    another clone, or an installed package
 *     node test/platforms/check.mjs --only serve           one step
 */

import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import fs from 'node:fs';
import { get } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

const beside = (name) => fileURLToPath(new URL(name, import.meta.url));

/**
 * A stale read under several kinds of faults. A seed keeps its trace in every release, so never record this again. From
 * ordeal run --world simulator --bug follower-read --no-invariants --nodes 3 --time 8s --rate 30 --seed 1
 */
const BUNDLE = beside('linux-x64.ordeal');
const TIMEOUT_MS = 300_000;

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: { only: { type: 'string' } },
});
const program = path.resolve(positionals[0] ?? beside('../..'), 'bin/ordeal.mjs');

/** Returns what the command printed. */
function ordeal(cwd, words, exitCode = 0) {
  const options = { cwd, encoding: 'utf8', timeout: TIMEOUT_MS, killSignal: 'SIGKILL' };
  const { error, signal, status, stdout, stderr } = spawnSync(process.execPath, [program, ...words], options);
  const ending = error?.message ?? signal ?? status;
  assert(ending === exitCode, `ordeal ${words.join(' ')} ended with ${ending}, not ${exitCode}\n${stdout}${stderr}`);
  return stdout;
}

const json = (cwd, words, exitCode) => JSON.parse(ordeal(cwd, [...words, '--json'], exitCode));

// Each step gets an empty folder, and returns what it saw.

function doctor(folder) {
  const { ok, findings } = json(folder, ['doctor']);
  assert.equal(ok, true);
  const notes = findings.filter(({ limited }) => limited).map(({ name, found }) => `${name}: ${found}`);
  return [`${findings.length} checks`, ...notes].join('\n');
}

function run(folder) {
  const trial = json(folder, 'run --nodes 3 --faults kill,partition --time 4s --rate 50 --seed 1'.split(' '));
  assert.deepEqual([trial.world, trial.outcome, trial.reportError], ['processes', 'pass', null]);
  return `${trial.ops} operations on processes pass, with kills and partitions`;
}

function check(folder) {
  const outcomeOfReading = (read, exitCode) => {
    const events = [
      { f: 'write', value: 1 },
      { f: 'write', value: 2 },
      { f: 'read', value: read },
    ].flatMap((operation) => ['invoke', 'ok'].map((type) => ({ process: 0, type, ...operation })));
    const file = path.join(folder, `reads ${read}.json`);
    fs.writeFileSync(file, JSON.stringify(events));
    return json(folder, ['check', file], exitCode).outcome;
  };
  assert.equal(outcomeOfReading(2, 0), 'pass');
  assert.equal(outcomeOfReading(1, 1), 'violation');
  return 'a good history passes, and a stale read is a violation';
}

function assertIsReport(page) {
  assert(page.includes('<title>Stale read'), `this is no report of a stale read: ${page.slice(0, 500)}`);
}

function report(folder) {
  ordeal(folder, ['import', BUNDLE]);
  const file = ordeal(folder, ['report', 'latest']).trim();
  assertIsReport(fs.readFileSync(path.resolve(folder, file), 'utf8'));
  return 'the page of a violation';
}

async function download(url) {
  const [response] = await once(get(url, { agent: false }), 'response');
  const body = await text(response);
  assert(response.statusCode === 200, `${url} answered ${response.statusCode}: ${body.slice(0, 500)}`);
  return body;
}

async function serve(folder) {
  ordeal(folder, ['import', BUNDLE]);
  const service = spawn(process.execPath, [program, 'serve', '--port', '0'], {
    cwd: folder,
    env: { ...process.env, ORDEAL_TOKEN: '' },
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
  const [ended, complaints] = [once(service, 'close'), text(service.stderr)];
  try {
    for await (const url of createInterface({ input: service.stdout })) {
      const page = (name) => download(new URL(name, url));
      const [{ id }] = JSON.parse(await page('/api/v1/trials')).trials;
      assert((await page('/trials')).includes(id), `the list of trials lacks ${id}`);
      assertIsReport(await page(`/api/v1/trials/${id}/report`));
      return 'the API, the list of trials and a report';
    }
    throw new Error(`ordeal serve ended without an address\n${await complaints}`);
  } finally {
    service.kill();
    await ended;
  }
}

function repro(folder) {
  const [{ sameTrace, same, trials }] = json(folder, ['repro', BUNDLE], 1).runs;
  assert(sameTrace, 'the trace is not the recorded one');
  assert.equal(same, 1);
  return `the same violation and trace as on x86-64 Linux, ${json(folder, ['show', trials[0]]).traceHash}`;
}

const STEPS = [doctor, run, check, report, serve, repro];
const steps = STEPS.filter(({ name }) => name === (flags.only ?? name));
assert(steps.length > 0, `unknown step "${flags.only}"; available: ${STEPS.map(({ name }) => name).join(', ')}`);
assert(fs.existsSync(program), `${program} is missing: name the folder of a clone or of an installed Ordeal`);

console.log(`${process.platform} on ${process.arch}, Node ${process.version}`);
for (const step of steps) {
  const folder = fs.mkdtempSync(path.join(tmpdir(), `ordeal ${step.name} `));
  const say = (result, lines) => console.log(`${result}  ${step.name.padEnd(6)}  ${lines.replaceAll('\n', '\n\t')}`);
  try {
    const seen = await step(folder);
    fs.rmSync(folder, { recursive: true, maxRetries: 10 });
    say('ok  ', seen);
  } catch (error) {
    say('FAIL', `${error.message.trim()}\nits files are in ${folder}`);
    process.exitCode = 1;
  }
}
