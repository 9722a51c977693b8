/** Classifies operations by what they do with a growing string. A missing value counts as the empty string. */
export interface StringSemantics<I, O> {
  /** A text that the string must be a prefix of, for the operation to give this output. */
  target(input: I, output: O | undefined): string | undefined;
  /** The text that the operation appends. */
  appends(input: I): string | undefined;
  /** The text that the operation may replace the string with. */
  resets(input: I, output: O | undefined): string | undefined;
  /** The text that the operation compares the string with. */
  compares(input: I): string | undefined;
}
