/** Runs before each file of the sanitizers' tier, and fails it if the tracer wrote a report. */

import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect } from 'vitest';

const reports = mkdtempSync(join(tmpdir(), 'ordeal-sanitizers-'));
// The tracer's children may switch to another user before they start their program.
chmodSync(reports, 0o777);
// Nobody reads the tracer's standard error, and a report may come after a test's last request.
const logPath = `log_path="${join(reports, 'report')}"`;

Object.assign(process.env, {
  ORDEAL_SANITIZE: '1',
  // Releasing memory reads the processor's counter, which the tracer traps for itself too.
  ASAN_OPTIONS: `${logPath}:detect_leaks=0:allocator_release_to_os_interval_ms=-1`,
  UBSAN_OPTIONS: `${logPath}:print_stacktrace=1`,
});

afterAll(() => {
  const texts = readdirSync(reports).map((name) => readFileSync(join(reports, name), 'utf8'));
  rmSync(reports, { recursive: true });
  if (texts.length > 0) expect.fail(`The sanitizers wrote ${texts.length} reports. The first:\n${texts[0]}`);
});
