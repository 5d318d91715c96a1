/** Parses the syntax of drbd.conf and of `drbdadm dump`: statements that consist of words and an optional block. */

export type Statement = {
  readonly words: readonly string[];
  readonly block: readonly Statement[];
  /** The offset of the first word in the text. */
  readonly start: number;
  /** The offset after the `;` or `{` that follows the words. */
  readonly end: number;
};

const TOKEN = /"((?:[^"\\]|\\.)*)"|#[^\n]*|([{};])|[^\s{};"#]+/g;

export function readStatements(text: string): readonly Statement[] {
  const root: Statement[] = [];
  const open: Statement[][] = [root];
  let words: string[] = [];
  let start = 0;
  for (const { 0: token, 1: quoted, 2: mark, index } of text.matchAll(TOKEN)) {
    if (token.startsWith('#')) continue;
    if (mark === undefined) {
      if (words.length === 0) start = index;
      words.push(quoted ?? token);
      continue;
    }
    const block: Statement[] = [];
    if (words.length > 0) open.at(-1)?.push({ words, block, start, end: index + 1 });
    words = [];
    if (mark === '{') open.push(block);
    if (mark === '}') open.pop();
  }
  return root;
}

/** Returns the statements at any depth, in the order of the text. */
export function everyStatement(statements: readonly Statement[]): readonly Statement[] {
  return statements.flatMap((each) =>
    each.words[0] === 'skip' ? [] : [each, ...everyStatement(each.block)],
  );
}

export function findResource(text: string, name: string): Statement | undefined {
  return readStatements(text).find(({ words }) => words[0] === 'resource' && words[1] === name);
}

/** Returns the first value of an option, at any depth. */
export function findOption(statements: readonly Statement[], option: string): string | undefined {
  for (const { words, block } of statements) {
    const value = words[0] === option ? (words[1] ?? '') : findOption(block, option);
    if (value !== undefined) return value;
  }
  return undefined;
}
