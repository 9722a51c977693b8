import { once } from 'node:events';
import http from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, expect, it } from 'vitest';
import { UserConnection } from '../../../../systems/define/client/user-client.ts';
import type { ClientAnswer } from '../../../../systems/running-system.ts';
import { createTrialClock } from '../../../../world/processes/trial-clock.ts';

/** Answers a request for /STATUS?LOCATION with that redirect, and everything else with 200. */
async function listen(): Promise<string> {
  const server = http.createServer((request, response) => {
    const [status = '', location] = (request.url ?? '').slice(1).split('?');
    response.writeHead(location ? Number(status) : 200, { ...(location && { location }), connection: 'close' }).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  afterAll(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const [follower, leader] = [await listen(), await listen()];

async function write(method: () => unknown): Promise<string> {
  const mistakes: string[] = [];
  const connect = async () => ({ write: method });
  const connection = new UserConnection(createTrialClock(process.hrtime()), 'n1', connect, ({ code }) =>
    mistakes.push(code),
  );
  const { outcome } = await new Promise<ClientAnswer>((resolve) =>
    connection.invoke({ f: 'write', key: 'k', value: 5 }, 1e12, resolve),
  );
  return [outcome, ...mistakes].join(' ');
}

const MISTAKE = 'info redirected-to-get';

it.each([
  ['POST', 301, 'another node', MISTAKE],
  ['POST', 302, 'another node', MISTAKE],
  ['POST', 302, 'itself', MISTAKE],
  ['POST', 303, 'another node', MISTAKE],
  ['PUT', 303, 'another node', MISTAKE],
  ['POST', 303, 'itself', 'ok'],
  ['PUT', 302, 'another node', 'ok'],
  ['POST', 307, 'another node', 'ok'],
])('a %s that a node answers with %i to %s is "%s"', async (method, status, target, expected) => {
  const url = `${follower}/${status}?${target === 'itself' ? '' : leader}/k`;
  expect(await write(() => fetch(url, { method, body: '5' }))).toBe(expected);
});

const REDIRECTING = `${follower}/302?${leader}/k`;

it('notices it in a later request, whose response the method does not return', async () => {
  const method = async () => {
    await fetch(leader);
    await fetch(REDIRECTING, { method: 'POST' });
  };
  expect(await write(method)).toBe(MISTAKE);
});

it('notices it in a library that uses node:http', async () => {
  const method = () =>
    new Promise((resolve) => {
      const follow = ({ headers }: http.IncomingMessage) => http.get(headers.location ?? '', () => resolve(null));
      http.request(REDIRECTING, { method: 'POST' }, follow).end();
    });
  expect(await write(method)).toBe(MISTAKE);
});

it('accepts a client that sends the write again by itself', async () => {
  const method = async () => {
    await fetch(REDIRECTING, { method: 'POST' });
    return fetch(leader, { method: 'POST' });
  };
  expect(await write(method)).toBe('ok');
});

it('blames only the call that was redirected', async () => {
  const writes = [REDIRECTING, leader].map((url) => write(() => fetch(url, { method: 'POST' })));
  expect(await Promise.all(writes)).toEqual([MISTAKE, 'ok']);
});
