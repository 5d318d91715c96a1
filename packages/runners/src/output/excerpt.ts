/** Picks the lines of a program's output that most likely explain its failure. */
import { WARNING_PREFIX } from './warnings.ts';
import { printableLine, printableText } from './printable-text.ts';

const LINES_SHOWN = 3;
const LINES_SEARCHED = 60;
const LINE_LENGTH_MAX = 220;

/** Stack frames, source markers and trailers of Node.js, Python, Java and Go, and the routine messages of systemd and the service keeper. */
const NOISE: readonly RegExp[] = [
  /^[\s\p{P}\p{S}]*$/u,
  /^\s+(at \S|File "|\.\.\. \d+ more|\S+\.go:\d+)/,
  /^\S+ holdfast: (started |process \d|\S+ could not be started)/,
  /^(Node\.js v\d|Traceback \(most recent|goroutine \d+ \[)/,
  /^\s{2,}(code|errno|syscall|address|port|path|requireStack): /,
  /^(Start(ing|ed)|Failed to start) \S+\.(service|socket|mount) - |: Consumed \S+ CPU time|^See "systemctl/,
];
const ERROR =
  /error|fatal|panic|exception|fail|denied|cannot|can't|could not|unable|refused|no such|not found|in use|invalid|no space|emerg/i;

/** Returns one line. `text` must already be masked: a secret that is cut in two could no longer be recognized. */
export function outputExcerpt(text: string): string {
  const lines = printableText(text)
    .split('\n')
    .filter((line) => !line.startsWith(WARNING_PREFIX) && !NOISE.some((noise) => noise.test(line)))
    .slice(-LINES_SEARCHED)
    .map((line) => printableLine(line, LINE_LENGTH_MAX))
    .filter((line, index, all) => line !== all[index + 1]);
  const last = lines.slice(-LINES_SHOWN);
  // An error message is often followed by a usage text or by shutdown messages.
  const error = last.some((line) => ERROR.test(line))
    ? undefined
    : lines.findLast((line) => ERROR.test(line));
  return (error === undefined ? last : [error, ...last.slice(1)]).join(' | ');
}
