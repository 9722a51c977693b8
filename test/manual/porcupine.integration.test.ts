/** The Go of the guide on porting a model writes what the guide says. histories.test.ts runs its commands. */

import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scratchDirectory } from '../history/scratch.ts';
import { lacks } from '../needs.ts';

const page = readFileSync(new URL('../../docs/guides/histories.md', import.meta.url), 'utf8');

const MAIN = `package main
import ("encoding/json"; "errors"; "os")
type put struct { data []byte; tags map[int]bool; none []int; stamps [1]uint64; err, noErr error }
func main() {
  input := &put{[]byte("a"), map[int]bool{1: true}, nil, [1]uint64{1 << 63}, errors.New("no"), nil}
  data, _ := json.Marshal(dump([]struct{ Input, Output any }{{input, -1}}))
  os.Stdout.Write(data)
}`;

it.skipIf(lacks('go'))('dump keeps unexported fields, types and errors', () => {
  const cwd = scratchDirectory();
  writeFileSync(join(cwd, 'dump.go'), `${/`dump.go`:\n\n```go\n(.*?)```/s.exec(page)?.[1]}`);
  writeFileSync(join(cwd, 'main.go'), MAIN);
  expect(execFileSync('go', ['run', 'main.go', 'dump.go'], { cwd, encoding: 'utf8' })).toBe(
    '[{"Input":{"_type":"put","data":"YQ==","err":{"_type":"errorString","s":"no"},"noErr":null,"none":null,' +
      '"stamps":[9223372036854775808],"tags":{"1":true}},"Output":-1}]',
  );
});
