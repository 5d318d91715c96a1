/** Groups similar differences, ignoring resource and node names. */
import { type Difference, LEVELS } from './judge.ts';

const TASKS =
  /_(pre_notify_\w+?|post_notify_\w+?|confirmed-\w+?|monitor|start|stop|promote|demote|running|stopped|promoted|demoted|migrate_to|migrate_from|clear_failcount|delete|reload-agent|notify)_(\d+)/;

/**
 * Returns a key that is equal for differences of the same kind. It consists of the most important level that differs
 * and its lines with names removed.
 */
export function kindOf(differences: readonly Difference[]): string {
  const level = LEVELS.find((each) => differences.some((one) => one.level === each)) ?? 'action';
  const lines = differences
    .filter((one) => one.level === level)
    .map(({ by, line }) => `${by}: ${nameless(line)}`);
  return `${level} | ${[...new Set(lines)].sort().slice(0, 6).join(' | ')}`;
}

function nameless(line: string): string {
  if (line.startsWith('broke')) return line;
  if (line.includes(' score ')) {
    return line.replace(/^\S+ (\w+) score.*: (\S+)$/, (_all, what: string) => `${what} score`);
  }
  if (line.startsWith('*')) return /^\* \w+/.exec(line)?.[0] ?? line;
  return line
    .split(' -> ')
    .map((part) => {
      const [, task, interval] = TASKS.exec(part) ?? [];
      const isLeft = part.includes('(not') ? ' (not run)' : '';
      if (task === undefined) return part.split(' ')[0]?.replace(/[-_:].*/, '') ?? '';
      return `${task}${interval === '0' || interval === undefined ? '' : ' recurring'}${isLeft}`;
    })
    .join(' -> ');
}
