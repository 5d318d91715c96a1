/** Quotes text for a POSIX shell. */

/** Returns text that the shell reads as one literal argument. A leading `=` is special in zsh. */
export function quoteShellWord(word: string): string {
  return /^(?!=)[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}

/** Returns a command line in which each word is one literal argument. */
export function shellLine(...words: readonly string[]): string {
  return words.map(quoteShellWord).join(' ');
}
