/**
 * The machine under one node. Its disk stays mounted through a kill, which spares the page cache, and is mounted anew
 * after a power cut.
 */

import { realpath } from 'node:fs/promises';
import { because } from '../../../history/reasons/reason.ts';
import type { HostRequirement } from '../../capabilities.ts';
import { damageFiles } from '../../disk/damage.ts';
import { judgeClockRead, judgeTimeAnswer, queryNodeTime } from '../../lifecycle/clock-evidence.ts';
import { DiskFaultHistory } from '../../lifecycle/disk-fault-history.ts';
import type { DiskCounts, Evidence, FileDamage, FileSystemFault } from '../../world.ts';
import type { DiskOrder, DiskReply } from '../disk/control.ts';
import { fileWrittenElsewhere } from '../disk/elsewhere.ts';
import { MountedDisk } from '../disk/mounted-disk.ts';
import type { NodeCommand } from '../node-commands.ts';
import type { Site } from '../site.ts';
import type { Supervisor } from '../supervisor/supervisor.ts';
import { FakeClock } from './clock/fake-clock.ts';
import { clockLibrary } from './clock/library.ts';

const STALL_MS_MAX = 3000;
const NOT_REACHED = 'the shift does not reach Go or statically linked programs';

/** Its promises never reject: a failure is reported to the world's observer. */
export class NodeMachine {
  readonly #node: Supervisor;
  readonly #site: Site;
  readonly #mounts: boolean;
  readonly #clock: FakeClock | null;
  readonly #time: (() => unknown) | undefined;
  #disk: MountedDisk | null = null;
  #trouble: FileSystemFault = { kind: 'none' };
  /** The counts of earlier mounts. */
  #earlier: DiskCounts = { writes: 0, syncs: 0, slowed: 0, refused: 0 };
  readonly #harm = new DiskFaultHistory();
  /** When the node began to serve from this mount. What it did before does not show where it keeps its data. */
  #serving: { readonly counts: DiskCounts; readonly sinceMs: number } | null = null;
  #mountPoint = '';
  #isOff = false;
  readonly #unsupported = new Set<string>();
  /** Faults overlap, so everything that touches the mount takes turns. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(node: Supervisor, site: Site, equipment: readonly HostRequirement[], time?: () => unknown) {
    this.#node = node;
    this.#site = site;
    this.#mounts = equipment.includes('mount');
    this.#clock = equipment.includes('faketime')
      ? new FakeClock(`${node.place.directory}.clock`, clockLibrary())
      : null;
    this.#time = time;
  }

  /** Adapts one of the node's programs to this machine. */
  equip(program: NodeCommand): NodeCommand {
    const isExcused = this.#harm.createMayExitCheck();
    return {
      ...program,
      environment: { ...program.environment, ...this.#clock?.environment(program.environment) },
      mayExit: () => isExcused() || this.#disk?.hasFailed === true,
    };
  }

  async start(): Promise<Evidence> {
    const starting = await this.#inTurn(async () => {
      if (this.#mounts && this.#disk === null && !this.#isOff) await this.#mount();
      if (this.#node.lives.isDown) this.#harm.noteStart(await this.#applyTrouble());
      const ready = this.#node.start();
      // Wrapped, so that the turn ends before the node is ready.
      return { ready };
    });
    const evidence = (await starting?.ready) ?? { served: false, reason: 'has no disk' };
    if (evidence.served === true)
      await this.#inTurn(async () => {
        if (this.#serving === null) this.#noteServing(await this.#ask({ order: 'trouble', trouble: this.#trouble }));
      });
    if (evidence.reason === undefined) return evidence;
    const remarks = [...this.#unsupported].map((feature) => `Ordeal's disk does not support ${feature}`);
    if (this.#clock !== null) remarks.push('it ran with a preloaded library, for the fault "clock"');
    return { ...evidence, reason: [evidence.reason, ...remarks].join('; ') };
  }

  async kill(): Promise<Evidence> {
    return (await this.#inTurn(() => this.#kill({ order: 'release' })))?.killed ?? {};
  }

  async wipe(): Promise<Evidence> {
    const wiped = await this.#inTurn(async () => {
      if (this.#node.lives.isDown) await this.#ask({ order: 'unmount' });
      return this.#node.wipe();
    });
    return wiped ?? { wiped: false };
  }

  async syncAll(): Promise<void> {
    this.#noteServing(await this.#inTurn(() => this.#ask({ order: 'sync' })));
  }

  /** Stops the node for good, and leaves its files as a plain folder. */
  async switchOff(): Promise<void> {
    this.#isOff = true;
    await this.#inTurn(() => Promise.all([this.#kill({ order: 'unmount' }), this.#node.dismiss()]));
  }

  async stallSyncs(): Promise<void> {
    // A power cut follows.
    this.#site.restarts.noteDown(this.#node.place.id);
    await this.#inTurn(() => this.#ask({ order: 'stall', ms: STALL_MS_MAX }));
  }

  async cutPower(tearSeed: number | null): Promise<Evidence> {
    const askedAt = this.#site.clock.now();
    const serving = this.#serving;
    const elsewhere = serving && fileWrittenElsewhere(this.#node.allPids(), this.#mountPoint, serving.sinceMs);
    const { killed, reply } = (await this.#inTurn(() => this.#kill({ order: 'cut', tearSeed }))) ?? {};
    const whileServing = (name: keyof DiskCounts): number =>
      reply && serving ? Math.max(0, reply.counts[name] - serving.counts[name]) : 0;
    return {
      node: this.#node.place.id,
      at: killed?.at ?? askedAt,
      gone: killed?.gone ?? null,
      writes: whileServing('writes'),
      syncs: whileServing('syncs'),
      lost: reply?.loss ?? null,
      ...(elsewhere && { elsewhere }),
    };
  }

  async troubleDisk(trouble: FileSystemFault): Promise<DiskCounts> {
    const counts = await this.#inTurn(async () => {
      this.#trouble = trouble;
      this.#site.restarts.noteFault(this.#node.place.id, 'disk', trouble.kind !== 'none');
      const applied = this.#harm.noteFaultChange(trouble);
      const counts = await this.#applyTrouble();
      applied(counts);
      return counts;
    });
    return counts ?? this.#earlier;
  }

  async damage(damage: FileDamage): Promise<Evidence> {
    const evidence = await this.#inTurn(async () => {
      await this.#kill({ order: 'release' });
      await this.#ask({ order: 'unmount' });
      return damageFiles(this.#node.place.directory, damage);
    });
    this.#harm.noteDamage(evidence ?? {});
    return evidence ?? { damaged: false, note: 'its files could not be changed' };
  }

  shiftClock(offsetMs: number): void {
    this.#site.restarts.noteFault(this.#node.place.id, 'clock', offsetMs !== 0);
    if (!this.#isOff) this.#clock?.shift(offsetMs);
  }

  async observeClock(): Promise<Evidence> {
    if (this.#clock === null || this.#isOff) return { seen: false, note: 'the trial was over' };
    const wasRead = this.#clock.takeWasRead();
    const { offsetMs } = this.#clock;
    if (this.#time !== undefined) return judgeTimeAnswer(await queryNodeTime(this.#time), offsetMs, NOT_REACHED);
    return judgeClockRead(wasRead, `${NOT_REACHED}; if the node runs as another user, add "time" to the system`);
  }

  /** Signals first and waits last: a process in a stalled sync survives SIGKILL until the disk answers or goes away. */
  async #kill(order: DiskOrder): Promise<{ killed: Evidence; reply: DiskReply | null }> {
    const [killed, reply] = await Promise.all([this.#node.kill(), this.#ask(order)]);
    return { killed, reply };
  }

  async #mount(): Promise<void> {
    const { id, directory } = this.#node.place;
    const { observer, clock } = this.#site;
    this.#serving = null;
    this.#disk = new MountedDisk(directory, {
      failed: (reason) => this.#fail(reason),
      unsupported: (feature) => {
        this.#unsupported.add(feature);
        observer.logLine({
          at: clock.now(),
          node: id,
          level: 'warn',
          text: `Ordeal's disk does not support ${feature}`,
        });
      },
    });
    if ((await this.#disk.mounted) === null) throw new Error('it could not be mounted');
    this.#mountPoint = await realpath(directory);
  }

  #noteServing(reply: DiskReply | null): void {
    this.#serving = reply && { counts: reply.counts, sinceMs: Date.now() };
  }

  async #applyTrouble(): Promise<DiskCounts> {
    return sum(this.#earlier, (await this.#ask({ order: 'trouble', trouble: this.#trouble }))?.counts);
  }

  async #ask(order: DiskOrder): Promise<DiskReply | null> {
    const reply = (await this.#disk?.ask(order)) ?? null;
    if (reply !== null && (order.order === 'cut' || order.order === 'unmount')) {
      this.#earlier = sum(this.#earlier, reply.counts);
      this.#disk = null;
    }
    return reply;
  }

  /** Resolves to null after reporting a failure. */
  #inTurn<T>(act: () => Promise<T>): Promise<T | null> {
    const result = this.#turn.then(act).catch((error: Error) => this.#fail(error.message));
    this.#turn = result;
    return result;
  }

  #fail(reason: string): null {
    this.#site.observer.failure(because('disk-failed', { node: this.#node.place.id, cause: reason }), {
      spoilsHistory: true,
    });
    return null;
  }
}

function sum(a: DiskCounts, b: DiskCounts | undefined): DiskCounts {
  const both = (name: keyof DiskCounts): number => a[name] + (b?.[name] ?? 0);
  return { writes: both('writes'), syncs: both('syncs'), slowed: both('slowed'), refused: both('refused') };
}
