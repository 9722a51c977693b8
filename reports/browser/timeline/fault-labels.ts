import { wordsOf } from '../../trial/faults/words.ts';
import type { PageFault } from '../../trial/page-data/page-data.ts';

/**
 * The nodes of one kill come back at different times, so their bands overlap. These get one label that names them all.
 * `bands` are of one kind, in order of their start.
 */
export function labelsOf(bands: readonly PageFault[]): PageFault[] {
  const labels: PageFault[] = [];
  for (const band of bands) {
    const last = labels.at(-1);
    if (last?.index !== band.index || band.kind === 'partition' || band.startedAt >= (last.endedAt ?? Infinity)) {
      labels.push(band);
      continue;
    }
    const endedAt = last.endedAt === null || band.endedAt === null ? null : Math.max(last.endedAt, band.endedAt);
    const joined = { ...last, endedAt, targets: [...new Set([...last.targets, ...band.targets])] };
    labels[labels.length - 1] = { ...joined, words: wordsOf(joined) };
  }
  return labels;
}
