/** Records the events of a run as plain sentences, for `--show`. */
import type { PowerOffCause, World } from '@holdfast/world';
import type { Simulation } from './simulation.ts';

/** `atMs` is the time since the first failure. */
export type StoryLine = { readonly atMs: number; readonly text: string };

const POWER_OFF_TEXTS: Readonly<Record<PowerOffCause, string>> = {
  supply: 'is down',
  fence: 'is switched off by a fence device',
  watchdog: 'is reset by its watchdog',
  panic: 'resets',
};

/** The log messages that explain a decision or a wait. */
const SHOWN_EVENTS: ReadonlySet<string> = new Set([
  ...[
    'node-lost',
    'waiting-for',
    'resumed',
    'link-down',
    'qdevice-lost',
    'watchdog-starved',
    'op-failed',
    'sbd-disk',
    'sbd-fenced',
    'address-borrowed',
    'loan-ended',
  ],
  ...[
    'fence-started',
    'fence-delay',
    'fence-level',
    'fence-confirmed',
    'fence-failed',
    'fence-gave-up',
    'fenced-alive',
  ],
]);

export type Story = { readonly lines: readonly StoryLine[]; readonly add: (text: string) => void };

export function startStory({ world, design }: Simulation): Story {
  const lines: StoryLine[] = [];
  const startedAt = world.now();
  const add = (text: string): void => {
    lines.push({ atMs: world.now() - startedAt, text });
  };
  world.on('powered-off', ({ node, cause }) => {
    add(`${node} ${POWER_OFF_TEXTS[cause]}`);
  });
  world.on('powered-on', ({ node }) => {
    add(`${node} boots`);
  });
  world.on('daemon-started', ({ node }) => {
    add(`holdfastd starts on ${node}`);
  });
  world.on('service-started', ({ node, resource }) => {
    add(`${resource} starts on ${node}`);
  });
  world.on('service-stopped', ({ node, resource }) => {
    add(`${resource} stops on ${node}`);
  });
  world.on('service-promoted', ({ node, resource }) => {
    add(`${resource} is promoted on ${node}`);
  });
  world.on('service-demoted', ({ node, resource }) => {
    add(`${resource} is demoted on ${node}`);
  });
  world.on('fence-ordered', ({ node, run }) => {
    add(`${node} sends "${run.action}" for ${run.target} to ${run.device}`);
  });
  followLogs(world, add);
  followQuorum(world, design.nodes, add);
  return { lines, add };
}

/** Every member logs most events, and a blocked cluster repeats them, so each message is shown once for each boot. */
function followLogs(world: World, add: Story['add']): void {
  const shown = new Set<string>();
  world.on('daemon-started', () => {
    shown.clear();
  });
  world.on('note', ({ node, note: { event, text } }) => {
    if (!SHOWN_EVENTS.has(event) || shown.has(text)) return;
    shown.add(text);
    add(text.startsWith(`${node} `) ? text : `${node}: ${text}`);
  });
}

function followQuorum(world: World, nodes: readonly string[], add: Story['add']): void {
  const quorate = new Set(nodes);
  world.on('daemon-started', ({ node }) => quorate.delete(node));
  world.on('stepped', ({ node, machine: { controller } }) => {
    const { quorum } = controller;
    if (quorum.kind === 'pending' || quorum.count.quorate === quorate.has(node)) return;
    if (quorum.count.quorate) quorate.add(node);
    else quorate.delete(node);
    add(`${node} ${quorum.count.quorate ? 'has' : 'loses'} quorum`);
  });
}
