import type { CommandName } from './commands.ts';

/** The input and output of the `ordeal cluster` REPL, whether it is interactive or reads a script. */
export interface ReplTerminal {
  /** The input lines. Called once the cluster serves. `complete` is a completer as in node:readline. */
  lines(complete: (line: string) => [string[], string]): AsyncIterable<string>;
  /** Resolves after this time, or when the user interrupts the wait. */
  wait(ms: number): Promise<void>;
  /** Prints a command's result, such as a value that was read. */
  answer(text: string): void;
  table(rows: readonly (readonly string[])[]): void;
  help(about: readonly CommandName[]): void;
  /** Prints a confirmation or an event. */
  note(text: string): void;
  /** Prints an error. */
  problem(text: string): void;
}
