/** Words the progress of reruns. */

import type { FailureRate } from './certainty.ts';

/** `stage` names the series of runs that `text` belongs to. */
export type ProgressListener = (text: string, stage: string) => void;

/** Announces the first try of a stage. Returns the `onTry` that announces the others. */
export function reportTries(stage: string, needed: number, onProgress: ProgressListener | undefined) {
  const report = ({ same, tries }: FailureRate): void => {
    const result = same === 0 ? '' : `, ${same} the same as before`;
    onProgress?.(`${stage}: replay ${Math.min(tries + 1, needed)} of ${needed}${result}`, stage);
  };
  report({ same: 0, tries: 0 });
  return report;
}
