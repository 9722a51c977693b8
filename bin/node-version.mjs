// Runs before anything is installed or compiled, and on any Node.
const OLDEST = '26.15';
const EXIT_USAGE = 64;

function rankOf(version) {
  const [major, minor] = version.split('.').map(Number);
  return major * 1000 + minor;
}

/** An older Node would fail later, without naming the cause. */
export function exitIfNodeIsTooOld() {
  if (rankOf(process.versions.node) >= rankOf(OLDEST)) return;
  console.error(`ordeal: needs Node ${OLDEST} or newer, and this is ${process.versions.node}`);
  process.exit(EXIT_USAGE);
}
