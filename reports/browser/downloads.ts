/**
 * Downloads the history and the spec from the page's embedded data, without a server. reports/trial/downloads.ts has
 * the markup.
 */

import { writeNdjson } from '../../history/formats/writers/ndjson.ts';
import { formatCount } from '../../runtime/text.ts';
import type { PageData } from '../trial/page-data/page-data.ts';
import { createElement, requireElement } from './element.ts';

/**
 * `download` is null if the embedded operations alone might get another verdict. Its `judging` holds the checker's
 * settings, which are written into the file.
 */
export function wireDownloads({ trial, operations, download, sampledKeys }: PageData): void {
  const name = trial.id.replace(/[^\w.-]+/g, '-').slice(0, 80) || 'trial';
  const findButton = (kind: string): HTMLButtonElement | null =>
    document.querySelector<HTMLButtonElement>(`button[data-download="${kind}"]`);
  findButton('spec')?.addEventListener('click', () => {
    saveFile(`${name}.spec.json`, 'application/json', [`${JSON.stringify(trial.spec, null, 2)}\n`]);
  });
  const historyButton = findButton('history');
  if (historyButton === null || download === null) return;
  const contents =
    sampledKeys === null
      ? 'the history'
      : `${formatCount(sampledKeys.shown)} of ${formatCount(sampledKeys.total)} keys`;
  const fileSuffix = sampledKeys === null ? '' : `-${sampledKeys.shown}-of-${sampledKeys.total}-keys`;
  historyButton.textContent = `Download ${contents} (NDJSON)`;
  historyButton.hidden = false;
  requireElement('whole-history').hidden = sampledKeys === null;
  historyButton.addEventListener('click', () => {
    saveFile(`${name}${fileSuffix}.ndjson`, 'application/x-ndjson', [...writeNdjson(operations, download.judging)]);
  });
}

function saveFile(name: string, type: string, parts: string[]): void {
  const url = URL.createObjectURL(new Blob(parts, { type }));
  const link = createElement('a', { href: url, download: name });
  document.body.append(link);
  link.click();
  link.remove();
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}
