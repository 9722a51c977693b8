import { describe, expect, it } from 'vitest';
import { lacks, lacksPtrace } from '../../../../needs.ts';
import { createMachine } from './machine.ts';

const SETUP = [
  "log = opened('log'); mkdir('d'); write(opened('old'), b'old'); sync(); write(log, b'lost')",
  "mkdir('/tmp/d'); write(opened('/tmp/d/f'), b'new'); symlink('f', '/tmp/d/s')",
  "t = open('.', O_TMPFILE | O_RDWR); write(t, b'new')",
  "name_it = lambda name: check(libc.linkat(-100, b'/proc/self/fd/%d' % t, -100, name, 0x400))",
].join('; ');

describe.skipIf(lacks('python3') || (await lacksPtrace()))("a move into or out of a node's folder", () => {
  it.each([
    ["rename('/tmp/d/f', 'old')", { old: 'new' }, ['old']],
    ["link('/tmp/d/f', 'f')", { f: 'new' }, ['f']],
    ["rename('/tmp/d/', 'd/')", { 'd/f': 'new', 'd/s': 'new' }, ['d/f']],
    ["exchange('old', '/tmp/d/f')", { old: 'new' }, ['old']],
    ["name_it(b'f'); write(t, b'lost')", { f: 'new' }, []],
    ["name_it(b'f'); name_it(b'g'); write(t, b'er'); fsync(opened('g'))", { f: 'newer', g: 'newer' }, ['g']],
    ["rename('old', '/tmp/old'); rename('d', '/tmp/e')", { old: null, d: null }, []],
    ["write(opened('old'), b'new'); link('old', '/tmp/old')", { old: 'new' }, []],
    ["unlink('old'); name_it(b'f')", { old: 'old', f: null }, []],
    ["unlink('old'); name_it(b'f'); sync_folder()", { old: null, f: 'new' }, ['f']],
  ])('makes no other file durable: %s', async (line, files, unseen) => {
    const machine = await createMachine();
    expect(machine.run(`${SETUP}; ${line}`)).toBe('ok');
    expect(machine.cut().unseen).toEqual(unseen);
    for (const [name, contents] of Object.entries({ ...files, log: '' }))
      expect(machine.read(name), name).toBe(contents);
  });
});
