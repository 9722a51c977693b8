/** Opens a report in Debian's Firefox, through WebDriver BiDi. Playwright drives only its own build. */

import { spawn } from 'node:child_process';
import { on, once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { renderReport } from '../../reports/trial/report.ts';
import { lacks } from '../needs.ts';
import { until } from '../until.ts';
import { staleRead } from './fixtures.ts';

/** Returns a function that sends a command, and the errors that pages have logged. */
async function startFirefox(folder: string) {
  // Firefox would look for updates.
  writeFileSync(join(folder, 'user.js'), 'user_pref("network.dns.disabled", true);');
  const firefox = spawn('firefox-esr', ['--headless', '--profile', folder, '--remote-debugging-port', '0'], {
    env: { ...process.env, HOME: folder },
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  const closed = once(firefox, 'close');
  onTestFinished(async () => {
    firefox.kill();
    await closed;
    rmSync(folder, { recursive: true, force: true });
  });
  let printed = '';
  firefox.stderr.on('data', (text) => {
    printed += text;
  });
  const findAddress = (): string | undefined => /listening on (ws:\S+)\n/.exec(printed)?.[1];
  await until(() => findAddress() !== undefined, 'Firefox to listen');
  const socket = new WebSocket(`${findAddress()}/session`);
  await once(socket, 'open');
  const messages = on(socket, 'message');
  const errors: string[] = [];
  async function send(method: string, params: object) {
    socket.send(JSON.stringify({ id: 1, method, params }));
    for (;;) {
      const message = JSON.parse((await messages.next()).value?.[0].data);
      if (message.type === 'error') throw new Error(message.message);
      if (message.type === 'success') return message.result;
      if (message.params.level === 'error') errors.push(message.params.text);
    }
  }
  await send('session.new', { capabilities: {} });
  await send('session.subscribe', { events: ['log.entryAdded'] });
  return { send, errors };
}

it.skipIf(lacks('firefox-esr'))('a report shows its proof, its details and its timeline in Firefox', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-firefox-'));
  const report = join(folder, 'report.html');
  writeFileSync(report, renderReport(await staleRead()));
  const { send, errors } = await startFirefox(folder);
  const { context } = await send('browsingContext.create', { type: 'tab' });
  await send('browsingContext.navigate', { context, url: pathToFileURL(report).href, wait: 'complete' });
  const evaluate = async (expression: string) =>
    (await send('script.evaluate', { expression, target: { context }, awaitPromise: true })).result?.value;
  const click = (selector: string) =>
    evaluate(
      `document.querySelector('${selector}').dispatchEvent(new MouseEvent('click', { cancelable: true, bubbles: true }))`,
    );

  await until(() => evaluate('"ready" in document.documentElement.dataset'), 'the page’s script');
  expect(await evaluate('document.querySelector("h1").innerText')).toContain('returned 12');
  await click('svg.lanes a g.wrong');
  expect(await evaluate('document.querySelector("#proof-details").innerText')).toMatch(/answer\s+12\b/);
  await click('#proof-details a');
  await until(() => evaluate('document.querySelector("#timeline-root canvas")?.width > 0'), 'the timeline');
  expect(await evaluate('document.documentElement.scrollWidth <= innerWidth')).toBe(true);
  expect(errors).toEqual([]);
});
