/**
 * Runs simulated servers for a trial whose clients may crash with all its nodes (`withClients`). At such a crash, the
 * system leaves an image, and a new one starts from it. So what follows depends only on the image and the spec.
 *
 * With a cache, the trial begins at the latest of its crashes that has an image there, and leaves images for its
 * branches. That saves time, and changes nothing else: a trial has the same trace and record without a cache.
 */

import type { Imaging, SimulatedRun, SystemImage, SystemObserver, SystemRun } from '../../systems/running-system.ts';
import type { LoadedFile } from '../../world/simulator/programs/loaded-files.ts';
import type { DistinctChange, Images, Moment } from '../../world/world.ts';
import type { CompleteSpec } from '../spec/schema.ts';
import { type ImageCache, TrialImages } from './cache.ts';
import { type Callback, Journal, UnusableImageError } from './journal.ts';
import { SystemMirror } from './mirror.ts';
import { hashKindOfMoment, hashMoment, listResumableMoments } from './moments.ts';

export type StartFromImage = (image: SystemImage | undefined, observer: SystemObserver) => Promise<SystemRun>;

type ImagingRun = SystemRun & { readonly imaging: Imaging; readonly simulated: SimulatedRun };

interface Crash {
  readonly key: string;
  readonly isPowerCut: boolean;
  readonly done: () => void;
}

/** Rejects with an UnusableImageError if the cache's image is gone or does not fit. */
export async function startWithImages(
  spec: CompleteSpec,
  startFrom: StartFromImage,
  trialObserver: SystemObserver,
  cache: ImageCache | undefined,
  leavesImages: boolean,
): Promise<SystemRun> {
  const stored = cache && new TrialImages(cache);
  const found = stored?.readLatest(listResumableMoments(spec).map((moment) => hashMoment(spec, moment)));
  const journal = new Journal(found?.journal);
  const observer = wrapObserver(trialObserver, journal);
  const start = (image?: SystemImage) => startFrom(image, observer) as Promise<ImagingRun>;
  let present = await start(found?.image).catch((error) => {
    throw found === undefined ? error : new UnusableImageError('the image could not be loaded', { cause: error });
  });
  let crash: Crash | undefined;
  let onChange: ((change: DistinctChange) => void) | undefined;
  let earlierFiles = found?.image.loadedFiles ?? [];
  const listLoadedFiles = () => mergeFiles(earlierFiles, present.simulated.loadedFiles?.());
  const writable = leavesImages ? stored : undefined;
  const writeImage = (key: string): void =>
    writable?.write(key, () => ({ ...present.imaging.saveImage(), loadedFiles: listLoadedFiles() }), journal.entries);

  const images: Images = {
    watchChanges(listener) {
      onChange = journal.wrapCallback(listener as Callback, true);
      if (!journal.isReplaying) present.imaging.watchChanges(onChange);
    },
    offer(moment) {
      if (!journal.isReplaying && writable?.claim(hashKindOfMoment(spec, moment))) writeImage(hashMoment(spec, moment));
    },
    crashEverything(moment: Moment, isPowerCut, done) {
      if (moment.change === undefined) journal.call('settleDisks', () => present.imaging.settleDisks());
      crash = { key: hashMoment(spec, moment), isPowerCut, done };
    },
  };
  const mirror = new SystemMirror(journal, () => present.system, images);

  /** The journal has the rest of each earlier crash, so only `done` is left to call. */
  function replayToImage(): void {
    while (crash?.key !== found?.key) {
      const { done } = crash ?? {};
      crash = undefined;
      if (done === undefined) journal.replayEvent();
      else {
        journal.mark();
        done();
      }
    }
  }

  async function replaceSystem({ key, isPowerCut }: Crash): Promise<void> {
    const earlier = present;
    writeImage(key);
    earlierFiles = listLoadedFiles() ?? [];
    present = await start(await earlier.imaging.abandon(isPowerCut));
    await earlier.stop();
  }

  async function advance(isOver: () => boolean, betweenSlices: () => void): Promise<void> {
    for (;;) {
      if (journal.isReplaying) replayToImage();
      else await present.advance(() => crash !== undefined || isOver(), betweenSlices);
      if (crash === undefined || isOver()) return;
      const { done } = crash;
      if (!journal.isReplaying) await replaceSystem(crash);
      crash = undefined;
      journal.connect(present.system.world.clock);
      if (onChange !== undefined) present.imaging.watchChanges(onChange);
      mirror.endOpenCalls();
      journal.mark();
      done();
    }
  }

  try {
    if (found === undefined) journal.connect(present.system.world.clock);
    journal.mark();
  } catch (error) {
    await present.stop();
    throw error;
  }
  const simulated: SimulatedRun = {
    ...forwardTo(() => present.simulated),
    loadedFiles: listLoadedFiles,
    requireUsableImage() {
      if (journal.mismatch !== undefined) throw journal.mismatch;
    },
    resumedAt: found?.image.world.clock.time,
  };
  return {
    system: mirror.system,
    advance,
    stopBackgroundFaults: () => journal.call('stopBackgroundFaults', () => present.stopBackgroundFaults()),
    simulated,
    stop: () => present.stop(),
  };
}

/** Logs change nothing in a trial, and a run that resumes lacks the earlier ones. */
function wrapObserver(observer: SystemObserver, journal: Journal): SystemObserver {
  const { nodeEvent, termPolled = () => {}, failure, invariantBroken } = observer;
  const wrap = <Listener>(listener: Listener) => journal.wrapCallback(listener as Callback, true) as Listener;
  return {
    ...observer,
    nodeEvent: wrap(nodeEvent),
    termPolled: wrap(termPolled),
    failure: wrap(failure),
    invariantBroken: wrap(invariantBroken),
  };
}

const forwardTo = (findPresent: () => SimulatedRun): SimulatedRun =>
  Object.fromEntries(
    Object.keys(findPresent()).map((name) => [name, () => Reflect.get(findPresent(), name)()]),
  ) as unknown as SimulatedRun;

function mergeFiles(earlier: readonly LoadedFile[], latest: readonly LoadedFile[] | undefined) {
  if (latest === undefined) return undefined;
  const executedLast = [...earlier, ...latest].sort((a, b) => Number(a.isExecuted) - Number(b.isExecuted));
  return [...new Map(executedLast.map((loaded) => [loaded.file, loaded])).values()];
}
