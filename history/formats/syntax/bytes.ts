/** In a module without imports, the compiler puts these numbers in the place of their names. */

// biome-ignore format: a table
export const LF = 10, CR = 13, SPACE = 32, QUOTE = 34, HASH = 35, APOSTROPHE = 39, OPEN_PAREN = 40, CLOSE_PAREN = 41, PLUS = 43,
  COMMA = 44, MINUS = 45, ZERO = 48, NINE = 57, COLON = 58, SEMICOLON = 59, OPEN_BRACKET = 91, BACKSLASH = 92, CLOSE_BRACKET = 93,
  UNDERSCORE = 95, OPEN_BRACE = 123, CLOSE_BRACE = 125;
