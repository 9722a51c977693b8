import { generateKeyPairSync } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import type { IoEvent } from '../../../history/io-events.ts';
import type { TrialRecorder } from '../../../history/store/recorder.ts';
import { maskSecrets } from '../../../runtime/secrets/mask.ts';
import { maskIoEvents } from '../../../trial/masking/io-events.ts';
import { maskNodeFiles } from '../../../trial/masking/node-files.ts';
import { createMaskingRecorder } from '../../../trial/masking/record.ts';
import { ProgramOutput } from '../../../world/lifecycle/program-output.ts';
import { scratchDirectory } from '../../history/scratch.ts';

const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const pkcs8 = String(privateKey.export({ type: 'pkcs8', format: 'pem' }));

describe.each([
  ['PKCS #8', pkcs8],
  [
    'an encrypted key',
    String(privateKey.export({ type: 'sec1', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'x' })),
  ],
  ['a key with a short last line', pkcs8.replace(/\n.*\n-----END/, '\nZq7Kw9==\n-----END')],
])('of %s, nothing is left', (_, pem) => {
  const lines = pem.trimEnd().split('\n');
  const findLeaks = (text: string): string[] =>
    lines.filter((line) => /^[\w+/=]+$/.test(line) && text.includes(line.slice(0, 8)));

  it('in a text, or in JSON', () => {
    for (const text of [pem, JSON.stringify({ pem })]) expect(findLeaks(maskSecrets(text))).toEqual([]);
  });

  it('in a binary file, even across the parts in which it is read', () => {
    const file = path.join(scratchDirectory(), 'data');
    const bytes = Buffer.concat([Buffer.alloc(64 * 4096 - 100, 0xff), Buffer.from(pem), Buffer.alloc(10, 0xff)]);
    fs.writeFileSync(file, bytes);
    maskNodeFiles(path.dirname(file));
    expect(findLeaks(fs.readFileSync(file, 'latin1'))).toEqual([]);
    expect(fs.statSync(file).size).toBe(bytes.length);
  });

  it('in writes of one line each', () => {
    const events = lines.map((line) => ({ node: 'n1', kind: 'write', file: 'key', bytes: `${line}\n` }) as IoEvent);
    expect(findLeaks(JSON.stringify(maskIoEvents(events)))).toEqual([]);
  });

  it('in a log that has the lines of another node in between', () => {
    const logged: string[] = [];
    const store = { logLine: ({ text }) => void logged.push(text) } as TrialRecorder;
    const recorder = createMaskingRecorder(store, true);
    for (const line of [...lines, 'afterwards1234567890']) {
      recorder.logLine({ at: 0, node: 'n1', level: 'info', text: `{"level":"info","msg":"${line}"}` });
      recorder.logLine({ at: 0, node: 'n2', level: 'info', text: 'unrelated1234567890' });
    }
    expect(findLeaks(logged.join('\n'))).toEqual([]);
    expect(logged.filter((text) => text.includes('1234567890'))).toHaveLength(lines.length + 2);
  });

  it("in a program's last lines", () => {
    const output = new ProgramOutput();
    for (const line of lines) output.add(line);
    expect(findLeaks(maskSecrets(output.lastLines.slice(1).join('\n')))).toEqual([]);
  });
});

it('masks a key that was cut off', () => {
  expect(maskSecrets(`${pkcs8.slice(0, 60)}…`)).toMatch(/^-+BEGIN PRIVATE KEY-+\n\*\*\*…$/);
});

it('leaves a public key, and a message that only names the marker', () => {
  const message = `expected ${pkcs8.split('\n')[0]} in server.key, line 1`;
  for (const text of [String(publicKey.export({ type: 'spki', format: 'pem' })), message])
    expect(maskSecrets(text)).toBe(text);
});
