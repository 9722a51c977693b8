/** What `import … from 'ordeal'` gives a system file in the agent. The whole library would take too long to load. */

export { defineNode } from '../../hosted/node.ts';
export { defineSystem, NotDone } from '../../system.ts';

export class HistoryError extends Error {}
export class InputError extends Error {}
export class OrdealError extends Error {}

const unavailable = (name: string) => (): never => {
  throw new ReferenceError(`a system file cannot call ${name}() in the simulator`);
};

export const check = unavailable('check');
export const checkFiles = unavailable('checkFiles');
export const readHistory = unavailable('readHistory');
export const record = unavailable('record');
export const trial = unavailable('trial');
