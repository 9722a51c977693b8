// Stops `npm test` on a Node that runs Ordeal but not its tests. Vitest would crash there without naming the cause.
// The versions are the `engines` of Vite, which Vitest uses. Plain JavaScript: it runs before anything is installed.
const [major, minor] = process.versions.node.split('.').map(Number);
const canRunVite = (major === 20 && minor >= 19) || (major === 22 && minor >= 12) || major > 22;

if (!canRunVite) {
  console.error(
    `ordeal: the tests need Node 20.19 or a later 20, or 22.12 or newer, and this is ${process.versions.node}. ` +
      'Install Node 24 to run them. Ordeal itself needs only 20.11.',
  );
  process.exit(4);
}
