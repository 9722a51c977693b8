// Adds up Vitest's JSON records, prints "N passed, N failed, N skipped", and sets the exit code for CI.
// Arguments: the runs' exit code, then their records. A run that left no record or passed no test counts as a failure.
import { readFileSync } from 'node:fs';

const [status, ...files] = process.argv.slice(2);
let passed = 0;
let failed = 0;
let skipped = 0;
for (const file of files)
  try {
    const record = JSON.parse(readFileSync(file, 'utf8'));
    passed += record.numPassedTests;
    failed += Math.max(record.numFailedTests, record.numPassedTests === 0 ? 1 : 0);
    skipped += record.numPendingTests + record.numTodoTests;
  } catch {
    console.error('no record of a test run: types, lint or formatting failed before it, or the runner died');
    failed++;
  }
const exitCode = Number(status) || (passed === 0 || failed > 0 ? 1 : 0);
if (exitCode !== 0 && failed === 0) failed = 1;
console.log(`${passed} passed, ${failed} failed, ${skipped} skipped`);
process.exit(exitCode);
