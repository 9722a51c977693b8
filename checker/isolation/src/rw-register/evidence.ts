/** Which steps prove an edge between transactions over registers. */

import type { Evidence } from '../evidence.ts';
import { PROCESS, REALTIME, RW, WR } from '../graph/edges.ts';
import type { TransactionHistory } from '../history.ts';
import type { Writes } from '../writes.ts';
import { INITIAL, type RegisterRead, type RegisterVersions } from './versions.ts';

export const registerEvidence = (
  history: TransactionHistory,
  { owner }: Writes,
  { versions, versionOf, reads, strayReads }: RegisterVersions,
): Evidence => {
  const stepOf = (step: number): number => step - history.stepsFrom[owner[step]!]!;
  return ({ from, to, kind }, wroteBefore) => {
    if (kind === PROCESS) return { kind: 'process', from, to };
    if (kind === REALTIME) return { kind: 'realtime', from, to };
    const keyOf = (step: number) => history.keys[history.stepKey[step]!]!;
    if (kind === WR) {
      const isFromWriter = ({ transaction, version }: RegisterRead): boolean =>
        transaction === to && version !== INITIAL && owner[version] === from;
      const read = (reads.find(isFromWriter) ?? strayReads.find(isFromWriter))!;
      const { version, step } = read;
      return { kind: 'wr', from, to, key: keyOf(step), fromStep: stepOf(version), toStep: stepOf(step) };
    }
    const written = [...new Set(versionOf.subarray(history.stepsFrom[to]!, history.stepsTo[to]!))]
      .filter((version) => version >= 0)
      .sort((a, b) => history.stepKey[a]! - history.stepKey[b]!);
    if (kind === RW) {
      const own = reads.filter(({ transaction }) => transaction === from);
      const missed = own.flatMap(({ key, version, step }) => {
        const write = written.find((other) => history.stepKey[other] === key && other !== version);
        return write === undefined ? [] : [{ version, step, write }];
      });
      // On another key, the reader may rightly have found a value that replaced this writer's.
      const one = missed.find(({ version }) => version === INITIAL || wroteBefore(owner[version]!, to)) ?? missed[0];
      if (one !== undefined)
        return { kind: 'rw', from, to, key: keyOf(one.step), fromStep: stepOf(one.step), toStep: stepOf(one.write) };
    }
    for (const version of written) {
      const before = versions[history.stepKey[version]!]!.find((other) => owner[other] === from);
      if (before === undefined) continue;
      // A read of the later version shows that the earlier one had been overwritten.
      const reader = reads.find((read) => read.version === version);
      return {
        kind: 'ww',
        from,
        to,
        key: keyOf(version),
        fromStep: stepOf(before),
        toStep: stepOf(version),
        ...(reader === undefined ? {} : { proof: { transaction: reader.transaction, step: stepOf(reader.step) } }),
      };
    }
    throw new Error(`no steps of transactions ${from} and ${to} show why one comes first`);
  };
};
