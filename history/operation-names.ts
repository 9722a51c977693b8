/** Classifies operations by name, regardless of data type. Shared by the file readers, models and pages. */

type Doing =
  /** Returns the current value without changing it. */
  | 'reads'
  /** Tests whether an element is present. */
  | 'asks'
  /** Stores a value unconditionally. */
  | 'puts'
  /** Changes a number. */
  | 'counts'
  /** Removes an element and returns it. */
  | 'takes'
  /** Changes the state if possible, and returns either a success flag or the resulting value. */
  | 'tries';

const DOING: ReadonlyMap<string, Doing> = new Map<string, Doing>([
  ['read', 'reads'],
  ['get', 'reads'],
  ['peek', 'reads'],
  ['top', 'reads'],
  ['contains', 'asks'],
  ['write', 'puts'],
  ['put', 'puts'],
  ['append', 'puts'],
  ['add', 'puts'],
  ['enqueue', 'puts'],
  ['push', 'puts'],
  ['insert', 'puts'],
  ['inc', 'counts'],
  ['dec', 'counts'],
  ['dequeue', 'takes'],
  ['pop', 'takes'],
  ['delete-min', 'takes'],
  ['cas', 'tries'],
  ['acquire', 'tries'],
  ['release', 'tries'],
  ['add-and-get', 'tries'],
  ['generate', 'tries'],
]);

const does = (f: string, ...some: readonly Doing[]): boolean => {
  const doing = DOING.get(f);
  return doing !== undefined && some.includes(doing);
};

/** Changes nothing. */
export const observes = (f: string): boolean => does(f, 'reads', 'asks');

/** On success, must report the value it found (possibly null). */
export const findsSomething = (f: string): boolean => does(f, 'reads', 'takes');

/** Its result depends on the state, so it can be wrong. */
export const tellsOfState = (f: string): boolean => does(f, 'reads', 'asks', 'takes', 'tries');

/** Stores a value that other operations may observe. */
export const putsValue = (f: string): boolean => does(f, 'puts');

/** Changes the state on success, without removing an element. */
export const changesState = (f: string): boolean => does(f, 'puts', 'counts', 'tries');
