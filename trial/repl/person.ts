import type { CommandName } from './commands.ts';

/** Whoever types the commands: a person at a terminal, or a script. */
export interface Person {
  /** Called once the cluster serves. */
  lines(complete: (line: string) => [string[], string]): AsyncIterable<string>;
  /** Resolves after this time, or when the person stops waiting. */
  wait(ms: number): Promise<void>;
  /** What a command asked for. */
  answer(text: string): void;
  table(rows: readonly (readonly string[])[]): void;
  help(about: readonly CommandName[]): void;
  /** What was done, or has happened. */
  note(text: string): void;
  /** What was not understood, or did not work. */
  problem(text: string): void;
}
