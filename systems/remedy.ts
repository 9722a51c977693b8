/** Appends advice to the error messages of database drivers and servers, such as how to supply a password. */

export type Remedies = readonly (readonly [symptom: RegExp, remedy: string])[];

/** The error's message, followed by the first remedy that fits it. */
export function describeWithRemedy(error: unknown, remedies: Remedies): string {
  // OpenSSL puts the readable part in `reason`. A host with several addresses fails with only a `code`.
  const { reason, message, code } = error as NodeJS.ErrnoException & { readonly reason?: string };
  const text = (reason ?? (message || String(code))).trim();
  const [, remedy] = remedies.find(([symptom]) => symptom.test(text)) ?? [];
  // Before a remedy, only the message's first sentence is kept.
  return remedy === undefined ? text : `${text.replace(/\.(?: .*)?$/s, '')}; ${remedy}`;
}
