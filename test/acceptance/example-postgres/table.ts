/** Formats the output of `npm run example:postgres`. */
import type { RoundsResult } from './rounds.ts';
import type { SplitResult } from './split.ts';

export function formatRounds(result: RoundsResult): string {
  const { faults, acknowledged, lost, writableAtOnce, diverged } = result;
  const kinds = [...new Set(faults.map(({ fault }) => fault))];
  const rows = kinds.map((kind) => {
    const outages = faults.filter(({ fault }) => fault === kind).map(({ outageMs }) => outageMs);
    const sorted = outages.sort((a, b) => a - b);
    const middle = sorted[Math.floor(sorted.length / 2)] ?? 0;
    const cells = [sorted[0] ?? 0, middle, sorted.at(-1) ?? 0].map(seconds);
    return [kind.padEnd(12), String(sorted.length).padStart(6), ...cells].join('  ');
  });
  const head = ['the leader', 'rounds', 'shortest', '  median', ' longest outage'];
  return `${[head[0]?.padEnd(12), ...head.slice(1)].join('  ')}
${rows.join('\n')}

${lost.length} of ${acknowledged} acknowledged commits lost
${writableAtOnce} server${writableAtOnce === 1 ? '' : 's'} took writes at the same time at most
${diverged.length === 0 ? '' : `acknowledged commits were dropped on ${diverged.join(', ')}\n`}`;
}

function seconds(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`.padStart(8);
}

export function formatSplit({ loser, written, missing, said }: SplitResult): string {
  return `
A split in which both wrote: ${loser} gave way with ${written} commits of its own; ${missing.length} of them are missing in what was saved
${said}
`;
}

export function isRoundsResultGood({ lost, writableAtOnce, diverged }: RoundsResult): boolean {
  return lost.length === 0 && writableAtOnce <= 1 && diverged.length === 0;
}
