import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { MS, SECOND } from '../../../../history/time-units.ts';
import { FAULT_FREE_SIMULATION } from '../../../../systems/hosted-system.ts';
import { DEFAULT_TUNING } from '../../../../systems/raft/raft.ts';
import { FAULT_FREE_DISK, FAULT_FREE_PROCESS } from '../../../../world/simulator/options.ts';
import { createTracerFolder } from '../../../../world/simulator/programs/folder.ts';
import { resolveInterpreter } from '../../../../world/simulator/programs/interpreter.ts';
import { Tracer } from '../../../../world/simulator/programs/tracer.ts';
import { lacks, lacksPtrace } from '../../../needs.ts';
import { writeRaft } from './mistakes.ts';
import { addPrints } from './prints.ts';
import { createTemporaryFolder, prepareSimulation, writeScript } from './simulation.ts';

const folder = createTemporaryFolder();
const SLOW_DISK = { ...FAULT_FREE_DISK, slowSyncPpm: 1_000_000, slowSyncNs: { min: 5 * MS, max: 10 * MS } };
const seedsUpTo = (last: number): number[] => Array.from({ length: last }, (_, at) => at + 1);
const python = (text: string) => resolveInterpreter(['python3', '-c', `import os, sys, threading, time\n${text}`]);
let tracer: Tracer;

/** Gives the program a second to start, and one for each input. Returns the lines of its output. */
function run(command: readonly string[], { seed = 1, inputs = [] as string[], disk = FAULT_FREE_DISK } = {}): string[] {
  tracer.start(0, { command, environment: [`PATH=${process.env.PATH}`], directory: folder, seed, run: 0 });
  let text = '';
  for (const [second, input] of ['', ...inputs].entries()) {
    for (let at: number | null = second * SECOND; at !== null && at < (second + 1) * SECOND;) {
      const step = tracer.step(0, at, 0, at === second * SECOND ? input : '', disk);
      if (step.outcome !== 'waiting')
        expect({ outcome: step.outcome, detail: step.detail }, String(step.errors)).toEqual({
          outcome: 'exited',
          detail: 0,
        });
      text += step.output;
      at = step.outcome === 'waiting' ? step.nextNs : null;
    }
  }
  return text.trimEnd().split('\n');
}

const buildJournalProgram = (steps: string): string => `#!/usr/bin/env python3
import json, sys
journal = open("journal", "ab", buffering=0)
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "read": reply["value"] = [int(element) for element in open("journal")]
    def store():
        if body["type"] == "add": journal.write(b"%d\\n" % body["element"])
    def answer():
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
    ${steps}
`;

describe.skipIf((await lacksPtrace()) || lacks('python3', 'go'))('the simulated machine', () => {
  const go = path.join(folder, 'machine');

  beforeAll(async () => {
    execFileSync('go', ['build', '-o', go, fileURLToPath(new URL('nodes/machine.go', import.meta.url))]);
    tracer = await Tracer.acquire();
    return () => tracer.close();
  });

  it.each([
    'nproc',
    'getconf _NPROCESSORS_ONLN',
    'getconf _NPROCESSORS_CONF',
    'grep -c ^processor /proc/cpuinfo',
    'grep -c "^cpu[0-9]" /proc/stat',
    'ls /sys/devices/system/cpu | grep -c "^cpu[0-9]"',
    'cat /proc/self/cgroup /sys/fs/cgroup/cpu.max || nproc',
  ])('has four processors by: %s', (command) => {
    expect(run(['sh', '-c', command])).toEqual(['4']);
  });

  it.each(['time_ns', 'monotonic_ns'])('handles no two messages in the same microsecond of %s', (clock) => {
    const command = python(`for line in sys.stdin: print(time.${clock}() // 1000, flush=True)`);
    expect(new Set(run(command, { inputs: ['\n'.repeat(50)] })).size).toBe(50);
  });

  it.each([10, 200, 1000, 3000])('ends every sleep of %i µs on time', (us) => {
    const nap = `began = time.monotonic_ns(); time.sleep(${us}e-6); print((time.monotonic_ns() - began) // 1000)`;
    const lengths = run(python(`for _ in range(200): ${nap}`)).map(Number);
    expect(lengths.filter((length) => length >= us && length < us + 110).length).toBe(200);
  });

  it.each(['os.fsync(file)', 'os.fdatasync(file)', 'os.write(file, b"x")'])('runs other threads during %s', (call) => {
    const begin = 'file = os.open("file", os.O_CREAT | os.O_WRONLY); threading.Timer(0.001, print, ["timer"]).start()';
    expect(run(python(`${begin}; ${call}; print("done")`), { disk: SLOW_DISK })).toEqual(['timer', 'done']);
  });

  it.each(['1', '4'])('runs other goroutines during a sync, with GOMAXPROCS=%s', (processors) => {
    for (const seed of seedsUpTo(5))
      expect(run([go, 'sync', processors], { seed, disk: SLOW_DISK })).toEqual(['meanwhile', 'synced']);
  });

  it.each([
    ['store(); answer()', 'pass'],
    ['answer(); store()', 'violation'],
  ])('crashes a node during a write: "%s" is a %s', async (steps, outcome) => {
    const process = { ...FAULT_FREE_PROCESS, crashAtDiskPpm: 100_000, downNs: { min: MS, max: MS } };
    const simulation = { ...FAULT_FREE_SIMULATION, replica: DEFAULT_TUNING, disk: SLOW_DISK, process };
    const node = writeScript(folder, `${outcome}.py`, buildJournalProgram(steps));
    const simulate = await prepareSimulation(node, { workload: 'g-set', nodes: 1, faults: [], simulation });
    expect((await simulate()).verdict.outcome).toBe(outcome);
  });

  it('shows a race of goroutines across a print, in one seed of 16', () => {
    const racing = seedsUpTo(32).filter((seed) => new Set(run([go, 'race'], { seed, inputs: ['\n\n\n'] })).size < 3);
    expect(racing.length).toBe(2);
  });

  it("repeats Go's garbage collections", () => {
    for (const seed of seedsUpTo(3)) {
      const first = run([go, 'collect'], { seed });
      expect(first.length).toBe(80);
      expect(run([go, 'collect'], { seed })).toEqual(first);
    }
  });

  it('keeps input blocking for the child of a Go program, and usable for the parent', () => {
    const child = ['/bin/sh', '-c', 'read line; echo $line'];
    const inputs = ['child\n'];
    expect(run([go, 'become', ...child], { inputs })).toEqual(['child']);
    expect(run([go, 'launch', ...child], { inputs: [...inputs, '\n'] })).toEqual(['child', 'launcher']);
  });

  it.each(['go', 'python'] as const)('keeps the course of a Raft in %s when prints are added', async (language) => {
    const node = writeRaft(language, folder);
    const simulate = await prepareSimulation(node, { workload: 'lin-kv', faults: ['partition'] });
    const before = await simulate();
    addPrints(language, node);
    const after = await simulate();
    expect(after.recording.logLines.filter(({ text }) => text.includes('debug:')).length).toBeGreaterThan(100);
    expect(after.recording.operations).toEqual(before.recording.operations);
  });

  it('keeps the order of a thread for each message when a print is added', () => {
    const server = (print: string) =>
      python(`import logging
def handle(line): ${print}; threading.Thread(target=os.write, args=[1, line]).start(); os.write(1, line.upper())
for line in sys.stdin.buffer: threading.Thread(target=handle, args=[line]).start()`);
    for (const seed of seedsUpTo(3)) {
      const given = { seed, inputs: ['a\nb\nc\nd\ne\nf\n'] };
      const plain = run(server('pass'), given);
      expect(plain.length).toBe(12);
      expect(run(server('logging.warning(line)'), given)).toEqual(plain);
    }
  });

  it('takes no time to import a logger', () => {
    const tell = 'print(time.time_ns() // 20_000)';
    expect(run(python(`import json, logging, random, uuid; ${tell}`))).toEqual(run(python(tell)));
  });

  it('keeps files out of memory if there is little room for them', () => {
    const space = (asked: unknown) => ({ bsize: 2 ** 20, bavail: asked === '/dev/shm' ? 64 : 5000 }) as never;
    const statfs = vi.spyOn(fs, 'statfsSync').mockImplementation(space);
    onTestFinished(() => statfs.mockRestore());
    const made = createTracerFolder();
    fs.rmdirSync(made);
    expect(path.dirname(made)).toBe(tmpdir());
  });
});
