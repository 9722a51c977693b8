/**
 * The commands on a nightly run's pages name bundles in the default output folder. A page that was opened from disk
 * knows where they really are, so that its commands work wherever the results were unpacked.
 */

import { DEFAULT_OUT } from '../nightly/default-out.ts';

const BUNDLE_PATH = new RegExp(String.raw`(?<= )${DEFAULT_OUT}/((?:shards/\d+/)?bundles/[\w+.-]+\.ordeal)`, 'g');

/** `resultsUrl` leads from the page to the folder of the results. */
export function locateBundles(resultsUrl: string): void {
  const { protocol, host, pathname } = new URL(resultsUrl, location.href);
  // A Windows path begins with a drive, and its shells quote differently.
  if (protocol !== 'file:' || host !== '' || /^\/\w:/.test(pathname)) return;
  const folder = decodePath(pathname);
  const relocate = (text: string): string => text.replace(BUNDLE_PATH, (_, bundle) => quotePath(folder + bundle));
  for (const code of document.querySelectorAll('.command code, .sequence-key code'))
    for (const part of code.childNodes) if (part instanceof Text) part.data = relocate(part.data);
  for (const { dataset } of document.querySelectorAll<HTMLElement>('.command button'))
    dataset.copy = relocate(dataset.copy ?? '');
}

/** A folder's name may hold a bare "%", or bytes that are not UTF-8. */
function decodePath(pathname: string): string {
  try {
    return decodeURIComponent(pathname);
  } catch {
    return pathname;
  }
}

const quotePath = (path: string): string => (/^[\w./@+-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`);
