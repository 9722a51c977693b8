import { rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { openResultsDatabase } from '../../../history/store/results-database.ts';
import { acceptSpec } from '../../../service/accept-spec.ts';
import { isAllowedHost, isLoopback } from '../../../service/security/loopback.ts';
import { Token } from '../../../service/security/token.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { createScratchFolder, QUICK_SPEC, type RunningService, runService, stopAndRemove } from '../running.ts';
import { addTrial } from '../stored-trials.ts';

const TOKEN = 'a-token-of-more-than-sixteen';
const BADGE = '/api/v1/badge.svg';

/** Like fetch, but with any Host header. */
function raw(
  url: string,
  method: string,
  headers: Record<string, string>,
  body = '',
): Promise<{ status: number; text: string }> {
  return new Promise((resolve, reject) => {
    const asked = request(
      url,
      { method, headers: { ...headers, 'content-length': Buffer.byteLength(body) } },
      (answer) => {
        let text = '';
        answer.on('data', (chunk) => {
          text += chunk;
        });
        answer.on('end', () => resolve({ status: answer.statusCode ?? 0, text }));
      },
    );
    asked.on('error', reject);
    asked.end(body);
  });
}

describe('the listen address', () => {
  it('must be loopback unless a strong token is set', async () => {
    const store = createScratchFolder();
    for (const host of ['0.0.0.0', '::']) await expect(runService(store, {}, { host })).rejects.toThrow(/ORDEAL_TOKEN/);
    await expect(runService(store, {}, { host: '0.0.0.0', token: 'short' })).rejects.toThrow(/16 to 500/);
    await expect(runService(store, {}, { token: 'with a space in it, long' })).rejects.toThrow(/visible/);
    rmSync(store, { recursive: true });
  });

  it('is classified as loopback from its text alone', () => {
    expect(['127.0.0.1', '127.8.8.8', '::1', 'localhost'].every(isLoopback)).toBe(true);
    expect(
      ['0.0.0.0', '::', '10.0.0.1', '192.168.1.5', 'example.org', '1127.0.0.1', '127.0.0.1.example.org', ''].some(
        isLoopback,
      ),
    ).toBe(false);
  });

  it('is refused for a port that is taken', async () => {
    const first = await runService(createScratchFolder());
    const store = createScratchFolder();
    await expect(runService(store, {}, { port: Number(new URL(first.url).port) })).rejects.toThrow(/EADDRINUSE/);
    rmSync(store, { recursive: true });
    await stopAndRemove(first);
  });
});

describe('a public name', () => {
  const hostNames = ['ordeal.example.org'];

  it('is refused with an empty token', async () => {
    await expect(runService(scratchDirectory(), {}, { hostNames, token: '' })).rejects.toThrow('ORDEAL_TOKEN is empty');
  });

  it.each([
    { hostNames, token: null, warns: true },
    { hostNames, token: TOKEN, warns: false },
    { hostNames: [], token: '', warns: false },
  ])('without a token puts a warning on every page: %o', async ({ warns, ...options }) => {
    const service = await runService(createScratchFolder(), {}, options);
    onTestFinished(() => stopAndRemove(service));
    const store = openResultsDatabase(service.directory, 'write');
    const trial = addTrial(store, 'pass');
    store.close();
    writeFileSync(`${service.directory}/reports/${trial}.html`, '<main></main>');
    for (const path of ['/', '/login', '/nothing', `/trials/${trial}`, `/trials/${trial}/report`]) {
      const page = await (await service.ask(path)).text();
      expect({ path, warns: page.includes('anyone who reaches ordeal.example.org') }).toEqual({ path, warns });
    }
  });
});

it('refused requests are limited, and leave the limits of those with the token alone', async () => {
  const limits = { requestsPerMinute: 4, changesPerMinute: 2 };
  const service = await runService(createScratchFolder(), limits, { token: TOKEN });
  onTestFinished(() => stopAndRemove(service));
  const headers = { authorization: `Bearer ${TOKEN}`, cookie: 'balancer=1' };
  const change = (headers = {}) => service.ask('/api/v1/queue/9/again', { method: 'POST', headers });
  const logIn = (token: string) =>
    service.ask('/login', { method: 'POST', body: new URLSearchParams({ token }), redirect: 'manual' });
  const foreign = { ...headers, origin: 'http://other.example' };
  for (const refused of [change, () => change(foreign), () => logIn('wrong'), () => service.ask('/')]) {
    for (let count = 0; count < 4; count++) await refused();
    expect((await refused()).status).toBe(429);
  }
  expect((await change(headers)).status).toBe(404);
  expect((await service.ask('/login')).status).toBe(200);
  expect((await logIn(TOKEN)).status).toBe(303);
});

describe('a Host header', () => {
  it('is accepted if it is an IP address, the local host, or an allowed name', () => {
    for (const host of [
      '127.0.0.1:7070',
      '[::1]:7070',
      'localhost',
      'LOCALHOST:80',
      '10.0.0.7',
      'ci.example.org:443',
    ]) {
      expect(host).toEqual(host);
      expect(isAllowedHost(host, ['ci.example.org'])).toBe(true);
    }
    for (const host of [
      'evil.example',
      'localhost.evil.example',
      '127.0.0.1.nip.io',
      'a@localhost',
      '',
      'localhost:80:80',
    ]) {
      expect(host).toEqual(host);
      expect(isAllowedHost(host, [])).toBe(false);
    }
    expect(isAllowedHost(undefined, [])).toBe(false);
  });
});

describe('a token', () => {
  it('is accepted only directly or as its derived cookie', async () => {
    const token = new Token(TOKEN);
    const cookie = token.sessionCookie.split(';')[0] ?? '';
    expect(token.isInHeaders({ authorization: `Bearer ${TOKEN}` })).toBe(true);
    expect(token.isInHeaders({ cookie: `other=1; ${cookie}` })).toBe(true);
    expect(new Token(`${TOKEN}2`).isInHeaders({ cookie })).toBe(false);
    expect(token.sessionCookie).not.toContain(TOKEN);
    await fc.assert(
      fc.property(fc.string(), (text) => {
        fc.pre(text !== TOKEN && !text.includes(cookie));
        expect(token.isInHeaders({ authorization: `Bearer ${text}`, cookie: `ordeal-session=${text}` })).toBe(false);
      }),
    );
  });
});

describe('a spec from a request', () => {
  it('may not name a path, a program or another system, and has a bounded duration', () => {
    const refused = (spec: object): void => {
      expect(() => acceptSpec({ ...QUICK_SPEC, ...spec })).toThrow();
    };
    expect(acceptSpec(QUICK_SPEC).nodes).toBe(3);
    refused({ store: '/etc' });
    refused({ system: '/bin/sh' });
    refused({ workload: '../../x' });
    refused({ timeMs: 86_400_000 });
    refused({ check: { timeMs: 86_400_000 } });
    refused({ check: { memoryMb: 60_000 } });
    refused({ schedule: [{ kind: 'kill', at: 0, lasts: 1, asked: { summary: '/etc/passwd' } }] });
    refused({ nodes: 1e9 });
    expect(() => acceptSpec(null)).toThrow();
    expect(() => acceptSpec('spec')).toThrow();
  });
});

describe('the gate', () => {
  let service: RunningService;
  beforeAll(async () => {
    service = await runService(
      createScratchFolder(),
      { requestsPerMinute: 80, changesPerMinute: 12 },
      { token: TOKEN },
    );
  });
  afterAll(() => stopAndRemove(service));
  const bearer = { authorization: `Bearer ${TOKEN}` };

  it('requires the token everywhere except health, readiness and login', async () => {
    for (const path of ['/', '/trials', '/api/v1/trials', '/api/v1/openapi.json', '/metrics', '/api/v1/events', BADGE])
      expect({ path, status: (await service.ask(path)).status }).toEqual({ path, status: 401 });
    for (const path of ['/health', '/ready', '/login'])
      expect({ path, status: (await service.ask(path)).status }).toEqual({ path, status: 200 });
    expect((await service.ask('/trials', { headers: bearer })).status).toBe(200);
    const wrong = await service.ask('/login', { method: 'POST', body: new URLSearchParams({ token: 'x' }) });
    expect(wrong.status).toBe(401);
    const right = await service.ask('/login', {
      method: 'POST',
      body: new URLSearchParams({ token: TOKEN }),
      redirect: 'manual',
    });
    const cookie = right.headers.get('set-cookie') ?? '';
    expect(cookie).toMatch(/HttpOnly; SameSite=Lax/);
    expect((await service.ask('/', { headers: { cookie: cookie.split(';')[0] ?? '' } })).status).toBe(200);
  });

  it('redirects after login to the requested page, never to another site', async () => {
    const asked = await service.ask('/trials?outcome=pass', { headers: { accept: 'text/html' } });
    expect(await asked.text()).toContain('name="to" value="/trials?outcome=pass"');
    const form = await (await service.ask('/login?to=%2Ftrials%3Foutcome%3Dpass')).text();
    expect(form).toContain('name="to" value="/trials?outcome=pass"');
    for (const [to, leads] of [
      ['/trials?outcome=pass', '/trials?outcome=pass'],
      ['/?utm_source=a:b', '/?utm_source=a:b'],
      ['//example.org', '/'],
      ['/\\example.org', '/'],
      ['https://example.org', '/'],
    ] as const) {
      const body = new URLSearchParams({ token: TOKEN, to });
      const { headers } = await service.ask('/login', { method: 'POST', body, redirect: 'manual' });
      expect(to).toEqual(to);
      expect(headers.get('location')).toEqual(leads);
    }
  });

  it('makes only the badge public when configured to', async () => {
    const open = await runService(createScratchFolder(), {}, { token: TOKEN, publicBadge: true });
    const badge = await open.ask(BADGE);
    expect(badge.status).toBe(200);
    expect(badge.headers.get('content-type')).toBe('image/svg+xml; charset=utf-8');
    for (const path of ['/', '/api/v1/standing', '/api/v1/trials', `${BADGE}/`, '/metrics'])
      expect({ path, status: (await open.ask(path)).status }).toEqual({ path, status: 401 });
    expect((await open.ask(BADGE, { method: 'POST' })).status).toBe(405);
    await stopAndRemove(open);
  });

  it('rejects unknown host names and cross-site requests', async () => {
    const url = `${service.url}/trials`;
    expect((await raw(url, 'GET', { ...bearer, host: 'rebound.example' })).status).toBe(421);
    const post = `${service.url}/api/v1/trials`;
    const body = '{"spec":{}}';
    const type = { 'content-type': 'application/json' };
    for (const origin of ['http://evil.example', 'null', `${service.url}.evil.example`, 'http://127.0.0.1:1'])
      expect((await raw(post, 'POST', { ...bearer, ...type, origin }, body)).status).toBe(403);
    expect((await raw(post, 'POST', { ...bearer, ...type, 'sec-fetch-site': 'cross-site' }, body)).status).toBe(403);
    // Browsers always send the origin of a mutating request, so one with a cookie but no origin is not from our pages.
    const cookie = new Token(TOKEN).sessionCookie.split(';')[0] ?? '';
    expect((await raw(post, 'POST', { ...type, cookie }, body)).status).toBe(403);
    for (const said of [{ origin: 'http://evil.example' }, { 'sec-fetch-site': 'same-site' }])
      expect((await raw(post, 'POST', { ...type, ...said, cookie }, body)).status).toBe(403);
    expect((await raw(post, 'POST', { ...type, cookie, 'sec-fetch-site': 'same-origin' }, '{}')).status).toBe(400);
    // A link from elsewhere opens a page, and changes nothing.
    expect((await raw(url, 'GET', { cookie, 'sec-fetch-site': 'cross-site' })).status).toBe(200);
    // A same-origin request passes the gate, and fails only on its body.
    expect((await raw(post, 'POST', { ...bearer, ...type, origin: service.url }, '{}')).status).toBe(400);
  });

  it('tolerates headers from an unconfigured proxy', async () => {
    const complaints = vi.spyOn(console, 'error').mockImplementation(() => {});
    const headers = { 'x-forwarded-for': '203.0.113.7', forwarded: 'for=203.0.113.7' };
    expect((await service.ask('/login', { headers })).status).toBe(200);
    expect(complaints.mock.calls).toEqual([]);
    complaints.mockRestore();
  });

  it('sends a strict CSP with every page, and does not reveal the server software', async () => {
    const { headers } = await service.ask('/login');
    const policy = headers.get('content-security-policy') ?? '';
    expect(policy).toContain("default-src 'none'");
    expect(policy).not.toContain('unsafe');
    expect(headers.get('x-content-type-options')).toBe('nosniff');
    expect(headers.get('x-powered-by')).toBeNull();
    expect(headers.get('access-control-allow-origin')).toBeNull();
  });

  it('limits requests per minute', async () => {
    const statuses = [];
    for (let n = 0; n < 14; n++)
      statuses.push((await service.ask('/trials/none/judge', { method: 'POST', headers: bearer })).status);
    expect(statuses).toContain(429);
    // The window may reset midway, so send enough to exceed the limit in one of two windows.
    let last = await service.ask('/login');
    for (let n = 0; n < 160 && last.status !== 429; n++) last = await service.ask('/login');
    expect(last.status).toBe(429);
    expect(Number(last.headers.get('retry-after'))).toBeGreaterThan(0);
    for (const probe of ['/health', '/ready'])
      expect({ probe, status: (await service.ask(probe)).status }).toEqual({ probe, status: 200 });
  });
});

describe('size limits', () => {
  it('refuse a body, an upload and a queue that are too large, and keep nothing of them', async () => {
    const service = await runService(createScratchFolder(), {
      uploadBytesMax: 1000,
      waitingTrialsMax: 0,
      waitingChecksMax: 1,
    });
    const upload = (bytes: number, chunked: boolean): Promise<Response> => {
      const body = Buffer.alloc(bytes, 'a');
      const stream = new ReadableStream({
        start(controller) {
          controller.enqueue(body);
          controller.close();
        },
      });
      const headers = { 'content-type': 'application/octet-stream' };
      const init = { method: 'POST', headers, body: chunked ? stream : body, duplex: 'half' };
      return service.ask('/api/v1/checks', init as RequestInit);
    };
    expect((await upload(1001, false)).status).toBe(413);
    expect((await upload(1001, true)).status).toBe(413);
    const big = JSON.stringify({ spec: { schedule: 'x'.repeat(2_000_000) } });
    const json = { 'content-type': 'application/json' };
    expect((await service.ask('/api/v1/trials', { method: 'POST', headers: json, body: big })).status).toBe(413);
    const full = await service.api('POST', '/trials', { spec: QUICK_SPEC });
    expect(full).toMatchObject({ status: 503, json: { code: 'queue-full' } });
    expect((await service.api<{ waiting: unknown[] }>('GET', '/queue')).json.waiting).toEqual([]);
    await stopAndRemove(service);
  });
});
