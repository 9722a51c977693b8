/** Combines many histories into one, each in its own partitions, so that the workers start only once. */

import type { Model } from '../src/model.ts';
import type { CheckOperation } from '../src/operation.ts';
import { LONGER_CASES } from './longer-subjects.ts';

/** The spacing between the ID ranges of histories; larger than any history. */
export const idsFrom = (history: number): number => history * 100_000;

/** @param name the longer case whose model to use */
export const manyHistories = (name: string): Model<unknown, unknown, unknown> => {
  const { model } = LONGER_CASES[name]!.subject;
  return {
    ...model,
    partition(operations) {
      const histories = new Map<number, CheckOperation<unknown, unknown>[]>();
      for (const operation of operations) {
        const history = Math.floor(operation.id / idsFrom(1));
        const own = histories.get(history);
        if (own === undefined) histories.set(history, [operation]);
        else own.push(operation);
      }
      return Array.from(histories, ([history, own]) =>
        (model.partition?.(own) ?? [{ key: '', operations: own }]).map((part) => ({
          ...part,
          key: `${history} ${part.key}`,
        })),
      ).flat();
    },
  };
};
