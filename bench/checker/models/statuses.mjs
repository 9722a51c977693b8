// A user's model whose state grows: an object with a field for each job. Every call answers the job's earlier status.
import { isDeepStrictEqual } from 'node:util';

export const init = () => ({});
export const equal = (a, b) => isDeepStrictEqual(a, b);

export function step(statuses, { f, value: { job, status } }, result) {
  const before = statuses[job] ?? 0;
  if (result !== undefined && result !== before) return undefined;
  return f === 'advance' && status === before + 1 ? { ...statuses, [job]: status } : statuses;
}
