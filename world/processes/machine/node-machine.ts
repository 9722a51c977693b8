/**
 * Emulates the machine under one node's real processes: a FUSE disk that can fail or lose power, and a wall clock that
 * can be shifted. It wraps the node's `Supervisor`, which manages the processes. The disk stays mounted through a kill,
 * since a kill does not lose the page cache, and is mounted anew after a power cut.
 */

import { randomUUID } from 'node:crypto';
import { realpath } from 'node:fs/promises';
import { because } from '../../../history/reasons/reason.ts';
import type { HostRequirement } from '../../capabilities.ts';
import { damageFiles } from '../../disk/damage.ts';
import { judgeClockRead, judgeTimeAnswer, queryNodeTime } from '../../lifecycle/clock-evidence.ts';
import { DiskFaultHistory } from '../../lifecycle/disk-fault-history.ts';
import type { DiskCounts, Evidence, FileDamage, FileSystemFault, TearSeed } from '../../world.ts';
import type { DiskCommand, DiskReply } from '../disk/control.ts';
import { MountedDisk } from '../disk/mounted-disk.ts';
import { findFileWrittenOutside } from '../disk/outside-writes.ts';
import type { NodeCommand } from '../node-commands.ts';
import type { Supervisor } from '../supervisor/supervisor.ts';
import type { Testbed } from '../testbed.ts';
import { FakeClock } from './clock/fake-clock.ts';
import { ensureClockLibrary } from './clock/library.ts';

const STALL_MS_MAX = 3000;
const CLOCK_SHIFT_HINT = 'the shift does not reach Go or statically linked programs';

/** What the system file states that bears on the watch for sync and syncfs. */
export interface SyncTraits {
  readonly needsSetuid?: boolean | undefined;
  readonly syncsWithFsync?: boolean | undefined;
}

/** Its promises never reject: a failure is reported to the world's observer. */
export class NodeMachine {
  readonly #supervisor: Supervisor;
  readonly #testbed: Testbed;
  readonly #usesMount: boolean;
  readonly #syncTraits: SyncTraits;
  /** A program may have called sync or syncfs without the disk's knowledge. */
  #mayMissSyncs = false;
  readonly #connectionLog: string | undefined;
  readonly #clock: FakeClock | null;
  readonly #queryTime: (() => unknown) | undefined;
  #disk: MountedDisk | null = null;
  #diskFault: FileSystemFault = { kind: 'none' };
  /** The counts of earlier mounts. */
  #earlierCounts: DiskCounts = { writes: 0, syncs: 0, slowed: 0, refused: 0 };
  readonly #faultHistory = new DiskFaultHistory();
  /**
   * The time and the disk's counts when the node began to serve from this mount. Writes during its startup do not prove
   * that it keeps its data here.
   */
  #serving: { readonly counts: DiskCounts; readonly sinceMs: number } | null = null;
  #mountPoint = '';
  /** Each power cut begins a new boot. Until the first, the node has the host's. */
  #bootId: string | undefined;
  #isOff = false;
  readonly #unsupported = new Set<string>();
  /** Faults overlap, so everything that touches the mount is serialized through this promise chain. */
  #queue: Promise<unknown> = Promise.resolve();

  constructor(
    supervisor: Supervisor,
    testbed: Testbed,
    requirements: readonly HostRequirement[],
    syncTraits: SyncTraits,
    time?: () => unknown,
  ) {
    this.#supervisor = supervisor;
    this.#testbed = testbed;
    this.#usesMount = requirements.includes('mount');
    this.#syncTraits = syncTraits;
    this.#connectionLog = requirements.includes('connection-log') ? testbed.addresses.connectionLog : undefined;
    this.#clock = requirements.includes('faketime')
      ? new FakeClock(`${supervisor.location.directory}.clock`, ensureClockLibrary())
      : null;
    this.#queryTime = time;
    supervisor.restart = () => void this.start();
  }

  /** Adapts one of the node's programs to this machine. */
  adaptCommand(program: NodeCommand): NodeCommand {
    const listExcuses = this.#faultHistory.bindExcuses();
    const log = this.#connectionLog;
    const { needsSetuid = false, syncsWithFsync } = this.#syncTraits;
    const onUnavailable = (): void => {
      this.#mayMissSyncs = !syncsWithFsync;
    };
    return {
      ...program,
      ...(log !== undefined && { connectionWatch: { node: this.#supervisor.location.id, log } }),
      ...(this.#usesMount && {
        syncWatch: { directory: this.#mountPoint, bootId: this.#bootId, needsSetuid, onUnavailable },
      }),
      environment: { ...program.environment, ...this.#clock?.environment(program.environment) },
      listDiskExcuses: () => (this.#disk?.hasFailed ? ['broken-mount'] : listExcuses()),
      isDiskFailing: () => this.#faultHistory.isInjectingErrors,
    };
  }

  noteDiskRecovery(): void {
    this.#faultHistory.noteRecovery();
  }

  async start(): Promise<Evidence> {
    const starting = await this.#enqueue(async () => {
      if (this.#usesMount && this.#disk === null && !this.#isOff) await this.#mount();
      if (this.#supervisor.lifecycle.current === null) {
        await this.#sendToDisk({ order: 'start' });
        this.#faultHistory.noteStart(await this.#applyDiskFault());
      }
      const ready = this.#supervisor.start();
      // The promise is wrapped, so that the queue does not wait for the node to become ready.
      return { ready };
    });
    const evidence = (await starting?.ready) ?? { served: false, reason: 'has no disk' };
    if (evidence.served === true)
      await this.#enqueue(async () => {
        // Setting the current fault again ('trouble') changes nothing, and returns the disk's counts.
        if (this.#serving === null)
          this.#noteServing(await this.#sendToDisk({ order: 'trouble', trouble: this.#diskFault }));
      });
    if (evidence.reason === undefined) return evidence;
    const remarks = [...this.#unsupported].map((feature) => `Ordeal's disk does not support ${feature}`);
    if (this.#clock !== null) remarks.push('it ran with a preloaded library, for the fault "clock"');
    return { ...evidence, reason: [evidence.reason, ...remarks].join('; ') };
  }

  async kill(): Promise<Evidence> {
    return (await this.#enqueue(() => this.#kill({ order: 'release' })))?.killed ?? {};
  }

  async wipe(): Promise<Evidence> {
    const wiped = await this.#enqueue(async () => {
      if (this.#supervisor.lifecycle.isDown) await this.#sendToDisk({ order: 'unmount' });
      return this.#supervisor.wipe();
    });
    return wiped ?? { wiped: false };
  }

  async syncAll(): Promise<void> {
    this.#noteServing(await this.#enqueue(() => this.#sendToDisk({ order: 'sync' })));
  }

  /** Stops the node for good, and leaves its files as a plain folder. */
  async switchOff(): Promise<void> {
    this.#isOff = true;
    await this.#enqueue(() => Promise.all([this.#kill({ order: 'unmount' }), this.#supervisor.shutDown()]));
  }

  async stallSyncs(): Promise<void> {
    // A power cut follows.
    this.#testbed.restarts.noteDown(this.#supervisor.location.id);
    await this.#enqueue(() => this.#sendToDisk({ order: 'stall', ms: STALL_MS_MAX }));
  }

  async cutPower(tearSeed: TearSeed): Promise<Evidence> {
    const askedAt = this.#testbed.clock.now();
    const serving = this.#serving;
    const fileWrittenOutside =
      serving &&
      findFileWrittenOutside(this.#supervisor.allPids(), this.#mountPoint, serving.sinceMs, this.#connectionLog);
    const cut = () => {
      this.#bootId = randomUUID();
      return this.#kill({ order: 'cut', tearSeed });
    };
    const { killed, reply } = (await this.#enqueue(cut)) ?? {};
    if (this.#mayMissSyncs && reply?.loss && reply.loss.files.length + reply.loss.directoryChanges > 0)
      this.#testbed.observer.failure(because('syncs-unseen', { node: this.#supervisor.location.id }), {
        spoilsHistory: true,
      });
    const countWhileServing = (name: keyof DiskCounts): number =>
      reply && serving ? Math.max(0, reply.counts[name] - serving.counts[name]) : 0;
    return {
      node: this.#supervisor.location.id,
      at: killed?.at ?? askedAt,
      gone: killed?.gone ?? null,
      writes: countWhileServing('writes'),
      syncs: countWhileServing('syncs'),
      lost: reply?.loss ?? null,
      ...(fileWrittenOutside && { elsewhere: fileWrittenOutside }),
    };
  }

  async setDiskFault(fault: FileSystemFault): Promise<DiskCounts> {
    const counts = await this.#enqueue(async () => {
      this.#diskFault = fault;
      this.#testbed.restarts.noteFault(this.#supervisor.location.id, 'disk', fault.kind !== 'none');
      const onApplied = this.#faultHistory.noteFaultChange(fault);
      const counts = await this.#applyDiskFault();
      onApplied(counts);
      return counts;
    });
    return counts ?? this.#earlierCounts;
  }

  async countDiskCalls(): Promise<DiskCounts> {
    return (await this.#enqueue(() => this.#applyDiskFault())) ?? this.#earlierCounts;
  }

  async damage(damage: FileDamage): Promise<Evidence> {
    const evidence = await this.#enqueue(async () => {
      await this.#kill({ order: 'release' });
      await this.#sendToDisk({ order: 'unmount' });
      return damageFiles(this.#supervisor.location.directory, damage);
    });
    this.#faultHistory.noteDamage(evidence ?? {});
    return evidence ?? { damaged: false, note: 'its files could not be changed' };
  }

  shiftClock(offsetMs: number): void {
    this.#testbed.restarts.noteFault(this.#supervisor.location.id, 'clock', offsetMs !== 0);
    if (!this.#isOff) this.#clock?.shift(offsetMs);
  }

  async observeClock(): Promise<Evidence> {
    if (this.#clock === null || this.#isOff) return { seen: false, note: 'the trial was over' };
    const wasRead = this.#clock.takeWasRead();
    const { offsetMs } = this.#clock;
    if (this.#queryTime !== undefined)
      return judgeTimeAnswer(await queryNodeTime(this.#queryTime), offsetMs, CLOCK_SHIFT_HINT);
    return judgeClockRead(wasRead, `${CLOCK_SHIFT_HINT}; if the node runs as another user, add "time" to the system`);
  }

  /** Signals first and waits last: a process in a stalled sync survives SIGKILL until the disk answers or goes away. */
  async #kill(command: DiskCommand): Promise<{ killed: Evidence; reply: DiskReply | null }> {
    const [killed, reply] = await Promise.all([this.#supervisor.kill(), this.#sendToDisk(command)]);
    return { killed, reply };
  }

  async #mount(): Promise<void> {
    const { id, directory } = this.#supervisor.location;
    const { observer, clock } = this.#testbed;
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

  async #applyDiskFault(): Promise<DiskCounts> {
    return addCounts(
      this.#earlierCounts,
      (await this.#sendToDisk({ order: 'trouble', trouble: this.#diskFault }))?.counts,
    );
  }

  async #sendToDisk(command: DiskCommand): Promise<DiskReply | null> {
    const reply = (await this.#disk?.ask(command)) ?? null;
    if (reply !== null && (command.order === 'cut' || command.order === 'unmount')) {
      this.#earlierCounts = addCounts(this.#earlierCounts, reply.counts);
      this.#disk = null;
    }
    return reply;
  }

  /** Resolves to null after reporting a failure. */
  #enqueue<T>(act: () => Promise<T>): Promise<T | null> {
    const result = this.#queue.then(act).catch((error: Error) => this.#fail(error.message));
    this.#queue = result;
    return result;
  }

  #fail(reason: string): null {
    this.#testbed.observer.failure(because('disk-failed', { node: this.#supervisor.location.id, cause: reason }), {
      spoilsHistory: true,
    });
    return null;
  }
}

function addCounts(a: DiskCounts, b: DiskCounts | undefined): DiskCounts {
  const add = (name: keyof DiskCounts): number => a[name] + (b?.[name] ?? 0);
  return { writes: add('writes'), syncs: add('syncs'), slowed: add('slowed'), refused: add('refused') };
}
