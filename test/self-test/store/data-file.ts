/**
 * Makes a store depend on a second file, which it writes by system calls or through a mapping. The file lists the ids
 * of changes, and a restart recovers only those. The log is always synced, so the store knows what a power cut took.
 */

import { spawn } from 'node:child_process';
import fs from 'node:fs';
import { createInterface } from 'node:readline';
import { entriesIn, note } from './journal.ts';
import type { Log, LogEntry } from './machine.ts';
import { thisCase } from './this-case.ts';

const FILE = 'changes';
const isSynced = !thisCase.flaws.includes('skips-syncs');

/** Node cannot map a file. This appends each line of its input through a mapping, and answers an empty line. */
const MAPPER = `
import mmap, os, sys
file = os.open('${FILE}', os.O_RDWR | os.O_CREAT)
at = os.fstat(file).st_size
os.ftruncate(file, at + 4096)
data = mmap.mmap(file, 0)
for line in sys.stdin.buffer:
    if line == b'\\n':
        os.write(1, line)
        continue
    end, page = at + 1 + len(line), at - at % mmap.PAGESIZE
    if end > len(data): data.resize(end + 4096)
    data[at:end] = b'\\n' + line
    if ${Number(isSynced)}: data.flush(page, end - page)
    at = end`;

interface Writer extends Pick<Log, 'sync'> {
  append(line: string): void;
}

const PLAIN_WRITER: Writer = {
  append: (line) => fs.appendFileSync(FILE, `\n${line}`, { flag: isSynced ? 'as' : 'a' }),
  sync: (done) => done(),
};

function startMapper(): Writer {
  // A version manager's shim would take long to start.
  const env = { ...process.env, PATH: `/usr/bin:${process.env.PATH}` };
  const { stdin, stdout } = spawn('python3', ['-ISc', MAPPER], { env, stdio: ['pipe', 'pipe', 'inherit'] });
  const waiting: (() => void)[] = [];
  createInterface({ input: stdout }).on('line', () => waiting.shift()?.());
  // A kill may reach the mapper first.
  stdin.on('error', () => {});
  return {
    append: (line) => stdin.write(`${line}\n`),
    sync(done) {
      waiting.push(done);
      stdin.write('\n');
    },
  };
}

function recover(entries: readonly LogEntry[]): LogEntry[] {
  // After a kill, the file may hold a change whose sync never ended.
  const file = fs.openSync(FILE, 'a+');
  if (isSynced) fs.fsyncSync(file);
  const kept = new Set(entriesIn<string>(fs.readFileSync(file, 'utf8')));
  fs.closeSync(file);
  return entries.flatMap((entry) => {
    if (!('change' in entry) || kept.has(entry.id)) return [entry];
    // A store that syncs has not acknowledged this change.
    if (isSynced) return [];
    note('misbehaved');
    note('forgot its data');
    return [{ ...entry, times: 0 }];
  });
}

export function withDataFile(log: Log): Log {
  const recovered = recover(log.recovered);
  const writer = thisCase.dataFile === 'mapped' ? startMapper() : PLAIN_WRITER;
  return {
    recovered,
    append(entry) {
      log.append(entry);
      if ('change' in entry) writer.append(JSON.stringify(entry.id));
    },
    sync: writer.sync,
  };
}
