import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { COMMAND } from '../../cli/command.ts';
import { lacks } from '../../needs.ts';
import { projectWith, STORE } from '../../project/projects.ts';
import { follow, launchBrowser } from '../../reports/browser.ts';
import { until } from '../../until.ts';

it.skipIf(lacks('chromium'))(
  'the form and the API start the project’s system, with its options and nodes',
  async () => {
    const cwd = projectWith({ ...STORE, 'ordeal.yaml': 'system: ./my-store.js' });
    const service = spawn(process.execPath, [COMMAND, 'serve', '--port', '0'], {
      cwd,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    const exited = once(service, 'exit');
    onTestFinished(async () => {
      service.kill();
      await exited;
    });
    const url = String(await Promise.race([once(service.stdout, 'data'), exited])).trim();
    const browser = await launchBrowser();
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    page.setDefaultTimeout(120_000);
    const api = async (path: string) => (await page.request.get(`${url}/api/v1${path}`)).json();
    const trialOf = async (number: number) => {
      const job = await until(async () => {
        const now = await api(`/queue/${number}?wait=30`);
        return now.endedAt !== null && now;
      }, `job ${number} to end`);
      return api(`/trials/${job.trial}`);
    };

    await page.goto(`${url}/start?system=raft`);
    await follow(page.getByRole('link', { name: './my-store.js' }));
    await page.getByRole('combobox', { name: 'reads' }).selectOption('copy');
    await page.getByRole('spinbutton', { name: 'seconds' }).fill('1');
    for (const fault of await page.getByRole('checkbox').all()) await fault.uncheck();
    await page.getByRole('button', { name: 'Start', exact: true }).click();
    await page.waitForURL(/\/(queue|trials)\//);
    const spec = { system: './my-store.js', nodes: 3 };
    expect(await trialOf(1)).toMatchObject({ outcome: 'violation', spec: { ...spec, options: { reads: 'copy' } } });

    await page.request.post(`${url}/api/v1/trials`, { data: { spec: { timeMs: 200, faults: [] } } });
    expect(await trialOf(2)).toMatchObject({ spec: { ...spec, options: { reads: 'primary' } } });
    for (const path of ['/trials', '/queue', '/queue/1', '/failures', '/']) {
      await page.goto(url + path);
      expect(await page.innerText('main'), path).toContain('./my-store.js');
    }
  },
);
