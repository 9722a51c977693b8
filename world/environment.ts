/** The environment variables of nodes that are ordinary programs. */

export type Variables = { readonly [name: string]: string };

export interface NodeEnvironment {
  /** What the spec sets. */
  readonly added: Variables;
  /** In the simulator, this takes the place of `inheritedVariables()`. */
  readonly inherited?: Variables | undefined;
}

export const VARIABLE_NAME = /^[A-Za-z_][\w.-]{0,199}$/;

/** The option `env.BUG` sets the variable `BUG`. Null for other options. */
export const variableOf = (option: string): string | null => /^env\.(.*)$/s.exec(option)?.[1] ?? null;

/** These depend on how Ordeal was started. */
const VOLATILE =
  /^(_|PWD|OLDPWD|SHLVL|INIT_CWD|(NO_)?COLOR|NODE(_OPTIONS|_V8_COVERAGE|_COMPILE_CACHE|_CHANNEL_.*)?|npm_.*|ORDEAL_.*)$/;

/** Without this, a first run would differ from the next, which finds the compiled modules. */
export const FIXED_VARIABLES: Variables = { PYTHONDONTWRITEBYTECODE: '1' };

/** What simulated programs inherit. */
export function inheritedVariables(): Variables {
  return Object.fromEntries(
    Object.entries(process.env)
      .filter(([name]) => !VOLATILE.test(name) && !Object.hasOwn(FIXED_VARIABLES, name))
      .map(([name, value = '']) => [name, name === 'PATH' ? withoutNpx(value) : value]),
  );
}

const withoutNpx = (folders: string): string =>
  folders
    .split(':')
    .filter((folder) => !/node_modules\/\.bin$|node-gyp-bin$/.test(folder))
    .join(':');

/** These tell who has logged in, and how. */
const OF_SESSION = [
  /^(HOME|USER|USERNAME|LOGNAME|SHELL|MAIL|PATH|HOSTNAME|TMPDIR|TMP|TEMP|(COLOR)?TERM|LS_COLORS|DISPLAY|TMUX)$/,
  /^(XDG|SUDO|SSH|DBUS|TERM|TMUX)_/,
];

/** What simulated servers inherit. They run as a user of their own. */
export const inheritedByServers = (): Variables =>
  Object.fromEntries(
    Object.entries(inheritedVariables()).filter(([name]) => !OF_SESSION.some((names) => names.test(name))),
  );
