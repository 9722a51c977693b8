import { execFileSync } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { requestGateway, toBase64 } from '../../../systems/etcd/gateway.ts';
import { lacks } from '../../needs.ts';
import { EXPECTED, runOperations } from '../operations.ts';
import { attachToServer, createServerFolder, findFreePort, PASSWORD, retryUntilServed } from './servers.ts';

describe.skipIf(lacks('etcd', 'openssl'))('an existing etcd with TLS and logins', async () => {
  const { folder, cert, key, serve } = createServerFolder();
  const [port, peerPort] = await Promise.all([findFreePort(), findFreePort()]);
  const url = `https://127.0.0.1:${port}`;
  const peer = `http://127.0.0.1:${peerPort}`;
  const ask = (path: string, request: object) => requestGateway({ url, options: { url } }, path, request);
  const trust = () => vi.stubEnv('ETCDCTL_CACERT', cert).stubEnv('ETCDCTL_CERT', cert).stubEnv('ETCDCTL_KEY', key);
  beforeAll(async () => {
    serve([
      ...['etcd', '--listen-client-urls', url, '--advertise-client-urls', url, '--bcrypt-cost', 4],
      ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer, '--initial-cluster', `default=${peer}`],
      ...['--cert-file', cert, '--key-file', key, '--trusted-ca-file', cert, '--client-cert-auth'],
    ]);
    trust();
    await retryUntilServed(() => ask('kv/put', { key: toBase64('theirs') }), 'etcd');
    await ask('auth/user/add', { name: 'root', password: PASSWORD });
    await ask('auth/user/grant', { user: 'root', role: 'root' });
    await ask('auth/enable', {});
  });
  beforeEach(() => void trust().stubEnv('ETCDCTL_USER', `root:${PASSWORD}`));

  it("serves every operation and keeps only its owner's keys, even if the login has expired by then", async () => {
    const run = await attachToServer('etcd', `${url}/`);
    expect(await runOperations(run.system)).toEqual(EXPECTED);
    // This revokes the user's tokens.
    await ask('auth/user/changepw', { name: 'root', password: PASSWORD });
    await run.stop();
    const all = { key: toBase64('\0'), range_end: toBase64('\0') };
    expect(await ask('kv/range', all)).toMatchObject({ kvs: [{ key: toBase64('theirs') }] });
  });

  it('gives each waiting request its own connection, so that a dead one cannot stall the others', async () => {
    const sockets = new Set<unknown>();
    const note = (message: unknown): void => void sockets.add((message as { socket: unknown }).socket);
    const endpoint = { url, options: { url } };
    const put = () => requestGateway(endpoint, 'kv/put', { key: toBase64('theirs') });
    await put();
    subscribe('undici:client:sendHeaders', note);
    onTestFinished(() => void unsubscribe('undici:client:sendHeaders', note));
    await Promise.all([put(), put(), put()]);
    expect(sockets.size).toBe(3);
  });

  it('says what to do about a certificate with a common name', async () => {
    const named = join(folder, 'named.pem');
    const request = ['req', '-x509', '-subj', '/CN=root', '-key', key, '-CA', cert, '-CAkey', key, '-out', named];
    execFileSync('openssl', request, { stdio: 'ignore' });
    vi.stubEnv('ETCDCTL_CERT', named);
    await expect(attachToServer('etcd', url)).rejects.toThrow('a certificate without a common name, and ETCDCTL_USER');
  });

  it.each([
    ['ETCDCTL_USER', undefined],
    ['ETCDCTL_USER', 'root:mistyped'],
    ['ETCDCTL_CACERT', undefined],
    ['ETCDCTL_CERT', undefined],
  ])('is refused at the start with the remedy, if %s is %s', async (name, value) => {
    vi.stubEnv(name, value);
    await expect(attachToServer('etcd', url)).rejects.toThrow(`set ${name}`);
  });
});
