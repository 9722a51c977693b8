/** Builds a sequential history from requests and results, as an EDN vector without times. */
export function ednHistory(...operations: readonly [f: string, asked: string, answered: string][]): string {
  const events = operations.flatMap(([f, argument, result], process) => [
    `{:type :invoke, :f :${f}, :value ${argument}, :process ${process}}`,
    `{:type :ok, :f :${f}, :value ${result}, :process ${process}}`,
  ]);
  return `[${events.join('\n')}]`;
}
