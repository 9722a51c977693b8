/** The node n1 with its disk and its crash point. Its programs run whatever Python a test gives them. */

import fs from 'node:fs';
import { onTestFinished } from 'vitest';
import { resolveInterpreter } from '../../../../../world/simulator/programs/interpreter.ts';
import type { StepRecord } from '../../../../../world/simulator/programs/records.ts';
import { Tracer } from '../../../../../world/simulator/programs/tracer.ts';
import { NodeCrashPoint } from '../../../../../world/simulator/servers/crash-points.ts';
import { type CutEvidence, ServerDisk } from '../../../../../world/simulator/servers/disk/disk.ts';
import { MachineView } from '../../../../../world/simulator/servers/view.ts';
import type { NodeId } from '../../../../../world/world.ts';
import { type BenchProgram, ServerBench } from '../../tracer/server-bench.ts';

/** Python that defines `aio`. */
export const AIO = fs.readFileSync(new URL('aio.py', import.meta.url), 'utf8');
const OBEY = fs.readFileSync(new URL('obey.py', import.meta.url), 'utf8');

export async function createMachine(seed = 1, isModelled = true): Promise<Machine> {
  const tracer = await Tracer.acquire();
  onTestFinished(() => tracer.close());
  return new Machine(tracer, seed, isModelled);
}

export class Machine {
  readonly bench: ServerBench;
  readonly folder: string;
  readonly disk: ServerDisk;
  readonly crashPoint: NodeCrashPoint;
  readonly #view: MachineView;
  readonly #seed: number;
  readonly #programs: BenchProgram[] = [];

  constructor(tracer: Tracer, seed: number, isModelled: boolean) {
    const tell = (record: StepRecord): void => {
      for (const program of this.#programs) program.sendRecord(record);
    };
    this.#seed = seed;
    this.#view = new MachineView({ folder: tracer.folder });
    this.bench = new ServerBench(tracer, seed);
    this.folder = this.#view.toRealPath(this.#view.directoryOf('n1'));
    this.disk = new ServerDisk({
      clock: this.bench,
      seed,
      folder: this.folder,
      isModelled,
      sendRecord: tell,
    });
    this.crashPoint = new NodeCrashPoint({ clock: this.bench, nodes: ['n1', 'n2', 'n3'], sendRecord: tell });
  }

  start(node: NodeId | null = 'n1', script = [OBEY]): BenchProgram {
    const view = this.#view;
    const isOwn = node === 'n1';
    const launch = {
      command: resolveInterpreter(['python3', '-ISc', ...script]),
      environment: view.environment(),
      directory: view.directoryOf(node ?? 'clients'),
      records: (isOwn ? [view, this.disk, this.crashPoint] : [view]).flatMap((part) => part.launchRecords()),
      seed: this.#seed,
      run: 0,
    };
    const program = this.bench.start(node, launch, (_, record) => {
      if (record.subject === 'disk') this.disk.onRecord(record);
      else if (record.subject === 'crash-point') this.crashPoint.onRecord(record);
    });
    if (isOwn) this.#programs.push(program);
    return program;
  }

  /** Returns "ok", an error's name or the variable `said`; or null if the program was killed, or waits for ever. */
  run(line: string, program = this.#programs[0] ?? this.start()): string | null {
    program.output = '';
    program.sendLine(line);
    this.bench.runUntil(() => program.output !== '' || program.outcome !== 'waiting');
    if (program.errors !== '' || !['waiting', 'lost'].includes(program.outcome))
      throw new Error(`${line}: ${program.outcome} ${program.detail} ${program.errors}`);
    return program.output === '' ? null : program.output.slice(1, -1);
  }

  kill(): void {
    for (const program of this.#programs.splice(0)) program.kill();
    this.disk.noteDown();
    this.crashPoint.noteDown();
  }

  cut(tearSeed: number | null = null): CutEvidence {
    this.kill();
    return this.disk.cutPower(tearSeed);
  }

  read(name: string): string | null {
    return fs.existsSync(`${this.folder}/${name}`) ? fs.readFileSync(`${this.folder}/${name}`, 'latin1') : null;
  }
}
