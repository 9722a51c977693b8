import { expect, it } from 'vitest';
import { DiskFaultHistory } from '../../../world/lifecycle/disk-fault-history.ts';
import { findExcuse } from '../../../world/lifecycle/exit-rule.ts';

const counts = (refused: number) => ({ writes: 0, syncs: 0, slowed: 0, refused });

it('a disk error excuses an abort only until the node has served again', () => {
  const history = new DiskFaultHistory();
  history.noteStart(counts(0));
  const listExcuses = history.bindExcuses();
  const listAllowedExits = () => (['orderly', 'abort'] as const).filter((kind) => findExcuse(kind, listExcuses()));
  const injectErrors = (before: number, after: number): void => {
    history.noteFaultChange({ kind: 'write-error' })(counts(before));
    history.noteFaultChange({ kind: 'none' })(counts(after));
  };
  expect(listAllowedExits()).toEqual([]);
  injectErrors(0, 2);
  expect(listAllowedExits()).toEqual(['orderly', 'abort']);
  history.noteRecovery();
  expect(listAllowedExits()).toEqual(['orderly']);
  injectErrors(2, 2);
  expect(listAllowedExits()).toEqual(['orderly']);
  injectErrors(2, 3);
  expect(listAllowedExits()).toEqual(['orderly', 'abort']);
});
