/** The service behind a real nginx on loopback, with the guide's configuration. Only its ports and paths are changed. */

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { findProgram } from '../../../systems/installed-server.ts';
import { scratchDirectory } from '../../history/scratch.ts';
import { lacks } from '../../needs.ts';
import { BROWSER_TIMEOUT_MS, follow, launchBrowser } from '../../reports/browser.ts';
import { findFreePort } from '../../systems/existing/servers.ts';
import { until } from '../../until.ts';
import { HISTORY_WITH_UNWRITTEN_READ } from '../api-client.ts';
import { fillResultsFolder } from '../many-trials.ts';
import { expectPresentable } from '../pages/presentable.ts';
import { createScratchFolder, ENDLESS_SPEC, type Job, runService, stopAndRemove } from '../running.ts';

const NAME = 'ordeal.example.org';
const TOKEN = 'a-token-of-more-than-sixteen';

function buildConfiguration(port: number, upstream: string): string {
  const guide = readFileSync(new URL('../../../docs/guides/ci.md', import.meta.url), 'utf8');
  let server = /```nginx\n(.*?)```/s.exec(guide)?.[1] ?? '';
  const changes = { 'listen 443': `listen 127.0.0.1:${port}`, 'http://127.0.0.1:7070': upstream, '/etc/ssl/': '' };
  for (const [from, to] of Object.entries(changes)) {
    expect(server).toContain(from);
    server = server.replaceAll(from, to);
  }
  const folders = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`);
  return `daemon off; master_process off; pid nginx.pid; events {} http { access_log off; ${folders.join(' ')} ${server} }`;
}

/** `ask` sends a request as a browser on the service's pages does. */
async function startNginx(upstream: string) {
  const cwd = scratchDirectory();
  const key = '-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout ordeal.key';
  execFileSync('openssl', `req -x509 ${key} -subj /CN=${NAME} -out ordeal.crt`.split(' '), { cwd, stdio: 'pipe' });
  const port = await findFreePort();
  writeFileSync(join(cwd, 'nginx.conf'), buildConfiguration(port, upstream));
  const nginx = spawn(findProgram('nginx')!, ['-p', cwd, '-c', 'nginx.conf', '-e', 'stderr'], {
    stdio: ['ignore', 2, 2],
  });
  const exited = once(nginx, 'exit');
  onTestFinished(async () => {
    nginx.kill('SIGKILL');
    await exited;
  });
  const connection = { host: '127.0.0.1', port, ca: readFileSync(join(cwd, 'ordeal.crt')), agent: false };
  const ask = (path: string, extraHeaders = {}, body?: string) =>
    new Promise<IncomingMessage>((resolve, reject) => {
      const headers = { host: `${NAME}:${port}`, origin: `https://${NAME}:${port}`, ...extraHeaders };
      const method = body === undefined ? 'GET' : 'POST';
      request({ ...connection, path, method, headers }, resolve)
        .on('error', reject)
        .end(body);
    });
  await until(() => {
    expect(nginx.exitCode).toBeNull();
    return ask('/health').catch(() => false);
  }, 'nginx to listen');
  return { ask, url: `https://127.0.0.1:${port}` };
}

it.skipIf(lacks('linux', 'nginx', 'openssl'))('login, upload and live progress work through nginx', async () => {
  const service = await runService(createScratchFolder(), {}, { token: TOKEN, hostNames: [NAME] });
  onTestFinished(() => stopAndRemove(service));
  const { ask } = await startNginx(service.url);
  expect((await ask('/trials')).statusCode).toBe(401);

  const login = await ask(
    '/login',
    { 'content-type': 'application/x-www-form-urlencoded' },
    `token=${TOKEN}&to=/trials`,
  );
  expect(login.headers).toMatchObject({ location: '/trials', 'set-cookie': [expect.stringContaining('Secure')] });
  const cookie = login.headers['set-cookie']?.[0]?.split(';')[0];
  expect((await ask('/trials', { cookie })).statusCode).toBe(200);

  // By default, nginx refuses more than 1 MiB.
  const history = HISTORY_WITH_UNWRITTEN_READ + `${' '.repeat(1023)}\n`.repeat(2048);
  expect((await ask('/api/v1/checks', { cookie }, history)).statusCode).toBe(202);
  const readOutcome = async () => ((await json(await ask('/api/v1/queue/1?wait=30', { cookie }))) as Job).outcome;
  expect(await until(readOutcome, 'the upload to be judged')).toBe('violation');

  const events = (await ask('/api/v1/events', { cookie })).setEncoding('utf8');
  let received = '';
  events.on('data', (text) => {
    received += text;
  });
  // Nothing else is sent yet, so a proxy that buffers would hold this line back.
  await until(() => received.includes('retry:'), 'the stream to begin');
  const spec = { ...ENDLESS_SPEC, nodes: 1 };
  await ask('/api/v1/trials', { cookie, 'content-type': 'application/json' }, JSON.stringify({ spec }));
  await until(() => received.includes('event: progress'), 'the progress of the running trial');
  events.destroy();
});

it.skipIf(lacks('linux', 'nginx', 'openssl', 'chromium'))('a browser logs in and out through nginx', async () => {
  const directory = createScratchFolder();
  const [trial] = await fillResultsFolder(directory, 1);
  const service = await runService(directory, {}, { token: TOKEN });
  onTestFinished(() => stopAndRemove(service));
  const { url } = await startNginx(service.url);
  const browser = await launchBrowser();
  onTestFinished(() => browser.close());
  // No authority has signed the test's certificate.
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  page.setDefaultTimeout(BROWSER_TIMEOUT_MS);
  const logIn = async (token: string): Promise<void> => {
    await page.getByLabel('Token').fill(token);
    await follow(page.getByRole('button', { name: 'Log in' }));
  };

  await page.goto(`${url}/trials?outcome=pass`);
  expect(await page.getByRole('link', { name: 'Log out' }).count()).toBe(0);
  await logIn('wrong');
  expect(await page.getByRole('alert').textContent()).toBe('Wrong token.');
  await expectPresentable(page);
  await logIn(` ${TOKEN} `);
  expect(page.url()).toBe(`${url}/trials?outcome=pass`);
  expect(await page.context().cookies()).toMatchObject([{ secure: true, httpOnly: true }]);

  // A report is sandboxed, which must not keep its reader from logging out.
  await follow(page.getByRole('link', { name: trial as string }));
  await follow(page.getByRole('link', { name: 'Log out' }));
  await expectPresentable(page);
  await follow(page.getByRole('button', { name: 'Log out' }));
  expect(await page.context().cookies()).toEqual([]);
  for (const path of ['/logout', `/trials/${trial}`, '/trials?outcome=pass']) {
    await page.goBack();
    expect(page.url()).toBe(url + path);
    expect(await page.innerText('h1')).toMatch(/^Log (in|out)$/);
  }
});
