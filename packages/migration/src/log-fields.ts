/**
 * Extracts the fields from the log messages of 0.1.0 and 0.2.0, which had only a text. A log is never rewritten, so this
 * conversion runs when a line is read. The patterns must not be updated when the current messages change.
 */
import type { LogFields } from '@holdfast/base';

type Groups = readonly (string | undefined)[];
type Format = readonly [event: RegExp, text: RegExp, read: (groups: Groups) => LogFields];

const aboutNode = ([node = '']: Groups): LogFields => ({ node });
const nodeIsOff = ([node = '']: Groups): LogFields => ({ node, isOff: true });

/** The first format that matches is used. */
const FORMATS: readonly Format[] = [
  [
    /^op-(done|failed)$/,
    /^(\S+) (\S+)(?: every (\d+) ms)? on (\S+): exit code (-?\d+)/,
    ([resource = '', task = '', interval = '0', node = '', rc]) => ({
      node,
      operation: { resource, task, intervalMs: Number(interval), rc: Number(rc) },
    }),
  ],
  [/^membership$/, /members(?: now)?: (.*)$/, ([names = '']) => ({ members: names.split(', ') })],
  [/^node-lost$/, /^(\S+) is lost; it ran (.*)$/, readLoss],
  [/^goodbye$/, /^(\S+) /, aboutNode],
  [/^gather$/, /the last token came (\d+) ms ago$/, ([ms]) => ({ silentMs: Number(ms) })],
  [
    /^link-(up|down)$/,
    /^link (\d+) to node (\d+) is /,
    ([link, peerId]) => ({ link: Number(link), peerId: Number(peerId) }),
  ],
  [
    /^transition$/,
    /^transition (\d+) is (.*)$/,
    ([number, outcome = '']) => ({ transition: Number(number), outcome }),
  ],
  [
    /^address-awaited$/,
    /has the address (.+): holdfastd/,
    ([list = '']) => ({ addresses: list.split(' or ') }),
  ],
  [/^fence-confirmed$/, /^(\S+) is fenced/, nodeIsOff],
  [/^fence-confirmed$/, /^(\S+) is switched on/, ([node = '']) => ({ node, isOff: false })],
  [/^fence-by-hand$/, / that (\S+) is off$/, nodeIsOff],
  [/^fence-(started|taken-over|delay)$/, / fences (\S+)/, aboutNode],
  [/^fence-(failed|stale|withdrawn)$/, /^(?:fencing(?: of)?|a fence of) (\S+) /, aboutNode],
  [/^fence-(withdrawn|retry|gave-up)$/, /^(\S+) is no/, aboutNode],
  [/^fence-level$/, /; (\S+) is fenced by \S+ next$/, aboutNode],
  [/^fence-delay-unreadable$/, / before (\S+) is fenced /, aboutNode],
];

function readLoss([node = '', ran = '']: Groups): LogFields {
  const active = (ran === 'no resources' ? [] : ran.split(', ')).map((each) => {
    const [resource = '', role] = each.split(' ');
    return { resource, isPromoted: role !== undefined };
  });
  return { node, active };
}

/** Returns the fields that the current version logs with the same event, if any. */
export function logFieldsInText(event: string, text: string): LogFields | undefined {
  for (const [events, pattern, read] of FORMATS) {
    const match = events.test(event) ? pattern.exec(text) : null;
    if (match === null) continue;
    const hasReason = /^fence-(failed|taken-over|level|started)$/.test(event);
    return { ...read(match.slice(1)), ...(hasReason && { headline: text.replace(/: .*/s, '') }) };
  }
  return undefined;
}
