/** A copy with twice the length. */
export const doubleCapacity = (words: Int32Array): Int32Array => {
  const larger = new Int32Array(words.length * 2);
  larger.set(words);
  return larger;
};
