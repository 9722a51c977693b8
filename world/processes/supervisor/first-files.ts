/** Takes a node's directory back to the files that were there before its first start. The node must be down. */

import fs from 'node:fs';
import path from 'node:path';

export function removeLaterFiles(directory: string, firstFiles: readonly string[]): void {
  for (const name of fs.readdirSync(directory))
    if (!firstFiles.includes(name)) fs.rmSync(path.join(directory, name), { recursive: true });
}

/** Hides the later files while `act` runs. They may be the evidence of a violation, so they come back. */
export async function withoutLaterFiles<T>(
  directory: string,
  firstFiles: readonly string[],
  act: () => Promise<T>,
): Promise<T> {
  // Renaming the whole directory also works if a setuid program has put another user's folders there.
  const kept = `${directory}.kept`;
  fs.renameSync(directory, kept);
  try {
    fs.mkdirSync(directory, { mode: fs.statSync(kept).mode });
    for (const name of fs.readdirSync(kept))
      if (firstFiles.includes(name))
        fs.cpSync(path.join(kept, name), path.join(directory, name), { recursive: true, verbatimSymlinks: true });
    return await act();
  } finally {
    fs.rmSync(directory, { recursive: true, force: true });
    fs.renameSync(kept, directory);
  }
}
