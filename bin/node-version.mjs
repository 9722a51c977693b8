// Runs before anything is installed or compiled, and on any Node.
const OLDEST_MAJOR = 26;
const EXIT_USAGE = 64;

/** An older Node would fail later, without naming the cause. */
export function exitIfNodeIsTooOld() {
  if (Number.parseInt(process.versions.node, 10) >= OLDEST_MAJOR) return;
  console.error(`ordeal: needs Node ${OLDEST_MAJOR} or newer, and this is ${process.versions.node}`);
  process.exit(EXIT_USAGE);
}
