import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { reasonsOf } from '../../../../history/reasons/reason.ts';
import { quoteForPosixShell } from '../../../../runtime/shell-quoting.ts';
import { FAULT_FREE_SIMULATION } from '../../../../systems/hosted-system.ts';
import { DEFAULT_TUNING } from '../../../../systems/raft/raft.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { createTemporaryFolder, prepareSimulation, writeScript } from './simulation.ts';

const folder = createTemporaryFolder();
const CHALLENGES = quoteForPosixShell(path.resolve('test/systems/maelstrom/nodes/challenges.mjs'));
const KILL_ALL = { kind: 'kill', at: 5e8, durationNs: 1e8, asked: { target: 'all', order: ['n0', 'n1', 'n2'] } };
let scripts = 0;

/** A node that hands out ids. `atRequest` runs before each, and may set `id`. */
const idNode = (atRequest: string, atStart = ''): string =>
  writeScript(
    folder,
    `node-${scripts++}.py`,
    `#!/usr/bin/env python3
import json, os, sys
count = 0
${atStart}
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    count += 1
    id = f"{message['dest']}-{count}"
    if body["type"] == "generate":
        ${atRequest}
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "id": id}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
`,
  );

const IDS = { workload: 'unique-ids', nodes: 1, faults: [], timeMs: 1000, options: { 'allow-gaps': true } };
const KILLED = { ...IDS, faults: ['kill'], schedule: [KILL_ALL] };

describe.skipIf((await lacksPtrace()) || lacks('python3'))('simulated programs', () => {
  it('keep their files across a kill, and begin each seed without any', async () => {
    const stored = idNode(
      'open("count", "w").write(str(count))',
      'count = int(open("count").read()) if os.path.exists("count") else 0',
    );
    const trial = await prepareSimulation(stored, KILLED);
    const first = await trial();
    const again = await trial();
    expect({ outcome: first.verdict.outcome, traceHash: again.traceHash }).toEqual({
      outcome: 'pass',
      traceHash: first.traceHash,
    });
    const forgetful = await (await prepareSimulation(idNode('pass'), KILLED))();
    expect(forgetful.verdict.outcome).toBe('violation');
  });

  it("do not get Node's compile cache, which differs from run to run", async () => {
    expect(process.env.NODE_COMPILE_CACHE).toBeDefined();
    const trial = await prepareSimulation(idNode('id = os.environ.get("NODE_COMPILE_CACHE", id)'), IDS);
    expect((await trial()).verdict.outcome).toBe('pass');
  });

  it("hear init first after a restart, however soon it follows a client's request or a service's reply", async () => {
    const ask = '{"src": message["dest"], "dest": "lin-kv", "body": {"type": "read", "key": 1, "msg_id": count}}';
    const strict = readFileSync(idNode(`id = os.urandom(8).hex(); print(json.dumps(${ask}))`), 'utf8').replace(
      '    count += 1',
      '    assert count > 0 or body["type"] == "init"\n    if body["type"] == "error": continue\n    count += 1',
    );
    const process = { ...FAULT_FREE_SIMULATION.process, startNs: { min: 1000, max: 2000 } };
    const schedule = [1, 2, 3].map((n) => ({ ...KILL_ALL, at: n * 25e6, durationNs: 1000 }));
    const asked = {
      ...KILLED,
      nodes: 3,
      timeMs: 100,
      ratePerSecond: 0,
      schedule,
      simulation: { ...FAULT_FREE_SIMULATION, process, replica: DEFAULT_TUNING },
    };
    const { verdict } = await (await prepareSimulation(writeScript(folder, 'strict.py', strict), asked))();
    expect({ outcome: verdict.outcome, restarts: verdict.coverage?.restarts }).toEqual({
      outcome: 'pass',
      restarts: 9,
    });
  });

  it('get other process ids and random bytes on each node and after each restart, also behind a wrapper script', async () => {
    const node = idNode('id = f"{os.getpid() if count % 2 else salt}-{count}"', 'salt = os.urandom(8).hex()');
    const wrapper = writeScript(
      folder,
      'wrapper.sh',
      `#!/bin/bash\ncd "$(pwd)" && cat | ${quoteForPosixShell(node)}\n`,
    );
    expect((await (await prepareSimulation(wrapper, { ...KILLED, nodes: 2 }))()).verdict.outcome).toBe('pass');
  });

  it.each([
    [
      'reads the machine',
      'id = open("/proc/sys/kernel/random/uuid").read()',
      'program-unrepeatable',
      /n\d wrote .* and then/,
    ],
    ['looks itself up', 'os.listxattr(f"/proc/{os.getpid()}")', 'program-unfit', /its process id in \/proc/],
    ['opens a socket', 'import socket; socket.socket().listen()', 'program-unfit', /used a socket \(listen\)/],
    ['makes an unknown call', 'os.setuid(os.getuid())', 'program-unfit', /the system call setuid/],
    ['floods its log', 'while True: sys.stderr.write("x" * 99999 + "\\n")', 'program-ran-away', /floods its output/],
  ])('are broken if one %s', async (_, code, reason, words) => {
    const { verdict } = await (await prepareSimulation(idNode(code), IDS))();
    expect({ outcome: verdict.outcome, code: reasonsOf(verdict)[0]?.code }).toEqual({
      outcome: 'broken',
      code: reason,
    });
    expect(verdict.reasons[0]).toMatch(words);
  });

  it('are accused of a crash only once they have answered init', async () => {
    const late = await (await prepareSimulation(idNode('assert count < 9, "too many"'), IDS))();
    expect(late.verdict.anomalies[0]).toMatchObject({ shape: 'crash' });
    expect(late.verdict.anomalies[0]?.facts.reason).toMatch(/exit code 1.*too many/);
    const early = await (await prepareSimulation(idNode('pass', 'import no_such_module'), IDS))();
    expect(early.verdict.outcome).toBe('broken');
    expect(early.verdict.reasons[0]).toEqual(expect.stringContaining('no_such_module'));
    const silent = await (await prepareSimulation(idNode('pass', 'sys.stdin.read()'), IDS))();
    expect(silent.verdict.outcome).toBe('broken');
    expect(silent.verdict.reasons[0]).toEqual(expect.stringContaining('did not answer "init"'));
  });

  it('can use the services: a counter passes, and fails if it ignores conflicts', async () => {
    const busy = {
      workload: 'g-counter',
      nodes: 2,
      faults: [],
      keys: 1,
      clients: 8,
      ratePerSecond: 100,
      timeMs: 800,
      options: { latency: 5 },
    };
    const outcomes = [];
    for (const one of ['none', 'ignores-conflicts'])
      outcomes.push((await (await prepareSimulation(`${CHALLENGES} g-counter ${one}`, busy))()).verdict.outcome);
    expect(outcomes).toEqual(['pass', 'violation']);
  });
});
