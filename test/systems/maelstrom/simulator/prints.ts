/** Adds the prints of a person who debugs to the example Rafts. */

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

type Insertion = readonly [after: string, text: string];

/** One for each message and one in each election, through the usual logger, which reads the clock and takes a lock. */
const PRINTS: { readonly python: readonly Insertion[]; readonly go: readonly Insertion[] } = {
  python: [
    ['import json\n', 'import logging\n'],
    ['        body = message["body"]\n', '        logging.warning("debug: got %s", message)\n'],
    ['    def campaign(self):\n', '        logging.warning("debug: campaigns with %s", self.log)\n'],
  ],
  go: [
    ['\t\tmust(input.Decode(&m))\n', '\t\tlog.Printf("debug: got %+v", m)\n'],
    ['func (r *Raft) campaign() {\n', '\tlog.Printf("debug: campaigns with %v", r.log)\n'],
  ],
};

/** Changes a program that `writeRaft` has written. Each new line of its log contains "debug:". */
export function addPrints(language: keyof typeof PRINTS, program: string): void {
  const source = language === 'go' ? `${program}.go` : program;
  let text = readFileSync(source, 'utf8');
  for (const [after, print] of PRINTS[language]) {
    if (!text.includes(after)) throw new Error(`${source} no longer contains: ${after}`);
    text = text.replace(after, after + print);
  }
  writeFileSync(source, text);
  if (language === 'go')
    execFileSync('go', ['build', '-ldflags=-w', '-o', program, source], { cwd: path.dirname(source) });
}
