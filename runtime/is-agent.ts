/** Defined by bundle.mjs. */
declare const ORDEAL_AGENT: true | undefined;

/** True in the program that runs a system file inside the simulator (systems/define/simulator/). */
export const IS_AGENT = typeof ORDEAL_AGENT !== 'undefined';
