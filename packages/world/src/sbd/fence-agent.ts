/** Simulates the SBD fence agent, together with the checks that the daemon makes before it runs that agent. */
import { withWatchedSbdDisks } from '@holdfast/controller';
import { type FenceAgentRun, sbdDeliveryProblem, sbdDevicePaths } from '@holdfast/fencing';
import type { Context } from '../core/context.ts';
import { between } from '../core/random.ts';
import type { DeviceReply } from '../hardware/devices.ts';
import type { Daemon } from '../host/daemon.ts';
import { isFencingMessage, LOOP_MS, type SharedDisks, type SlotMessage } from './disks.ts';

/** One run of the agent. `after` does nothing once the agent has been killed. */
type Call = {
  readonly caller: string;
  readonly run: FenceAgentRun;
  readonly paths: readonly string[];
  readonly after: (waitMs: number, next: () => void) => void;
  readonly exit: (code: number, output?: string) => void;
};

const POLL_MS = 100;
const STATUS_CODES = { on: 0, off: 2 };

export class SbdFenceAgent {
  readonly #context: Context;
  readonly #disks: SharedDisks;
  /** The last time at which each node was off. It is infinite while the node is off. */
  readonly #lastOffAt = new Map<string, number>();

  constructor(context: Context, disks: SharedDisks) {
    this.#context = context;
    this.#disks = disks;
    context.on('powered-off', ({ node }) => this.#lastOffAt.set(node, Infinity));
    context.on('powered-on', ({ node }) => this.#lastOffAt.set(node, context.now()));
  }

  /** Returns true if the start or monitor of the device's resource succeeds on the daemon's node. */
  isUsable(daemon: Daemon, parameters: FenceAgentRun['parameters']): boolean {
    const paths = pathsOf(daemon, parameters);
    const usable = paths.filter((path) => this.#disks.open(daemon.machine.name, path));
    return 2 * usable.length > paths.length;
  }

  run(
    daemon: Daemon,
    requested: FenceAgentRun,
    isAlive: () => boolean,
    reply: (reply: DeviceReply) => void,
  ): void {
    const run = withWatchedSbdDisks(daemon.node.controller, requested);
    const call: Call = {
      caller: daemon.machine.name,
      run,
      paths: pathsOf(daemon, run.parameters),
      after: (waitMs, next) => {
        daemon.later(waitMs, () => {
          if (isAlive()) next();
        });
      },
      exit: (code, output = '') => {
        reply({ code, output });
      },
    };
    call.after(between(daemon.machine.random, 5, 100), () => {
      const isChecked = run.isDrill === true || run.action === 'off' || run.action === 'reboot';
      const problem = isChecked ? this.#deliveryProblem(call) : undefined;
      if (problem !== undefined) call.exit(1, problem);
      else if (run.action === 'list') this.#list(call);
      else if (run.action === 'monitor') call.exit(this.isUsable(daemon, run.parameters) ? 0 : 1);
      else if (run.isDrill === true) this.#test(call);
      else if (run.action === 'status') this.#status(call);
      else if (run.action === 'on') call.exit(this.#write(call, 'clear') === undefined ? 1 : 0);
      else
        this.#awaitNoTest(call, 2 * LOOP_MS, () => {
          this.#fence(call);
        });
    });
  }

  #deliveryProblem({ caller, run, paths }: Call): string | undefined {
    const { target, plug, sbdWatched: watched, sbdRefusal } = run;
    if (sbdRefusal !== undefined || watched === undefined) return sbdRefusal;
    const written = paths.map((path) => this.#disks.identify(caller, path));
    return sbdDeliveryProblem({ target, plug, written, watched });
  }

  #list({ caller, paths, exit }: Call): void {
    const [slots] = paths.flatMap((path) => this.#disks.open(caller, path) ?? []);
    if (slots === undefined) exit(1, 'no shared disk can be read');
    else exit(0, [...slots.keys()].map((name) => `${name},${name}`).join('\n'));
  }

  #status(call: Call): void {
    const messages = this.#read(call);
    if (!isMajority(call, messages)) call.exit(1, tooFewSlots(call));
    else if (isMajority(call, messages.filter(isFencingMessage)))
      call.exit(STATUS_CODES.off, 'Status: OFF');
    else call.exit(STATUS_CODES.on, 'Status: ON');
  }

  #test(call: Call): void {
    const { word } = this.#read(call).find(isFencingMessage) ?? {};
    if (word !== undefined) call.exit(1, `the slot of ${call.run.plug} holds the message ${word}`);
    else if (this.#write(call, 'test') === undefined) call.exit(1, tooFewSlots(call));
    else
      this.#awaitNoTest(call, (this.#disks.header?.watchdogMs ?? 0) + LOOP_MS, () => {
        const cleared = this.#read(call).filter((message) => message.word === 'clear');
        if (isMajority(call, cleared)) call.exit(0, 'test message consumed');
        else call.exit(1, `${call.run.plug} did not consume a test message`);
      });
  }

  #awaitNoTest(call: Call, leftMs: number, next: () => void): void {
    if (leftMs <= 0 || this.#read(call).every(({ word }) => word !== 'test')) next();
    else
      call.after(POLL_MS, () => {
        this.#awaitNoTest(call, leftMs - POLL_MS, next);
      });
  }

  /** Writes the message, checks after one watchdog timeout that it is still there, and waits for msgwait. */
  #fence(call: Call): void {
    const { caller, run } = call;
    const { header } = this.#disks;
    const isOff = run.parameters['message'] === undefined && run.action === 'off';
    const word = isOff || run.parameters['message'] === 'off' ? 'off' : 'reset';
    const written = this.#write(call, word);
    if (written === undefined || header === undefined) {
      call.exit(1, tooFewSlots(call));
      return;
    }
    this.#context.log(caller, `writes ${word} to the SBD slot of ${run.plug}`);
    call.after(header.watchdogMs, () => {
      const isKept = written
        .flatMap((path) => this.#disks.open(caller, path) ?? [])
        .every((slots) => isFencingMessage(slots.get(run.plug)));
      call.after(header.msgwaitMs - header.watchdogMs, () => {
        if (!isKept) this.#context.log(caller, `finds the SBD slot of ${run.plug} overwritten`);
        if (isKept) this.#confirm(call);
        else call.exit(1, `the message for ${run.plug} was overwritten before it was delivered`);
      });
    });
  }

  /** The agent reports success regardless of the target's state. The event states when the target really was off. */
  #confirm(call: Call): void {
    const { target: node, action } = call.run;
    const at = this.#lastOffAt.get(node);
    if (at !== undefined)
      this.#context.emit('confirmed-off', { node, at: Math.min(at, this.#context.now()) });
    if (action !== 'off' || isMajority(call, this.#read(call).filter(isFencingMessage)))
      call.exit(0);
    else call.exit(1, `${node} was not confirmed off`);
  }

  #read({ caller, run, paths }: Call): readonly SlotMessage[] {
    return paths.flatMap((path) => this.#disks.open(caller, path)?.get(run.plug) ?? []);
  }

  /** Returns the disks that have received the message. Writes nothing unless a majority of the disks have the slot. */
  #write(call: Call, word: SlotMessage['word']): readonly string[] | undefined {
    const { caller, run, paths } = call;
    const found = paths.filter((path) => this.#disks.open(caller, path)?.has(run.plug));
    if (!isMajority(call, found)) return undefined;
    for (const path of found) this.#disks.open(caller, path)?.set(run.plug, { word, from: caller });
    return found;
  }
}

/** Returns the disks of the device. Without a parameter, they are the disks that the executing node watches. */
function pathsOf({ node }: Daemon, parameters: FenceAgentRun['parameters']): readonly string[] {
  const named = sbdDevicePaths(parameters);
  return named.length > 0 ? named : (node.config.sbd?.watched ?? []).map(({ path }) => path);
}

function isMajority({ paths }: Call, disks: readonly unknown[]): boolean {
  return 2 * disks.length > paths.length;
}

function tooFewSlots({ run }: Call): string {
  return `the slot of ${run.plug} is accessible on too few disks`;
}
