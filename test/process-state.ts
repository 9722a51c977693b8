/** Commands and tests change the folder and the environment of a process that later tests share. */

/** Returns a function that restores both. */
export function saveProcessState(): () => void {
  const folder = process.cwd();
  const saved = { ...process.env };
  return () => {
    process.chdir(folder);
    for (const name of Object.keys(process.env)) if (!(name in saved)) delete process.env[name];
    Object.assign(process.env, saved);
  };
}
