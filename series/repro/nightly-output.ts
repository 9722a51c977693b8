/**
 * Reads the output directory of a nightly run, usually downloaded from CI, for `ordeal repro`. It finds the bundles
 * (whole trials, one file each) of the run's violations, and what the run knows about a bundle: its failure rate, and
 * the other failures beside it.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { isSameCheck } from '../../reports/nightly/systems.ts';
import { quoteForUserShell } from '../../runtime/shell-quoting.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { InputError } from '../../trial/input-error.ts';
import { listAncestors } from '../../trial/project/root.ts';
import { readNightlyRun } from '../night-result.ts';
import type { FailureRate } from './certainty.ts';

/**
 * How many folders above a bundle to search for the run's result. A merged run keeps its bundles in shards/N/bundles.
 */
const DEPTH_MAX = 4;

/**
 * One bundle for each different violation of a nightly run. Null if `folder` holds no nightly run. Throws InputError.
 */
export function listViolationBundles(folder: string): string[] | null {
  const runOrError = existsSync(folder) && statSync(folder).isDirectory() ? readNightlyRun(folder) : null;
  if (runOrError === null) return null;
  if (typeof runOrError === 'string') throw new InputError(runOrError);
  const bundles = runOrError.items.flatMap(({ outcome, fingerprint, bundle }) =>
    (fingerprint?.outcome ?? outcome) === 'violation' && bundle !== null
      ? [[fingerprint?.id, path.join(folder, bundle)] as const]
      : [],
  );
  if (bundles.length === 0) throw new InputError(`the nightly run in ${folder} has no violation`);
  // The last one wins, because the hunt runs last and shrinks what it finds.
  return [...new Map(bundles).values()];
}

/**
 * A summary cannot know where its reader has unpacked the nightly run's results. Returns a hint for the error message
 * when a bundle is not found.
 */
export function formatMissingBundleHint(missing: string): string {
  const [, bundle] = /(?:^|\/)((?:shards\/\d+\/)?bundles\/[^/]+)$/.exec(missing) ?? [];
  if (bundle === undefined) return '';
  const found = ['.', ...readdirSync('.')].map((folder) => path.join(folder, bundle)).find((file) => existsSync(file));
  return found === undefined
    ? " here. Unpack the nightly run's results there, or copy the command from their index.html"
    : ` here; did you mean ${quoteForUserShell(found)}?`;
}

/**
 * How many of a nightly run's trials with the same workload and faults showed an item's failure. Undefined if there is
 * just one.
 */
function countCellFailures(run: NightlyRun, failed: NightlyItem): FailureRate | undefined {
  const items = run.items.filter((item) => item.kind === 'trial' && item.state === 'done' && isSameCheck(item, failed));
  // A trial's further failures are items too, with ids below its own.
  const isFurther = (item: NightlyItem): boolean => items.some(({ id }) => item.id.startsWith(`${id}/`));
  const cell = items.filter((item) => !isFurther(item));
  if (failed.kind !== 'trial' || isFurther(failed) || cell.length < 2) return undefined;
  return {
    same: cell.filter(({ fingerprint }) => fingerprint?.id === failed.fingerprint?.id).length,
    tries: cell.length,
  };
}

/** What the replays of an open failure have shown. Its find alone is no rate. */
function findReplayedRate({ replays = [] }: NightlyRun, { fingerprint }: NightlyItem): FailureRate | undefined {
  return replays.find(({ failure, rate }) => failure === fingerprint?.id && (rate?.tries ?? 0) > 1)?.rate;
}

export const findNightlyFailureRate = (bundle: string): FailureRate | undefined =>
  findEnclosingRuns(bundle).flatMap(
    ({ run, failed }) => findReplayedRate(run, failed) ?? countCellFailures(run, failed) ?? [],
  )[0];

/** The ids of the failures that a bundle's nightly run saw, replayed or expected, apart from the bundle's own. */
export function listOtherFailureIds(bundle: string): string[] {
  return findEnclosingRuns(bundle).flatMap(({ run, failed }) => {
    const earlier = [...(run.replays ?? []), ...(run.expected ?? [])].map(({ failure }) => failure);
    const seen = run.items.flatMap(({ fingerprint }) => fingerprint?.id ?? []);
    return [...earlier, ...seen].filter((id) => id !== failed.fingerprint?.id);
  });
}

/** The shard and the nightly run whose results hold a bundle, each with the bundle's item. */
function findEnclosingRuns(bundle: string): { readonly run: NightlyRun; readonly failed: NightlyItem }[] {
  const file = path.resolve(bundle);
  const folders = listAncestors(path.dirname(file)).slice(0, DEPTH_MAX);
  return folders.flatMap((folder) => {
    const run = readNightlyRun(folder);
    if (run === null || typeof run === 'string') return [];
    const failed = run.items.find((item) => item.bundle === relativePath(folder, file));
    return failed === undefined ? [] : { run, failed };
  });
}
