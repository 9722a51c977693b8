import { generateKeyPairSync } from 'node:crypto';
import fs from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, expect, it, vi } from 'vitest';
import { scratchDirectory } from '../../history/scratch.ts';
import { PRINTERS, secretName, secretValue } from './planted.ts';

afterEach(() => void vi.unstubAllEnvs());

/** A masker never forgets, so each test loads its own. */
function loadMasker(variables: { readonly [name: string]: string } = {}) {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
  vi.resetModules();
  return import('../../../runtime/secrets/mask.ts');
}

it('masks a secret of any name however it is printed, and keeps the text around it', async () => {
  const { learnSecrets, maskBytes, maskSecrets } = await loadMasker();
  await fc.assert(
    fc.property(secretName, secretValue, (name, secret) => {
      learnSecrets({ [name]: secret });
      for (const [printer, print] of Object.entries(PRINTERS)) {
        const text = `a%20é ${print(secret)} \\"z`;
        const bytes = Buffer.from(text).toString('latin1');
        const rest = printer === 'base64 in lines' ? 16 : 8;
        const expected = new RegExp(String.raw`^a%20é .{0,${rest}} \\"z$`, 's');
        expect(maskSecrets(text).replaceAll('*', ''), printer).toMatch(expected);
        expect(Buffer.from(maskBytes(bytes), 'latin1').toString().replaceAll('*', ''), printer).toMatch(expected);
        expect(maskBytes(bytes)).toHaveLength(bytes.length);
      }
    }),
    { numRuns: 40 },
  );
});

it.each([
  ['DB_PASSWORD_CI', 'swordfish', 'with swordfish', 'with ***'],
  ['DBPASS2', 'swordfish', 'with swordfish', 'with ***'],
  [
    'DATABASE_URL',
    'postgres://me:a%2Fb-c@db/x',
    'a/b-c at postgres://me:a%2Fb-c@db/x',
    '*** at postgres://me:***@db/x',
  ],
  ['DSN', "host=db password='my hunter2'", 'with my hunter2', 'with ***'],
  ['API_TOKENS', 'aaab1x,lemur36cc,zzq9', 'with lemur36cc now', 'with *** now'],
  ['NEO4J_AUTH', 'neo4j/tapir69', 'neo4j has tapir69 now', 'neo4j has *** now'],
  ['ETCDCTL_USER', 'root:hunter2', 'root hunter2', 'root ***'],
  ['AWS_SECRET_ACCESS_KEY', '/Jal7Xu/K7MDe', 'with /Jal7Xu/K7MDe', 'with ***'],
  ['DB_PASSWORD', '4711', 'with 4711 at 1947112', 'with *** at 1947112'],
  ['DB_PASSWORD', 'postgres-4711', 'postgres-4711 for postgres', '*** for postgres'],
  ['DB_PASSWORD', 'swordfish', 'cut at sword…', 'cut at ***…'],
  ['POSTGRES_PASSWORD', 'postgres', 'postgres://postgres:postgres@db', 'postgres://postgres:***@db'],
  ['ODD', 'hunter2', "hunter2 and 'ODD': 'hunter2'", "hunter2 and 'ODD': '***'"],
  ['ALERTS', 'https://a.invalid/hooks/Xy81KqLm29Zp', 'to https://a.invalid/hooks/Xy81KqLm29Zp', 'to ***'],
])('with %s=%s, "%s" becomes "%s"', async (name, value, text, masked) => {
  expect((await loadMasker({ [name]: value })).maskSecrets(text)).toBe(masked);
});

it('masks each line of a key on its own', async () => {
  const key = String(generateKeyPairSync('ed448').privateKey.export({ type: 'pkcs8', format: 'pem' }));
  const { maskSecrets } = await loadMasker({ TLS_PRIVATE_KEY: key });
  for (const line of key.trim().split('\n')) expect(maskSecrets(`n1 ${line} ok`)).toBe('n1 *** ok');
});

it('leaves harmless variables readable', async () => {
  const variables = {
    TOKENIZERS_PARALLELISM: 'true',
    MAX_TOKENS: '131072',
    TOKEN_BUCKET_RATE: '1000',
    TOKEN_TTL: '3600s',
    USE_TOKEN: 'false',
    PWD: '/srv/store',
    OLDPWD: '/srv',
    PASSWORD_FILE: '/path',
    SECRETS_DIR: 'config/secrets',
    PASSWORD_ENCRYPTION: 'scram-sha-256',
    POSTGRES_HOST_AUTH_METHOD: 'trust',
    TOKEN_URL: 'https://login.example.org/oauth2/v1',
    KEY_PREFIX: 'register',
    ETCD_PEERS: 'n1=http://127.0.0.1:2380,n2=http://127.0.0.1:2381',
    JAVA_OPTS: '-Xmx512m -XX:+UseG1GC',
    GITHUB_SHA: '0c3d135a64febb0c3d135a64febb0c3d135a64fe',
    GITHUB_REPOSITORY: 'example/key-value-store',
  };
  const { maskSecrets } = await loadMasker(variables);
  const lines = [JSON.stringify(variables), ...Object.entries(variables).map((entry) => entry.join('='))];
  expect(lines.map((line) => maskSecrets(line))).toEqual(lines);
});

it('keeps the codes and field names of a record, even if a password is the same word', async () => {
  const { maskData } = await loadMasker({ DB_PASSWORD: 'node' });
  const reason = { code: 'node-threw', data: { node: 'n1', cause: 'bad login node' } };
  expect(maskData(reason)).toEqual({ ...reason, data: { node: 'n1', cause: 'bad login ***' } });
});

it("changes only a secret's bytes in a node's files, and nothing in the files that they link to", async () => {
  await loadMasker({ DB_PASSWORD: 'hunter2' });
  const { maskNodeFiles } = await import('../../../trial/masking/node-files.ts');
  const folder = scratchDirectory();
  const key = join(scratchDirectory(), 'key');
  fs.writeFileSync(key, 'hunter2', { mode: 0o400 });
  fs.linkSync(key, join(folder, 'hard'));
  fs.symlinkSync(key, join(folder, 'soft'));
  const buildLog = (word: string): Buffer => {
    const log = Buffer.alloc(1e6, 0xff).fill(0, 4e5, 5e5);
    for (const at of [0, 2 ** 18 - 3, 5e5, 1e6 - 7]) log.write(word, at);
    return log;
  };
  fs.writeFileSync(join(folder, 'wal'), buildLog('hunter2'));
  maskNodeFiles(folder);
  expect(fs.readFileSync(join(folder, 'wal')).equals(buildLog('*******'))).toBe(true);
  expect([key, join(folder, 'hard')].map((file) => fs.readFileSync(file, 'utf8'))).toEqual(['hunter2', '*******']);
});
