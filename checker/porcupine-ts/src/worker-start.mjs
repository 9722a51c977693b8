// A thread starts from a file of this name, both here and in a compiled program.
export { judgePart } from './worker.ts';
