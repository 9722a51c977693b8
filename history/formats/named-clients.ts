/**
 * Handles named processes. Jepsen numbers its clients and names its nemesis, but other tools name their clients too. A named process that
 * invokes an operation is a client, and gets a number above all existing ones. One that only emits `:info` without invoking, as the nemesis
 * does, is a bystander, and its events are skipped. Notes count them.
 */

import { push } from '../lists.ts';
import type { GrowingOperation } from './event.ts';
import { IgnoredLines, NEMESIS_EVENTS } from './ignored-lines.ts';

const NEMESIS = ':nemesis';
const TOLD_MAX = 5;

export class NamedClients {
  /** Each named client's operations. Clients are listed in order of appearance. */
  readonly #operations = new Map<string, GrowingOperation[]>();
  readonly #bystanders = new Map<string, { events: number; readonly line: number }>();
  readonly #nemesis = new IgnoredLines(NEMESIS_EVENTS);

  /** Whether the event is a client's. */
  acts(name: string, invokes: boolean, onlyReports: boolean, line: number): boolean {
    if (name === NEMESIS) {
      this.#nemesis.add(line);
      return false;
    }
    if (invokes || !onlyReports) return true;
    const bystander = this.#bystanders.get(name);
    if (bystander === undefined) this.#bystanders.set(name, { events: 1, line });
    else bystander.events++;
    return false;
  }

  invoked(name: string, operation: GrowingOperation): void {
    push(this.#operations, name, operation);
  }

  /** Gives the clients their numbers, from `first` on. Returns their names by number. */
  number(first: number): { [process: string]: string } {
    const names: { [process: string]: string } = {};
    [...this.#operations].forEach(([name, operations], at) => {
      names[first + at] = name;
      for (const operation of operations) operation.process = first + at;
    });
    return names;
  }

  notes(): string[] {
    const passed = [...this.#bystanders].map(
      ([name, { events, line }]) => `${shown(name)} (${events}, the first on line ${line})`,
    );
    return [
      ...this.#nemesis.notes(),
      ...(passed.length === 0 ? [] : [`events of processes with no invocations were ignored: ${listed(passed)}`]),
    ];
  }
}

function listed(items: readonly string[]): string {
  const told = items.slice(0, TOLD_MAX).join(', ');
  return items.length > TOLD_MAX ? `${told}, and ${items.length - TOLD_MAX} more` : told;
}

function shown(name: string): string {
  return name.startsWith(':') ? name : JSON.stringify(name);
}
