/** Colored text for a terminal. A line is a list of spans, so that its width is known without parsing escape codes. */

const CODES = { plain: 0, bold: 1, dim: 2, red: 31, green: 32, yellow: 33 } as const;

export type Style = keyof typeof CODES;
export type Span = readonly [text: string, style: Style];
export type Line = readonly Span[];

/** Returns the line as a string of at most `width` columns. */
export function renderLine(line: Line, width: number, hasColors: boolean): string {
  const isTooLong = line.reduce((sum, [text]) => sum + text.length, 0) > width;
  let space = isTooLong ? width - 1 : width;
  const parts = line.map(([text, style]) => {
    const shown = text.slice(0, space).replaceAll(/\p{Cc}/gu, ' ');
    space -= shown.length;
    const isPlain = !hasColors || style === 'plain' || shown === '';
    return isPlain ? shown : `\u001b[${CODES[style]}m${shown}\u001b[0m`;
  });
  return `${parts.join('')}${isTooLong ? '…' : ''}`;
}

export function markSpan(isHeld: boolean): Span {
  return isHeld ? ['✔', 'green'] : ['✘', 'red'];
}

/** Formats a duration as minutes and seconds, such as `1:05`. */
export function formatClock(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  return `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, '0')}`;
}
