/** The node n1 with its disk and its crash point. Its programs run whatever Python a test gives them. */

import fs from 'node:fs';
import { onTestFinished } from 'vitest';
import { Supervisor } from '../../../../../world/simulator/programs/bridge.ts';
import { withoutShim } from '../../../../../world/simulator/programs/interpreter.ts';
import type { StepRecord } from '../../../../../world/simulator/programs/records.ts';
import { NodeCrashPoint } from '../../../../../world/simulator/servers/crash-points.ts';
import { type CutEvidence, ServerDisk } from '../../../../../world/simulator/servers/disk/disk.ts';
import { MachineView } from '../../../../../world/simulator/servers/view.ts';
import type { NodeId } from '../../../../../world/world.ts';
import { type BenchProgram, ServerBench } from '../../programs/server-bench.ts';

const OBEY = fs.readFileSync(new URL('obey.py', import.meta.url), 'utf8');

export async function newMachine(seed = 1, isMounted = true): Promise<Machine> {
  const supervisor = await Supervisor.take();
  onTestFinished(() => supervisor.close());
  return new Machine(supervisor, seed, isMounted);
}

export class Machine {
  readonly bench: ServerBench;
  readonly folder: string;
  readonly disk: ServerDisk;
  readonly crashPoint: NodeCrashPoint;
  readonly #view: MachineView;
  readonly #seed: number;
  readonly #programs: BenchProgram[] = [];

  constructor(supervisor: Supervisor, seed: number, isMounted: boolean) {
    const tell = (record: StepRecord): void => {
      for (const program of this.#programs) program.tell(record);
    };
    this.#seed = seed;
    this.#view = new MachineView({ folder: supervisor.folder });
    this.bench = new ServerBench(supervisor, seed);
    this.folder = this.#view.real(this.#view.directoryOf('n1'));
    this.disk = new ServerDisk({ clock: this.bench, seed, folder: this.folder, isMounted, tell });
    this.crashPoint = new NodeCrashPoint({ clock: this.bench, nodes: ['n1', 'n2', 'n3'], tell });
  }

  start(node: NodeId | null = 'n1', script = [OBEY]): BenchProgram {
    const view = this.#view;
    const isOwn = node === 'n1';
    const launch = {
      command: withoutShim(['python3', '-ISc', ...script]),
      environment: view.environment(),
      directory: view.directoryOf(node ?? 'clients'),
      records: (isOwn ? [view, this.disk, this.crashPoint] : [view]).flatMap((part) => part.launchRecords()),
      seed: this.#seed,
      run: 0,
    };
    const program = this.bench.start(node, launch, (_, record) => {
      if (record.subject === 'disk') this.disk.take(record);
      else if (record.subject === 'crash-point') this.crashPoint.take(record);
    });
    if (isOwn) this.#programs.push(program);
    return program;
  }

  /** Returns "ok", an error's name or the variable `said`; or null if the program was killed, or waits for ever. */
  run(line: string, program = this.#programs[0] ?? this.start()): string | null {
    program.output = '';
    program.say(line);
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
    return this.disk.cut(tearSeed);
  }

  read(name: string): string | null {
    return fs.existsSync(`${this.folder}/${name}`) ? fs.readFileSync(`${this.folder}/${name}`, 'latin1') : null;
  }
}
