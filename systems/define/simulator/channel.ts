/**
 * Remote procedure calls between the simulator and the agent (the process that runs a system file), as lines of JSON. A
 * call returns nothing. Each argument is data, or a callback, which is sent as a number and may be called at most once.
 */

type Callable = (...args: unknown[]) => void;
type Arguments<Call> = Call extends (...args: infer Args) => void ? Args : never;
/**
 * A function's name or a callback's number, its arguments, and the positions at which these are numbers of callbacks.
 */
type Message = [callee: string | number, args: unknown[], callbackPositions: number[]];

export class Channel<LocalCalls extends object, RemoteCalls> {
  readonly #functions: Partial<LocalCalls> = {};
  readonly #callbacks = new Map<number, Callable>();
  readonly #send: (line: string, callee: string | number) => void;
  #lastCallbackId = 0;

  constructor(send: (line: string, callee: string | number) => void) {
    this.#send = send;
  }

  /** Lets the other side call these functions. */
  register(functions: Partial<LocalCalls>): void {
    Object.assign(this.#functions, functions);
  }

  call<Name extends keyof RemoteCalls & string>(name: Name, ...args: Arguments<RemoteCalls[Name]>): void {
    this.#call(name, args);
  }

  receive(line: string): void {
    const [callee, args, callbackPositions] = JSON.parse(line) as Message;
    for (const position of callbackPositions) {
      const callbackId = args[position] as number;
      args[position] = (...results: unknown[]) => this.#call(callbackId, results);
    }
    const handler: unknown =
      typeof callee === 'number' ? this.#callbacks.get(callee) : Reflect.get(this.#functions, callee);
    if (typeof handler !== 'function') throw new Error(`the simulator and its agent disagree about the call ${callee}`);
    if (typeof callee === 'number') this.#callbacks.delete(callee);
    handler(...args);
  }

  #call(callee: string | number, args: readonly unknown[]): void {
    const callbackPositions: number[] = [];
    const data = args.map((value, position) => {
      if (typeof value !== 'function') return value;
      callbackPositions.push(position);
      this.#callbacks.set(++this.#lastCallbackId, value as Callable);
      return this.#lastCallbackId;
    });
    this.#send(JSON.stringify([callee, data, callbackPositions] satisfies Message), callee);
  }
}
