/** Counts what became no operation, and why, so that nothing is dropped in silence. */

export const OTHER_LINES = 'lines that are not events';
export const NEMESIS_EVENTS = 'events of the nemesis';
export const UNOWNED = 'invocations without a process';

export interface Counted {
  readonly what: string;
  readonly count: number;
  readonly firstLine: number;
}

export class Ignored {
  readonly #ignored = new Map<string, Counted>();
  readonly #noted = new Map<string, Counted>();

  /** @param what a plural: "events of the nemesis" */
  add(what: string, line: number): void {
    count(this.#ignored, what, line);
  }

  /** Counts a record that was read, but under an assumption. */
  note(assumption: string, line: number): void {
    count(this.#noted, assumption, line);
  }

  get all(): readonly Counted[] {
    return [...this.#ignored.values()];
  }

  notes(): string[] {
    return [...this.#noted.values(), ...this.all.map((one) => ({ ...one, what: `${one.what} were ignored` }))].map(
      ({ what, count, firstLine }) => `${what}: ${count}, the first on line ${firstLine}`,
    );
  }
}

function count(counts: Map<string, Counted>, what: string, line: number): void {
  const { count = 0, firstLine = line } = counts.get(what) ?? {};
  counts.set(what, { what, count: count + 1, firstLine });
}
