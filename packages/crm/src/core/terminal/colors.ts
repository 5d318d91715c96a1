/** Colors errors and warnings so that they stand out in long output. */
const RESET = '\x1b[0m';
const COLORS: Readonly<Record<string, string>> = {
  ERROR: '\x1b[31m',
  WARNING: '\x1b[33m',
};

export function colorShellMessage(text: string): string {
  return text.replace(
    /^(ERROR|WARNING):/gm,
    (all, word: string) => `${COLORS[word] ?? ''}${all}${RESET}`,
  );
}

/** Returns true if messages should be colored. `wish` is the value of `crm -D`. Files and pipes never get colors. */
export function wantsShellColors(
  wish: string | undefined,
  isTerminal: boolean,
  environment: NodeJS.ProcessEnv,
): boolean {
  if (!isTerminal || wish === 'plain') return false;
  if (wish === 'color') return true;
  return (environment['NO_COLOR'] ?? '') === '' && environment['TERM'] !== 'dumb';
}
