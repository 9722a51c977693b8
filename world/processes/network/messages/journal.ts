/**
 * Logs the latest messages between nodes on real processes, in two rotating files with one tab-separated line for each
 * message. Which messages matter is known only with the verdict, so all are written here unparsed, and a few are then
 * moved to the results database.
 */

import fs from 'node:fs';
import path from 'node:path';
import type { MessageRecord } from '../../../../history/trial-records.ts';
import { summarizeFrame } from '../../../message-content.ts';
import { HEADER_BYTES } from './frames.ts';
import type { MessageOutcome } from './link-queue.ts';
import { parseFrame } from './parse-frame.ts';

const FILE_BYTES_MAX = 16 * 1024 * 1024;
const FRAME_BYTES_KEPT = 2000;
const FLUSH_MS = 50;

const journalFilesOf = (directory: string) => ({
  older: path.join(directory, 'messages.older'),
  newer: path.join(directory, 'messages.newer'),
});

export class MessageJournal {
  readonly #files;
  readonly #fileBytesMax: number;
  #pending = '';
  #bytes = 0;

  constructor(directory: string, fileBytesMax = FILE_BYTES_MAX) {
    this.#files = journalFilesOf(directory);
    this.#fileBytesMax = fileBytesMax;
  }

  readonly add = ({ from, to, number, frame, sentAt, at, loss }: MessageOutcome): void => {
    if (this.#pending === '') setTimeout(() => this.flush(), FLUSH_MS).unref();
    const text = frame.toString('latin1', HEADER_BYTES, HEADER_BYTES + FRAME_BYTES_KEPT);
    this.#pending += `${sentAt}\t${at}\t${from}\t${to}\t${number}\t${loss ?? ''}\t${text}\n`;
  };

  flush(): void {
    const { older, newer } = this.#files;
    const text = this.#pending;
    if (text === '') return;
    this.#pending = '';
    try {
      if (this.#bytes >= this.#fileBytesMax) {
        fs.renameSync(newer, older);
        this.#bytes = 0;
      }
      fs.appendFileSync(newer, text, 'latin1');
      this.#bytes += text.length;
    } catch {
      // No verdict depends on the journal, so a full disk must not stop the network.
    }
  }
}

export interface JournalLine {
  readonly sentAt: number;
  readonly text: string;
}

/** Removes the journal, and returns the messages that `choose` selects from it. */
export function takeJournal(directory: string, choose: (lines: JournalLine[]) => JournalLine[]): MessageRecord[] {
  const { older, newer } = journalFilesOf(directory);
  const files = [older, newer].filter((file) => fs.existsSync(file));
  const lines = files.flatMap((file) => fs.readFileSync(file, 'utf8').split('\n').slice(0, -1));
  for (const file of files) fs.rmSync(file);
  if (lines.length === 0) return [];
  const ids = new Map<string, number>();
  return choose(lines.map((text) => ({ sentAt: Number.parseInt(text, 10), text }))).map(({ sentAt, text }) => {
    const [, at, from = '', to = '', number, loss, ...content] = text.split('\t');
    const name = `${from} ${to} ${number}`;
    const id = ids.get(name) ?? ids.size;
    ids.set(name, id);
    const frame = parseFrame(content.join(' '));
    const detail = { ...summarizeFrame(frame), ...(loss && { loss, lostAt: Number(at) }) };
    return { id, from, to, type: frame.type, term: frame.term, sentAt, arrivedAt: loss ? null : Number(at), detail };
  });
}
