/**
 * Calls between two processes, as lines of JSON. An argument is data, or a callback that is called at most once. A call
 * returns nothing.
 */

type Callable = (...given: unknown[]) => void;
type Arguments<Call> = Call extends (...given: infer Given) => void ? Given : never;
/**
 * A function's name or a callback's number, its arguments, and the positions at which these are numbers of callbacks.
 */
type Message = [callee: string | number, given: unknown[], callbacks: number[]];

export class Channel<Own extends object, Other> {
  readonly #functions: Partial<Own> = {};
  readonly #callbacks = new Map<number, Callable>();
  readonly #send: (line: string, callee: string | number) => void;
  #lastCallback = 0;

  constructor(send: (line: string, callee: string | number) => void) {
    this.#send = send;
  }

  /** Lets the other side call these functions. */
  offer(functions: Partial<Own>): void {
    Object.assign(this.#functions, functions);
  }

  call<Name extends keyof Other & string>(name: Name, ...given: Arguments<Other[Name]>): void {
    this.#call(name, given);
  }

  take(line: string): void {
    const [callee, given, callbacks] = JSON.parse(line) as Message;
    for (const at of callbacks) {
      const callback = given[at] as number;
      given[at] = (...results: unknown[]) => this.#call(callback, results);
    }
    const called: unknown =
      typeof callee === 'number' ? this.#callbacks.get(callee) : Reflect.get(this.#functions, callee);
    if (typeof called !== 'function') throw new Error(`the simulator and its agent disagree about the call ${callee}`);
    if (typeof callee === 'number') this.#callbacks.delete(callee);
    called(...given);
  }

  #call(callee: string | number, given: readonly unknown[]): void {
    const callbacks: number[] = [];
    const data = given.map((value, at) => {
      if (typeof value !== 'function') return value;
      callbacks.push(at);
      this.#callbacks.set(++this.#lastCallback, value as Callable);
      return this.#lastCallback;
    });
    this.#send(JSON.stringify([callee, data, callbacks] satisfies Message), callee);
  }
}
