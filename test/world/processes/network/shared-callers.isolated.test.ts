import { expect, it, vi } from 'vitest';
import type { ProxiedConnection } from '../../../../world/processes/network/bytes/proxied-connection.ts';
import { SharedCallers } from '../../../../world/processes/network/bytes/shared-callers.ts';

it('a caller that hung up before it was identified is delayed as on the slowest link', async () => {
  vi.useFakeTimers();
  const callers = new SharedCallers(
    () => null,
    () => 'slow',
    () => 300,
  );
  const assignLinks = vi.fn();
  callers.add({ assignLinks } as unknown as ProxiedConnection, { localPort: 1, remotePort: 2 }, 'n1');
  while (callers.needsScan) await callers.identify(async () => []);
  vi.advanceTimersByTime(299);
  expect(assignLinks).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(assignLinks).toHaveBeenCalledExactlyOnceWith(null);
});
