/**
 * Reads the output directory of a nightly run, usually downloaded from CI, for `ordeal repro`. It finds the bundles
 * (whole trials, one file each) of the run's violations.
 */

import { existsSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { findBundledExample } from '../../reports/nightly/failure-history.ts';
import { groupFailures } from '../../reports/nightly/trends.ts';
import { quoteForUserShell } from '../../runtime/shell-quoting.ts';
import { InputError } from '../../trial/input-error.ts';
import { readNightlyRun } from '../night-result.ts';

/**
 * The bundle of each different violation of a nightly run, by its id: the new ones first, and among them those that
 * replay exactly. Null if `folder` holds no nightly run. Throws InputError.
 */
export function findViolationBundles(folder: string): Map<string, string> | null {
  const runOrError = existsSync(folder) && statSync(folder).isDirectory() ? readNightlyRun(folder) : null;
  if (runOrError === null) return null;
  if (typeof runOrError === 'string') throw new InputError(runOrError);
  const isKnown = (id: string): boolean => runOrError.replays?.some(({ failure }) => failure === id) ?? false;
  const bundles = groupFailures(runOrError, [])
    .toSorted((a, b) => Number(isKnown(a.fingerprint.id)) - Number(isKnown(b.fingerprint.id)))
    .flatMap(({ fingerprint: { id, outcome }, items }) => {
      const bundle = outcome === 'violation' && findBundledExample(items)?.bundle;
      return bundle ? [[id, path.join(folder, bundle)] as const] : [];
    });
  if (bundles.length === 0) throw new InputError(`the nightly run in ${folder} has no violation`);
  return new Map(bundles);
}

export const listViolationBundles = (folder: string): string[] | null =>
  findViolationBundles(folder)?.values().toArray() ?? null;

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
