/** Records the world's events as plain data, from which the main thread builds the HTML timeline. */
import type { GraphAction } from '@holdfast/transition';
import type { Host, World } from '@holdfast/world';
import type { Step } from '../scenario/scenario.ts';
import { lastVoteCount } from '@holdfast/controller';

export type Change = {
  readonly atMs: number;
  /** `up`, `down`, `off`, `fencing` or a node name. It is undefined if the lane is empty from this time on. */
  readonly state: string | undefined;
  readonly text: string;
};

export type Mark = { readonly atMs: number; readonly text: string };

export type Track = {
  readonly kind: 'node' | 'device' | 'resource';
  readonly changes: Change[];
  readonly marks: Mark[];
};

/** A run of a fence agent that switches a node off. */
export type FenceCall = Mark & { readonly device: string; readonly target: string };

export type Recording = {
  /** The tracks by the name of their lane. */
  readonly tracks: Map<string, Track>;
  readonly fenceCalls: FenceCall[];
  readonly decisions: {
    readonly atMs: number;
    readonly node: string;
    readonly actions: readonly string[];
  }[];
};

export type Replay = Recording & {
  /** The time from which the steps count, or undefined if the run ended before that. */
  readonly startedAt: number | undefined;
  /** The steps that took place, with their actual times and nodes. */
  readonly steps: readonly Step[];
};

export const POWER_OFF_TEXTS = {
  supply: 'no power',
  fence: 'fenced',
  watchdog: 'reset by the watchdog',
  panic: 'panic',
} as const;

const DAEMON_END_TEXTS = {
  crashed: 'crashed',
  left: 'stopped',
  forced: 'stopped by force',
  fenced: 'stopped after fencing',
} as const;

/** The log events that begin or end a fencing operation. */
const FENCING_EVENTS = [
  'fence-started',
  'fence-confirmed',
  'fence-by-hand',
  'fence-failed',
  'fence-withdrawn',
];

export function newRecording(): Recording {
  return { tracks: new Map(), fenceCalls: [], decisions: [] };
}

/** Subscribes to the events of a world, and adds them to a recording. */
export class Recorder {
  readonly #recording: Recording;
  readonly #world: World;

  constructor(world: World, recording: Recording) {
    this.#world = world;
    this.#recording = recording;
    for (const host of world.hosts) {
      this.#set(
        `${host.name} power`,
        host.isPowered() ? 'up' : 'off',
        host.isPowered() ? 'on' : 'off',
      );
      this.#track(`${host.name} daemon`);
      this.#track(`${host.name} membership`);
    }
    this.#watchHosts();
    this.#watchServices();
    this.#watchFencing();
    this.#watchDecisions();
  }

  #watchHosts(): void {
    const world = this.#world;
    world.on('powered-on', ({ node }) => {
      this.#set(`${node} power`, 'up', 'on');
    });
    world.on('powered-off', ({ node, cause, active }) => {
      this.#set(`${node} power`, 'off', POWER_OFF_TEXTS[cause]);
      if (cause === 'watchdog' || cause === 'panic')
        this.#mark(`${node} power`, POWER_OFF_TEXTS[cause]);
      for (const lane of ['daemon', 'membership']) this.#set(`${node} ${lane}`, undefined);
      for (const resource of active) this.#setService(resource, node, undefined);
    });
    world.on('frozen', ({ node }) => {
      this.#set(`${node} power`, 'down', 'frozen');
    });
    world.on('thawed', ({ node }) => {
      this.#set(`${node} power`, 'up', 'on');
    });
    world.on('daemon-started', ({ node }) => {
      this.#set(`${node} daemon`, 'up', 'running');
    });
    world.on('daemon-ended', ({ node, how }) => {
      this.#set(`${node} daemon`, how === 'left' ? 'off' : 'down', DAEMON_END_TEXTS[how]);
      this.#set(`${node} membership`, undefined);
    });
    world.on('stepped', ({ node, machine: { controller } }) => {
      const { view, quorum } = controller;
      if (view.kind !== 'agreed') this.#set(`${node} membership`, 'off', 'forming');
      else {
        const members = namesOf(world.hosts, view.members);
        const text = lastVoteCount(quorum).quorate ? members : `${members} (no quorum)`;
        this.#set(`${node} membership`, lastVoteCount(quorum).quorate ? 'up' : 'down', text);
      }
    });
  }

  #watchServices(): void {
    const world = this.#world;
    for (const [event, role] of [
      ['service-started', 'started'],
      ['service-promoted', 'promoted'],
      ['service-demoted', 'started'],
      ['service-stopped', undefined],
    ] as const)
      world.on(event, ({ node, resource }) => {
        this.#setService(resource, node, role);
      });
    world.on('note', ({ node, note: { event, text, fields } }) => {
      // Every member logs a failed operation, so only the message of the affected node is used.
      if (event === 'op-failed' && fields?.node === node && fields.operation !== undefined)
        this.#mark(
          `${fields.operation.resource.replace(/:\d+$/, '')} on ${node}`,
          text,
          'resource',
        );
    });
  }

  #watchFencing(): void {
    const world = this.#world;
    world.on('note', ({ note: { event, text, fields } }) => {
      if (fields?.node === undefined || !FENCING_EVENTS.includes(event)) return;
      const name = `fencing of ${fields.node}`;
      this.#track(name, 'device');
      if (event === 'fence-started') this.#set(name, 'fencing', 'pending');
      else this.#set(name, undefined);
      if (event === 'fence-failed') this.#mark(name, text);
    });
    world.on('fence-ordered', ({ node, run: { device, action, target } }) => {
      const text = `${action} of ${target} by ${node}`;
      this.#recording.fenceCalls.push({ atMs: world.now(), device, target, text });
    });
  }

  #watchDecisions(): void {
    const world = this.#world;
    world.on('decided', ({ node, graph }) => {
      const actions = graph.actions.flatMap(describeAction);
      if (actions.length > 0) this.#recording.decisions.push({ atMs: world.now(), node, actions });
    });
  }

  #setService(resource: string, node: string, role: 'started' | 'promoted' | undefined): void {
    const name = `${resource} on ${node}`;
    this.#track(name, 'resource');
    this.#set(name, role && (role === 'promoted' ? 'up' : node), role);
  }

  #set(name: string, state: string | undefined, text = ''): void {
    const { changes } = this.#track(name);
    const last = changes.at(-1);
    if (last === undefined || last.state !== state || last.text !== text)
      changes.push({ atMs: this.#world.now(), state, text });
  }

  #mark(name: string, text: string, kind?: Track['kind']): void {
    this.#track(name, kind).marks.push({ atMs: this.#world.now(), text });
  }

  #track(name: string, kind: Track['kind'] = 'node'): Track {
    const track = this.#recording.tracks.get(name) ?? { kind, changes: [], marks: [] };
    this.#recording.tracks.set(name, track);
    return track;
  }
}

function namesOf(hosts: readonly Host[], ids: readonly number[]): string {
  const names = hosts.filter(({ id }) => ids.includes(id)).map(({ name }) => name);
  return names.length === hosts.length ? 'all nodes' : names.join(' ');
}

/** Describes an action that changes the state of a node or a resource. Other actions are omitted. */
function describeAction(action: GraphAction): readonly string[] {
  if (action.kind === 'fence') return [`fence ${action.target} (${action.reason})`];
  if (action.kind === 'shutdown') return [`shut down ${action.node}`];
  const isChange = action.kind === 'resource' && !['monitor', 'notify'].includes(action.task);
  return isChange ? [`${action.task} ${action.resource} on ${action.node}`] : [];
}
