/**
 * Tells the search for appended strings (appends.ts) what each operation does with the string. A method returns
 * undefined if it does not apply, and a missing value counts as the empty string. The search prunes by these answers,
 * so an omission can make its verdict wrong.
 */
export interface StringSemantics<I, O> {
  /**
   * A text that the string must be a prefix of, for the operation to give this output: the result of a get or an
   * append, or the expected value of a cas that matched.
   */
  observedText(input: I, output: O | undefined): string | undefined;
  /** The text that the operation appends. */
  appendedText(input: I): string | undefined;
  /** The text that a put, delete or cas may replace the string with. */
  replacementText(input: I, output: O | undefined): string | undefined;
  /** The expected value of a cas, whether or not it matched. */
  comparedText(input: I): string | undefined;
}
