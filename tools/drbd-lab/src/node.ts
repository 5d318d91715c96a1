/** Drives the state machine of one node with its files, its link, its clients and the clock. */
import { randomInt } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, openSync, readFileSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { monotonicNow, type Prng } from '@holdfast/base';
import {
  bootDrbd,
  type CommandResult,
  type DeviceRequest,
  type DrbdEffect,
  type DrbdInput,
  type DrbdMessage,
  type DrbdNodeStatus,
  type DrbdState,
  drbdStatus,
  formatProcDrbd,
  type Metadata,
  nextDrbdDeadline,
  stepDrbd,
} from '@holdfast/simulated-drbd';
import { readDrbdImage, readNodeConfig, replaceFile, type StatusFile } from './files.ts';
import { Handlers } from './handlers.ts';
import { openLink } from './link.ts';
import { type DrbdPaths, drbdPaths } from './paths.ts';
import { type Respond, serveRequests } from './requests.ts';

const SYSTEM_RANDOM: Prng = {
  below: (bound) => randomInt(bound),
  chance: (numerator, denominator) => randomInt(denominator) < numerator,
};

export class DrbdNode {
  readonly #root: string;
  readonly #paths: DrbdPaths;
  readonly #state: DrbdState;
  readonly #disk: number;
  readonly #handlers: Handlers;
  readonly #send: (message: DrbdMessage) => void;
  readonly #clients = new Map<number, Respond>();
  #requests = 0;
  #timer: NodeJS.Timeout | undefined;
  #published = '';
  /** The counters are published only at a command, because two more files for each write would slow the device. */
  #counters: DrbdNodeStatus['io'] | undefined;
  #wasInSync = false;

  /** Starts the node. It runs until the process is killed. */
  constructor(root: string) {
    const paths = drbdPaths(root);
    const config = readNodeConfig(root);
    const metadata = existsSync(paths.metadata)
      ? (JSON.parse(readFileSync(paths.metadata, 'utf8')) as Metadata)
      : undefined;
    this.#root = root;
    this.#paths = paths;
    this.#state = bootDrbd({ config, metadata, image: readDrbdImage(root), random: SYSTEM_RANDOM });
    this.#disk = openSync(paths.image, 'r+');
    this.#handlers = new Handlers({ root, config, log: this.#log });
    this.#send = openLink(config, paths.linkCut, (message) => {
      this.#step({ kind: 'message', message });
    });
    serveRequests(paths, this.#onRequest);
    mkdirSync(dirname(paths.log), { recursive: true });
    this.#log('the simulated DRBD has started; it is a test device and not for production data');
    this.#publishStatus();
  }

  readonly #log = (text: string): void => {
    appendFileSync(this.#paths.log, `${new Date().toISOString()} ${text}\n`);
  };

  readonly #onRequest = (args: readonly string[], respond: Respond): void => {
    this.#requests += 1;
    const id = this.#requests;
    this.#clients.set(id, respond);
    const { fencing, diskCondition: condition } = readNodeConfig(this.#root);
    if (condition !== undefined) this.#step({ kind: 'disk', condition });
    if (args[0] === 'device') {
      this.#step({ kind: 'device', id, request: parseDeviceRequest(args) });
      return;
    }
    this.#step({ kind: 'configure', fencing });
    if (condition === 'failing' && /^(up|adjust|attach)$/.test(args[1] ?? ''))
      this.#log('cannot attach the disk');
    this.#step({ kind: 'command', id, args });
  };

  #step(input: DrbdInput): void {
    const effects = stepDrbd(this.#state, input, monotonicNow());
    // A client that has received its result must not read an older status.
    if (input.kind === 'command') this.#counters = drbdStatus(this.#state)?.io;
    this.#publishStatus();
    for (const effect of effects) this.#execute(effect);
    this.#unfenceIfInSync();
    clearTimeout(this.#timer);
    const deadline = nextDrbdDeadline(this.#state);
    if (deadline === undefined) return;
    // On a busy host, the response to a ping may already have arrived. setImmediate allows that response to be read
    // before the tick runs.
    const tick = (): void => {
      this.#step({ kind: 'tick' });
    };
    this.#timer = setTimeout(() => setImmediate(tick), Math.max(1, deadline - monotonicNow()));
  }

  #execute(effect: DrbdEffect): void {
    switch (effect.kind) {
      case 'store-metadata':
        replaceFile(this.#paths.metadata, JSON.stringify(effect.metadata));
        break;
      case 'write-disk':
        writeSync(this.#disk, effect.data, 0, effect.data.length, effect.offset);
        break;
      case 'send':
        this.#send(effect.message);
        break;
      case 'command-result':
        this.#respond(effect.id, effect.result);
        break;
      case 'device-result': {
        const stdout = Buffer.from(effect.data).toString('base64');
        this.#respond(effect.id, { code: 0, stdout, stderr: '' });
        break;
      }
      case 'device-error':
        this.#respond(effect.id, { code: 1, stdout: '', stderr: effect.code });
        break;
      case 'fence-peer':
        void this.#fencePeer(effect.id);
        break;
      case 'after-resync-target':
        // This handler is not configured, because the synchronization source removes the constraint.
        break;
      case 'log':
        this.#log(effect.text);
        break;
    }
  }

  #respond(id: number, result: CommandResult): void {
    this.#clients.get(id)?.(result);
    this.#clients.delete(id);
  }

  async #fencePeer(id: number): Promise<void> {
    const code = await this.#handlers.fencePeer(() => this.#state.fenceCall === id);
    this.#step({ kind: 'fence-peer-exited', id, code });
  }

  readonly #isInSync = (): boolean => {
    const { connection, disk, peerDisk } = this.#state;
    return connection === 'Connected' && disk === 'UpToDate' && peerDisk === 'UpToDate';
  };

  #unfenceIfInSync(): void {
    const isInSync = this.#isInSync();
    if (isInSync && !this.#wasInSync) void this.#handlers.unfencePeer(this.#isInSync);
    this.#wasInSync = isInSync;
  }

  #publishStatus(): void {
    const status = drbdStatus(this.#state);
    const file: StatusFile = {
      pid: process.pid,
      status: status && { ...status, io: this.#counters ?? status.io },
    };
    const text = JSON.stringify(file);
    if (text === this.#published) return;
    this.#published = text;
    replaceFile(this.#paths.proc, formatProcDrbd(file.status, this.#state.config));
    replaceFile(this.#paths.status, text);
  }
}

function parseDeviceRequest([, kind, first = '', second = '']: readonly string[]): DeviceRequest {
  if (kind === 'open' || kind === 'close') return { kind, holder: decodeURIComponent(first) };
  const offset = Number(first);
  return kind === 'write'
    ? { kind, offset, data: Buffer.from(second, 'base64') }
    : { kind: 'read', offset, length: Number(second) };
}
