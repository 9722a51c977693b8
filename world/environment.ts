/**
 * Chooses the environment variables of nodes that are external programs. Simulated programs inherit a filtered copy of
 * Ordeal's environment, so that their execution does not depend on how or by whom Ordeal was started.
 */

export type EnvVariables = { readonly [name: string]: string };

export interface NodeEnvironment {
  /** The variables that the spec sets. */
  readonly added: EnvVariables;
  /** In the simulator, this takes the place of `inheritedVariables()`. */
  readonly inherited?: EnvVariables | undefined;
}

export const VARIABLE_NAME = /^[A-Za-z_][\w.-]{0,199}$/;

/** The option `env.BUG` sets the variable `BUG`. Null for other options. */
export const parseEnvOption = (option: string): string | null => /^env\.(.*)$/s.exec(option)?.[1] ?? null;

/** These depend on how Ordeal was started. */
const LAUNCH_VARIABLES =
  /^(_|PWD|OLDPWD|SHLVL|INIT_CWD|(NO_)?COLOR|NODE(_OPTIONS|_V8_COVERAGE|_COMPILE_CACHE|_CHANNEL_.*)?|npm_.*|ORDEAL_.*)$/;

/** Without this, a Python program's first run would differ from the next, which would find cached bytecode. */
export const FIXED_VARIABLES: EnvVariables = { PYTHONDONTWRITEBYTECODE: '1' };

/** What simulated programs inherit. */
export function inheritedVariables(): EnvVariables {
  return Object.fromEntries(
    Object.entries(process.env)
      .filter(([name]) => !LAUNCH_VARIABLES.test(name) && !Object.hasOwn(FIXED_VARIABLES, name))
      .map(([name, value = '']) => [name, name === 'PATH' ? removeNpmPathEntries(value) : value]),
  );
}

const removeNpmPathEntries = (folders: string): string =>
  folders
    .split(':')
    .filter((folder) => !/node_modules\/\.bin$|node-gyp-bin$/.test(folder))
    .join(':');

/** These tell who has logged in, and how. */
const LOGIN_VARIABLES = [
  /^(HOME|USER|USERNAME|LOGNAME|SHELL|MAIL|PATH|HOSTNAME|TMPDIR|TMP|TEMP|(COLOR)?TERM|LS_COLORS|DISPLAY|TMUX)$/,
  /^(XDG|SUDO|SSH|DBUS|TERM|TMUX)_/,
];

/** What simulated servers inherit. They run as a user of their own. */
export const inheritedServerVariables = (): EnvVariables =>
  Object.fromEntries(
    Object.entries(inheritedVariables()).filter(([name]) => !LOGIN_VARIABLES.some((pattern) => pattern.test(name))),
  );
