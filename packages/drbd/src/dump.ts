/** Parses the syntax of `drbdadm dump`: statements that consist of words and an optional block. */

export type Statement = { readonly words: readonly string[]; readonly block: readonly Statement[] };

const TOKEN = /"((?:[^"\\]|\\.)*)"|#[^\n]*|([{};])|[^\s{};"#]+/g;

export function readStatements(text: string): readonly Statement[] {
  const root: Statement[] = [];
  const open: Statement[][] = [root];
  let words: string[] = [];
  for (const [token, quoted, mark] of text.matchAll(TOKEN)) {
    if (token.startsWith('#')) continue;
    if (mark === undefined) {
      words.push(quoted ?? token);
      continue;
    }
    const block: Statement[] = [];
    if (words.length > 0) open.at(-1)?.push({ words, block });
    words = [];
    if (mark === '{') open.push(block);
    if (mark === '}') open.pop();
  }
  return root;
}

/** Returns the first value of an option, at any depth. */
export function findOption(statements: readonly Statement[], option: string): string | undefined {
  for (const { words, block } of statements) {
    const value = words[0] === option ? (words[1] ?? '') : findOption(block, option);
    if (value !== undefined) return value;
  }
  return undefined;
}
