import { rmSync } from 'node:fs';

/** Removes a folder whose database may still be open. Windows refuses that, so there it is removed at the exit. */
export function removeWhileOpen(folder: string, close?: () => unknown): void {
  const tryRemove = (): boolean => {
    try {
      rmSync(folder, { recursive: true, force: true });
      return true;
    } catch {
      return false;
    }
  };
  if (tryRemove()) return;
  process.setMaxListeners(process.getMaxListeners() + 1).once('exit', () => {
    close?.();
    tryRemove();
  });
}
