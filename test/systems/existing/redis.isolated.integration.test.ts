import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { beforeAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { COMMAND } from '../../cli/command.ts';
import { lacks } from '../../needs.ts';
import { until } from '../../until.ts';
import { EXPECTED, runOperations } from '../operations.ts';
import {
  attachToServer,
  createServerFolder,
  expectWritable,
  findFreePort,
  PASSWORD,
  retryUntilServed,
  write,
} from './servers.ts';

describe.skipIf(lacks('redis-server', 'openssl'))('an existing Redis', async () => {
  const { folder, cert, key, serve } = createServerFolder();
  const [port, tls, other, sentinel, down] = await Promise.all([
    findFreePort(),
    findFreePort(),
    findFreePort(),
    findFreePort(),
    findFreePort(),
  ]);
  const url = (at: number): string => `redis://127.0.0.1:${at}`;
  const cli = (at: number, words: string): string =>
    execFileSync('redis-cli', ['-p', `${at}`, '-a', PASSWORD, ...words.split(' ')], {
      encoding: 'utf8',
      stdio: 'pipe',
    }).trim();
  beforeAll(async () => {
    const server = ['redis-server', '--bind', '127.0.0.1', '--requirepass', PASSWORD, '--port'];
    serve([
      ...server,
      port,
      '--tls-port',
      tls,
      '--tls-cert-file',
      cert,
      '--tls-key-file',
      key,
      '--tls-ca-cert-file',
      cert,
    ]);
    serve([...server, other]);
    const watching = `sentinel monitor one 127.0.0.1 ${port} 2\nsentinel monitor two 127.0.0.1 ${other} 2\n`;
    writeFileSync(`${folder}/sentinel.conf`, `bind 127.0.0.1\nport ${sentinel}\n${watching}`);
    serve(['redis-server', 'sentinel.conf', '--sentinel']);
    for (const at of [port, other, sentinel]) await retryUntilServed(() => cli(at, 'PING'), 'Redis');
  });
  beforeEach(() => void vi.stubEnv('REDISCLI_AUTH', PASSWORD));

  it("gets keys only in the named database, and keeps only its owner's", async () => {
    cli(port, '-n 5 SET theirs 1');
    const run = await attachToServer('redis', `${url(port)}/5`);
    expect(await runOperations(run.system)).toEqual(EXPECTED);
    expect(cli(port, 'KEYS *')).toBe('');
    await run.stop();
    expect(cli(port, '-n 5 KEYS *')).toBe('theirs');
  });

  it('takes the login of a restricted user, and a missing password is explained', async () => {
    cli(port, 'ACL SETUSER ann on >hers-alone ~ordeal_* +@all -@dangerous');
    vi.stubEnv('REDISCLI_AUTH', 'hers-alone');
    await expectWritable('redis', `${url(port)}?user=ann`);
    vi.stubEnv('REDISCLI_AUTH', undefined);
    await expect(attachToServer('redis', url(port))).rejects.toThrow(/NOAUTH.*REDISCLI_AUTH/);
  });

  it('is reached over TLS if its certificate is trusted', async () => {
    await expectWritable('redis', `rediss://127.0.0.1:${tls}?cacert=${cert}&cert=${cert}&key=${key}`);
    await expect(attachToServer('redis', `rediss://127.0.0.1:${tls}`)).rejects.toThrow(/self.signed.*cacert/);
    await expect(attachToServer('redis', `rediss://127.0.0.1:${tls}?cacert=${cert}`)).rejects.toThrow('?cert=FILE');
    await expect(attachToServer('redis', url(tls))).rejects.toThrow('rediss://');
  });

  it('is found through any Sentinel that is up, by name if there are several masters', async () => {
    const sentinels = `${url(down)},${url(sentinel)}`;
    await expect(attachToServer('redis', sentinels)).rejects.toThrow('watches one, two: choose one with ?master=NAME');
    const run = await attachToServer('redis', `${sentinels}?master=two`);
    await write(run);
    expect(cli(port, 'KEYS *-x')).toBe('');
    expect(cli(other, 'KEYS *-x')).toEqual(expect.stringMatching(/^ordeal_/));
    await run.stop();
  });

  it('is not mistaken for one cluster with an unrelated server', async () => {
    await expect(attachToServer('redis', `${url(port)},${url(other)}`)).rejects.toThrow('different masters');
    expect(cli(port, 'KEYS *')).toBe('');
    expect(cli(other, 'KEYS *')).toBe('');
  });

  it('has what is left named, if the clean-up fails', async () => {
    cli(port, `ACL SETUSER bob on >${PASSWORD} ~* +@all -del`);
    const warned = vi.spyOn(console, 'error').mockImplementation(() => {});
    await expectWritable('redis', `${url(port)}/7?user=bob`);
    const [prefix] = cli(port, '-n 7 RANDOMKEY').split('-');
    expect(warned).toHaveBeenCalledWith(
      expect.stringContaining(`begin with ${prefix} may be left at 127.0.0.1:${port}`),
    );
    warned.mockRestore();
  });

  it('is cleaned up when the terminal closes', async () => {
    const flags = `run --system redis --set url=${url(port)}/6 --time 1h --rate 50 --seed 1 --quiet`.split(' ');
    const command = spawn(process.execPath, [COMMAND, ...flags], { cwd: folder });
    const ended = once(command, 'exit');
    await until(() => Number(cli(port, '-n 6 DBSIZE')) > 2, 'the trial to write keys');
    for (const stream of command.stdio) stream?.destroy();
    command.kill('SIGHUP');
    expect(await ended).toEqual([130, null]);
    expect(cli(port, '-n 6 KEYS *')).toBe('');
  });
});
