/**
 * Downloads the history and the spec from the page's embedded data, without a server. reports/trial/downloads.ts has
 * the markup.
 */

import { writeNdjson } from '../../history/formats/writers/ndjson.ts';
import type { PageData } from '../trial/page-data/page-data.ts';
import { count } from '../wording.ts';
import { element, place } from './element.ts';

export function wireDownloads({ trial, operations, download, sampledKeys }: PageData): void {
  const name = trial.id.replace(/[^\w.-]+/g, '-').slice(0, 80) || 'trial';
  const button = (kind: string): HTMLButtonElement | null =>
    document.querySelector<HTMLButtonElement>(`button[data-download="${kind}"]`);
  button('spec')?.addEventListener('click', () => {
    save(`${name}.spec.json`, 'application/json', [`${JSON.stringify(trial.spec, null, 2)}\n`]);
  });
  const history = button('history');
  if (history === null || download === null) return;
  const [what, part] =
    sampledKeys === null
      ? ['the history', '']
      : [
          `${count(sampledKeys.shown)} of ${count(sampledKeys.total)} keys`,
          `-${sampledKeys.shown}-of-${sampledKeys.total}-keys`,
        ];
  history.textContent = `Download ${what} (NDJSON)`;
  history.hidden = false;
  place('whole-history').hidden = sampledKeys === null;
  history.addEventListener('click', () => {
    save(`${name}${part}.ndjson`, 'application/x-ndjson', [...writeNdjson(operations, download.judging)]);
  });
}

function save(name: string, type: string, parts: string[]): void {
  const url = URL.createObjectURL(new Blob(parts, { type }));
  const link = element('a', { href: url, download: name });
  document.body.append(link);
  link.click();
  link.remove();
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}
