import { expect, it } from 'vitest';
import { explainInterruptedCall } from '../../../world/processes/supervisor/interrupted-call.ts';

it.each([
  { lines: ['fatal: connect: Interrupted system call'], isExcused: true },
  { lines: ['    link.sendto(data, peer)', 'InterruptedError: [Errno 4]'], isExcused: true },
  { lines: ['epoll_wait: Interrupted system call'], isExcused: false },
  { lines: ['fatal: connect: Connection refused'], isExcused: false },
])('a watched node that ends with $lines may have been interrupted: $isExcused', ({ lines, isExcused }) => {
  expect(explainInterruptedCall('n1', lines)?.code).toBe(isExcused ? 'call-interrupted' : undefined);
});
