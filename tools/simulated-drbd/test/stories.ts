/**
 * The script that runs on real DRBD 8.4 and on the simulation. The stories run in order on one pair of nodes, so each
 * starts in the state that the previous one left.
 */

export type StoryNode = 'haone' | 'hatwo';

export type StoryStep =
  | { readonly kind: 'run'; readonly node: StoryNode; readonly command: string }
  /** Starts to fill one block with `value`. The write may remain pending during later steps. */
  | {
      readonly kind: 'write';
      readonly node: StoryNode;
      readonly block: number;
      readonly value: number;
    }
  | { readonly kind: 'open' | 'close'; readonly node: StoryNode }
  | { readonly kind: 'power-off' | 'power-on'; readonly nodes: readonly StoryNode[] }
  | { readonly kind: 'link'; readonly state: 'up' | 'cut' }
  /** Sets the exit code of the fence-peer handler on both nodes. With `wait`, it runs until a code is set. */
  | { readonly kind: 'handler'; readonly exit: number | 'wait' }
  /** Edits drbd.conf on both nodes. */
  | { readonly kind: 'fencing'; readonly policy: 'resource-and-stonith' | 'dont-care' };

export type Story = { readonly name: string; readonly steps: readonly StoryStep[] };

/** The state of a running node after a step. */
export type NodeObservation = {
  /** The lines of /proc/drbd that describe the device. */
  readonly proc: string;
  /** The output of `drbdadm get-gi`. */
  readonly generations: string;
  /** The first byte of each of the first `OBSERVED_BLOCKS` blocks of the backing disk. */
  readonly data: string;
  /** The handlers that DRBD has called since the node booted. */
  readonly handlers: string;
  /** The outcome of the latest write since the node booted: empty, `pending`, `done`, or the text of the error. */
  readonly write: string;
};

export type StepRecord = {
  readonly story: string;
  readonly step: string;
  /** The exit code and output of a command. */
  readonly code?: number;
  readonly output?: string;
  /** A node without power is absent. */
  readonly nodes: Partial<Record<StoryNode, NodeObservation>>;
};

export const STORY_NODES: readonly StoryNode[] = ['haone', 'hatwo'];
export const OBSERVED_BLOCKS = 8;
export const STORY_DISK_BYTES = 4 * 1024 * 1024;

export function describeStep(step: StoryStep): string {
  return Object.values(step).join(' ');
}

const one = (command: string): StoryStep => ({ kind: 'run', node: 'haone', command });
const two = (command: string): StoryStep => ({ kind: 'run', node: 'hatwo', command });
const write = (node: StoryNode, block: number, value: number): StoryStep => ({
  kind: 'write',
  node,
  block,
  value,
});
const off = (...nodes: StoryNode[]): StoryStep => ({ kind: 'power-off', nodes });
const on = (...nodes: StoryNode[]): StoryStep => ({ kind: 'power-on', nodes });
const handler = (exit: number | 'wait'): StoryStep => ({ kind: 'handler', exit });
const CUT: StoryStep = { kind: 'link', state: 'cut' };
const RESTORE: StoryStep = { kind: 'link', state: 'up' };

/** Exit codes of the fence-peer handler. */
const FAILED = 1;
const PEER_OUTDATED = 4;
const PEER_UNREACHABLE = 5;
const PEER_FENCED = 7;

export const STORIES: readonly Story[] = [
  {
    name: 'first synchronization',
    steps: [
      handler(PEER_FENCED),
      one('drbdadm up r1'),
      one('drbdadm primary r0'),
      one('drbdadm up r0'),
      one('drbdsetup down r0'),
      one('drbdadm create-md --force r0'),
      two('drbdadm create-md --force r0'),
      one('drbdadm up r0'),
      two('drbdadm adjust r0'),
      one('drbdadm primary r0'),
      one('drbdadm primary --force r0'),
      write('haone', 0, 1),
    ],
  },
  {
    name: 'handover',
    steps: [
      write('hatwo', 0, 2),
      { kind: 'open', node: 'haone' },
      one('drbdsetup secondary r0'),
      one('drbdsetup secondary 0'),
      one('drbdsetup down r0'),
      { kind: 'close', node: 'haone' },
      one('drbdsetup secondary 0'),
      two('drbdadm primary r0'),
      write('hatwo', 1, 3),
    ],
  },
  {
    name: 'two primaries refused',
    steps: [
      one('drbdadm primary r0'),
      one('drbdadm primary --force r0'),
      two('drbdadm primary r0'),
      one('drbdadm connect r0'),
      one('drbdadm up r0'),
      one('drbdadm create-md --force r0'),
      two('drbdadm outdate r0'),
    ],
  },
  { name: 'loss of the secondary', steps: [off('haone'), write('hatwo', 2, 4)] },
  { name: 'return of the secondary', steps: [on('haone'), one('drbdadm up r0')] },
  {
    name: 'loss of the primary',
    steps: [off('hatwo'), one('drbdadm primary r0'), write('haone', 3, 5)],
  },
  { name: 'return of the primary', steps: [on('hatwo'), two('drbdadm up r0')] },
  {
    name: 'both lost, one boots alone',
    steps: [
      write('haone', 4, 6),
      off('haone', 'hatwo'),
      on('hatwo'),
      two('drbdadm up r0'),
      handler(FAILED),
      two('drbdadm primary r0'),
      handler(PEER_UNREACHABLE),
      two('drbdadm primary r0'),
      handler(PEER_FENCED),
      two('drbdadm primary r0'),
      write('hatwo', 5, 7),
      on('haone'),
      CUT,
      one('drbdadm up r0'),
      RESTORE,
    ],
  },
  {
    name: 'link cut with fencing',
    steps: [
      handler('wait'),
      CUT,
      write('hatwo', 6, 8),
      handler(PEER_OUTDATED),
      handler(FAILED),
      one('drbdadm primary r0'),
      RESTORE,
      CUT,
      write('hatwo', 7, 9),
      RESTORE,
      handler(PEER_OUTDATED),
    ],
  },
  {
    name: 'outdated copy refused',
    steps: [
      one('drbdsetup down r0'),
      write('hatwo', 0, 10),
      CUT,
      one('drbdadm up r0'),
      one('drbdadm primary r0'),
      RESTORE,
      CUT,
      one('drbdadm outdate r0'),
      one('drbdadm primary r0'),
      RESTORE,
      two('drbdadm disconnect r0'),
      two('drbdadm connect r0'),
      two('drbdadm secondary r0'),
      one('drbdadm down r0'),
      two('drbdadm down r0'),
      one('drbdadm up r0'),
      two('drbdadm up r0'),
      two('drbdadm primary r0'),
    ],
  },
  {
    name: 'link cut without fencing',
    steps: [
      { kind: 'fencing', policy: 'dont-care' },
      one('drbdadm adjust r0'),
      two('drbdadm adjust r0'),
      CUT,
      write('hatwo', 1, 11),
      RESTORE,
    ],
  },
  {
    name: 'split brain resolved',
    steps: [
      CUT,
      one('drbdadm primary r0'),
      write('haone', 2, 12),
      write('hatwo', 3, 13),
      one('drbdadm secondary r0'),
      RESTORE,
      two('drbdadm connect --discard-my-data r0'),
      one('drbdadm disconnect r0'),
      one('drbdadm connect --discard-my-data r0'),
      two('drbdadm connect r0'),
      write('hatwo', 4, 14),
    ],
  },
];
