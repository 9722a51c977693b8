import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { reasonsOf } from '../../../../history/reasons/reason.ts';
import { trial } from '../../../../library/trial.ts';
import { ordealInProcess } from '../../../cli/in-process.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { createTemporaryFolder, prepareSimulation, writeScript } from './simulation.ts';

const folder = createTemporaryFolder();
let scripts = 0;

/** A node that hands out ids, and knows its world. `atRequest` runs before each. */
const idNode = (atRequest: string): string =>
  writeScript(
    folder,
    `node-${scripts++}.py`,
    `#!/usr/bin/env python3
import json, os, sys
simulated = "TracerPid:\\t0" not in open("/proc/self/status").read()
for id, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message["body"]
    if body["type"] == "generate":
        ${atRequest}
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "id": id}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
`,
  );

const IDS = { workload: 'unique-ids', nodes: 1, seed: 1, world: 'simulator' } as const;

describe.skipIf((await lacksPtrace()) || lacks('python3'))('a simulated failure', () => {
  it.each([
    ['assert id < 9', 'violation', true],
    ['assert id < 9 or not simulated', 'unknown', false],
    ['if simulated: id %= 9', 'violation', false],
  ])('by "%s" ends as %s; the worlds agree: %s', async (code, outcome, agree) => {
    const asked = {
      ...IDS,
      node: idNode(code),
      time: '500ms',
      rate: 150,
      faults: ['pause'],
      store: path.join(folder, 'library'),
    };
    const { verdict, message } = await trial(asked).catch((error) => error);
    expect(verdict).toMatchObject({ outcome, worlds: { agree } });
    expect(message).toContain(agree ? 'on real processes too' : 'worlds disagree');
  });

  it.each([
    ['os.close(os.pidfd_open(os.getpid()))', 'unknown', false],
    ['os.close(os.pidfd_open(-1))', 'violation', true],
  ])('after the refused call in "%s" ends as %s, and names it', async (code, outcome, agree) => {
    const asked = { ...IDS, node: idNode(code), time: '500ms', rate: 150, faults: [] };
    const { verdict, message } = await trial({ ...asked, store: path.join(folder, 'library') }).catch((error) => error);
    expect(verdict).toMatchObject({ outcome, worlds: { agree } });
    expect(message).toContain('the system call pidfd_open, which the simulator refused (ENOSYS)');
  });

  it('that is withdrawn sends a hunt to processes, keeps it from passing, and repeats with the same verdict', async () => {
    const flags = ['--workload', 'unique-ids', '--nodes', '1', '--seeds', '1', '--time', '500ms', '--threads', '1'];
    const { out } = await ordealInProcess(folder, 'hunt', '--node', idNode('assert not simulated'), ...flags, '--json');
    const { outcome, world, spoiled } = JSON.parse(out);
    expect({ outcome, world, withdrawn: spoiled[0].worlds.withdrawn }).toEqual({
      outcome: 'unknown',
      world: 'processes',
      withdrawn: true,
    });
    expect(readFileSync(path.resolve(folder, spoiled[0].report), 'utf8')).toContain('worlds disagree');
    expect((await ordealInProcess(folder, 'repro', spoiled[0].trial)).code).toBe(2);
  });

  it.each([
    ['space', 'os.write(os.open("/dev/full", os.O_WRONLY), b"x")'],
    ['spin', 'while sum(range(3_000_000)): __import__("time").sleep(0.00001)'],
  ])('is broken if its cause is %s', async (cause, code) => {
    const { verdict } = await (await prepareSimulation(idNode(code), { ...IDS, faults: [] }))();
    expect({ outcome: verdict.outcome, name: reasonsOf(verdict)[0]?.data.name }).toEqual({
      outcome: 'broken',
      name: cause,
    });
  });
});
