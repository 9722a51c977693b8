/** Writes a stored trial's spec as a file to edit and to pass to `ordeal run --spec`. */

import type { Spec } from './schema.ts';

/**
 * Each call and fault gets one line, at the top. An edited trial is another trial, so the file has no `original`, and
 * no padding for the environment variables that it does not depend on.
 */
export function formatSpecFile({ script, schedule, original: _, ...rest }: Partial<Spec>): string {
  const settings = { ...rest, ...(rest.environment && { environment: { ...rest.environment, blanks: '' } }) };
  const lists = Object.entries({ script, schedule }).flatMap(([name, steps]) =>
    steps ? `  "${name}": [${steps.map((step) => `\n    ${JSON.stringify(step)}`).join(',')}\n  ]` : [],
  );
  const fields = Object.entries(settings).map(([name, value]) => `  ${JSON.stringify(name)}: ${JSON.stringify(value)}`);
  return `{\n${[...lists, ...fields].join(',\n')}\n}\n`;
}
