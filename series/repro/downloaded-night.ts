/** What a night's folder of results tells about repeating its failures. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import type { NightlyItem, NightlyRun } from '../../history/store/nightly-run.ts';
import { isSameCheck } from '../../reports/nightly/systems.ts';
import { quoteForUserShell } from '../../runtime/shell-quoting.ts';
import { relativePath } from '../../runtime/slashes.ts';
import { InputError } from '../../trial/input-error.ts';
import { listAncestors } from '../../trial/project/root.ts';
import { readNightlyRun } from '../nightly/merge.ts';
import type { KnownRate } from './certainty.ts';

/** A merged night keeps its bundles in shards/N/bundles. */
const DEPTH_MAX = 4;

/** One bundle for each different violation of a night. Null if `folder` holds no night. Throws InputError. */
export function bundlesOfNight(folder: string): string[] | null {
  const night = existsSync(folder) && statSync(folder).isDirectory() ? readNightlyRun(folder) : null;
  if (night === null) return null;
  if (typeof night === 'string') throw new InputError(night);
  const bundles = night.items.flatMap(({ outcome, fingerprint, bundle }) =>
    outcome === 'violation' && bundle !== null ? [[fingerprint?.id, path.join(folder, bundle)] as const] : [],
  );
  if (bundles.length === 0) throw new InputError(`the night in ${folder} has no violation`);
  // The last one wins, because the hunt runs last and shrinks what it finds.
  return [...new Map(bundles).values()];
}

/**
 * A night's pages name bundles relative to their own folder. Returns what to add to the error for one that is not here.
 */
export function hintForBundle(missing: string): string {
  if (!/^(shards\/\d+\/)?bundles\/[^/]+$/.test(missing)) return '';
  const found = readdirSync('.')
    .map((folder) => path.join(folder, missing))
    .find((file) => existsSync(file));
  return found === undefined
    ? " here. The path starts in the folder of the night's index.html: go there, or put that folder in front of it"
    : ` here; did you mean ${quoteForUserShell(found)}?`;
}

/**
 * How many of the night's trials with a bundle's workload and faults failed. Null without the night, or with just one
 * such trial.
 */
export function rateInNight(bundle: string): KnownRate | null {
  for (const { night, failed } of nightsOf(bundle).filter((one) => one.failed.kind === 'trial')) {
    const alike = night.items.filter((item) => item.state === 'done' && isSameCheck(item, failed));
    if (alike.length > 1)
      return {
        same: alike.filter(({ fingerprint }) => fingerprint?.id === failed.fingerprint?.id).length,
        tries: alike.length,
      };
  }
  return null;
}

/** The ids of the failures that a bundle's night saw, replayed or expected, apart from the bundle's own. */
export function othersInNight(bundle: string): string[] {
  return nightsOf(bundle).flatMap(({ night, failed }) => {
    const earlier = [...(night.replays ?? []), ...(night.expected ?? [])].map(({ failure }) => failure);
    const seen = night.items.flatMap(({ fingerprint }) => fingerprint?.id ?? []);
    return [...earlier, ...seen].filter((id) => id !== failed.fingerprint?.id);
  });
}

/** The shard and the night whose results hold a bundle, each with the bundle's item. */
function nightsOf(bundle: string): { readonly night: NightlyRun; readonly failed: NightlyItem }[] {
  const file = path.resolve(bundle);
  const folders = listAncestors(path.dirname(file)).slice(0, DEPTH_MAX);
  return folders.flatMap((folder) => {
    const night = readNightlyRun(folder);
    if (night === null || typeof night === 'string') return [];
    const failed = night.items.find((item) => item.bundle === relativePath(folder, file));
    return failed === undefined ? [] : { night, failed };
  });
}
