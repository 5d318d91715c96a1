/** Draws the customer, the two nodes and the links between them. */
import type { NodeSnapshot, Snapshot } from '../observer.ts';
import type { DemoNodeName } from '../paths.ts';
import type { Line, Span, Style } from './style.ts';

const LABEL_WIDTH = 12;
const VALUE_WIDTH = 14;
/** A box has a border and a space on each side. */
const BOX_WIDTH = LABEL_WIDTH + VALUE_WIDTH + 4;
const GAP_WIDTH = 17;
export const PICTURE_WIDTH = 2 * BOX_WIDTH + GAP_WIDTH;

const NONE: Span = ['-', 'dim'];
const POWER: Readonly<Record<NodeSnapshot['state'], Span>> = {
  on: ['on', 'green'],
  off: ['OFF', 'red'],
  frozen: ['on, FROZEN', 'yellow'],
  crashed: ['on, NO DAEMON', 'yellow'],
};

export function drawPicture(snapshot: Snapshot): Line[] {
  const [left, right] = [drawNode(snapshot, 'haone'), drawNode(snapshot, 'hatwo')];
  const gaps = new Map([
    [1, [center('cluster link', GAP_WIDTH, ' '), 'dim'] as const],
    [2, drawRing(snapshot)],
    [5, [center('replication', GAP_WIDTH, ' '), 'dim'] as const],
    [6, drawReplication(snapshot)],
  ]);
  const blank: Span = [' '.repeat(GAP_WIDTH), 'plain'];
  return [
    ...drawCustomer(snapshot),
    ...left.map((line, row) => [...line, gaps.get(row) ?? blank, ...(right[row] ?? [])]),
  ];
}

function drawCustomer({ nodes, receipts, isServed }: Snapshot): Line[] {
  const style = isServed ? 'green' : 'yellow';
  const middle = Math.floor(PICTURE_WIDTH / 2);
  const reach = middle - BOX_WIDTH / 2;
  const wire = '─'.repeat(reach - 1);
  const indent = (columns: number): string => ' '.repeat(columns);
  let route = `${indent(middle)}╵`;
  if (nodes.haone.hasAddress) route = `${indent(middle - reach)}┌${wire}┘`;
  else if (nodes.hatwo.hasAddress) route = `${indent(middle)}└${wire}┐`;
  return [
    [
      ['customer: '.padStart(middle - 6), 'plain'],
      [`${receipts} receipts`, 'bold'],
      [isServed ? '  buying' : '  waiting', style],
    ],
    [[route, style]],
  ];
}

function drawNode({ nodes }: Snapshot, name: DemoNodeName): Line[] {
  const node = nodes[name];
  const border: Style = node.state === 'off' ? 'dim' : 'plain';
  const present = (isPresent: boolean, text: string): Span => (isPresent ? [text, 'green'] : NONE);
  const rows: readonly (readonly [string, Span])[] = [
    ['power', POWER[node.state]],
    ['till', present(node.hasTill, 'running')],
    ['address', present(node.hasAddress, 'assigned')],
    ['filesystem', present(node.isMounted, 'mounted')],
    ['volume', describeRole(node)],
    ['disk', describeDisk(node)],
    ['sales', [`${node.sales} on disk`, border]],
  ];
  return [
    [
      ['┌─ ', border],
      [name, 'bold'],
      [` ${'─'.repeat(BOX_WIDTH - name.length - 5)}┐`, border],
    ],
    ...rows.map(([label, [value, style]]): Line => [
      [`│ ${label.padEnd(LABEL_WIDTH)}`, border],
      [value.padEnd(VALUE_WIDTH), style],
      [' │', border],
    ]),
    [[`└${'─'.repeat(BOX_WIDTH - 2)}┘`, border]],
  ];
}

function describeRole({ volume }: NodeSnapshot): Span {
  if (volume === undefined) return NONE;
  if (volume.isSuspended) return ['writes held', 'yellow'];
  return [volume.role, volume.role === 'Primary' ? 'green' : 'plain'];
}

/** A disconnected DRBD secondary still reports UpToDate, because it cannot know what it has missed. */
function describeDisk({ volume }: NodeSnapshot): Span {
  if (volume === undefined) return NONE;
  if (volume.disk !== 'UpToDate') return [volume.disk, 'yellow'];
  const isAlone = volume.connection === 'WFConnection' || volume.connection === 'StandAlone';
  return isAlone && volume.role === 'Secondary'
    ? ['disconnected', 'yellow']
    : [volume.disk, 'plain'];
}

function drawRing({ nodes, cutLinks }: Snapshot): Span {
  if (cutLinks.includes('ring')) return [center(' CUT ', GAP_WIDTH, '─'), 'red'];
  const isUp = nodes.haone.state === 'on' && nodes.hatwo.state === 'on';
  return isUp ? ['─'.repeat(GAP_WIDTH), 'green'] : ['·'.repeat(GAP_WIDTH), 'dim'];
}

function drawReplication({ nodes: { haone, hatwo }, cutLinks }: Snapshot): Span {
  if (cutLinks.includes('replication')) return [center(' CUT ', GAP_WIDTH, '═'), 'red'];
  const connections = [haone, hatwo].map(({ volume }) => volume?.connection);
  if (connections.includes('SyncTarget')) return [center(' resync ', GAP_WIDTH, '═'), 'yellow'];
  if (connections.some((each) => each !== 'Connected')) return ['·'.repeat(GAP_WIDTH), 'dim'];
  const [first, last] = [hatwo, haone].map(({ volume }) => volume?.role === 'Primary');
  return [
    `${first === true ? '<' : '═'}${'═'.repeat(GAP_WIDTH - 2)}${last === true ? '>' : '═'}`,
    'green',
  ];
}

function center(text: string, width: number, fill: string): string {
  return text.padStart(Math.ceil((width + text.length) / 2), fill).padEnd(width, fill);
}
