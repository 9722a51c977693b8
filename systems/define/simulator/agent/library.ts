/**
 * What `import … from 'ordeal'` gives a system file inside the simulator. The whole library would take too long to
 * load, so the exports of index.ts that a system file does not need are stubs with the same names.
 */

export { defineNode } from '../../hosted/node.ts';
export { defineSystem, NotDone } from '../../system.ts';

export class HistoryError extends Error {}
export class InputError extends Error {}
export class OrdealError extends Error {}

const createThrowingStub = (name: string) => (): never => {
  throw new ReferenceError(`a system file cannot call ${name}() in the simulator`);
};

export const check = createThrowingStub('check');
export const checkFiles = createThrowingStub('checkFiles');
export const readHistory = createThrowingStub('readHistory');
export const record = createThrowingStub('record');
export const trial = createThrowingStub('trial');
