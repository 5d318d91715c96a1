/**
 * A model of the fence-peer and unfence-peer handlers. They run one at a time. Like LINBIT's, the fence-peer handler
 * checks the state of the peer, runs `cibadmin` once, and takes its success as proof that the peer cannot be promoted.
 * Both remove the constraint, regardless of its owner, if they find the copies in sync.
 */
import type { Prng } from '@holdfast/base';
import { decideFencePeer, type DiskState, FENCE_PEER_FAILED } from '@holdfast/simulated-drbd';
import { between, type Host } from '@holdfast/world';
import type { ResourceDesign } from '../scenario/scenario.ts';
import type { Cibadmin } from '../agents/cibadmin.ts';
import { allowedNode, createWords, deleteWords, peerState, YIELD_PATH } from './constraint.ts';

const HANDLER_TIMEOUT_MS = 90_000;
const YIELD_MS = 20_000;
const POLL_MS = 100;
const START_MS = 10;

type HandlerParts = {
  readonly host: Host;
  readonly peer: string;
  readonly design: ResourceDesign;
  readonly cibadmin: Cibadmin;
  readonly files: ReadonlyMap<string, string>;
  /** Returns true if drbd.conf has a working handler of this name for the resource. */
  readonly isConfigured: (name: 'fence' | 'unfence') => boolean;
  readonly isLonePrimary: () => boolean;
  readonly isInSync: () => boolean;
  /** Called after an attempt to remove the constraint. */
  readonly onUnfenced: () => void;
  readonly readDisk: () => DiskState;
  readonly random: Prng;
};

type Exit = (code: number) => void;

export class Handlers {
  /** Whether the fence-peer handler is running. */
  isFencing = false;
  readonly #parts: HandlerParts;
  readonly #queue: (() => void)[] = [];

  constructor(parts: HandlerParts) {
    this.#parts = parts;
  }

  /** Like `holdfast-exec`, gives the peer a head start while this node yields to it. */
  fencePeer(isNeeded: () => boolean, onExit: Exit): void {
    const { host, files, isLonePrimary } = this.#parts;
    const deadline = host.now() + YIELD_MS;
    const wait = (): void => {
      if (files.has(YIELD_PATH) && host.now() < deadline) host.later(POLL_MS, wait);
      else if (isLonePrimary()) this.#fencePeer(isNeeded, onExit);
      else onExit(FENCE_PEER_FAILED);
    };
    if (files.has(YIELD_PATH)) wait();
    else this.#fencePeer(isNeeded, onExit);
  }

  #fencePeer(isNeeded: () => boolean, onExit: Exit): void {
    const { host, peer, design, isConfigured } = this.#parts;
    this.#enqueue((end) => {
      const deadline = host.now() + HANDLER_TIMEOUT_MS;
      this.isFencing = true;
      // A primary cannot be promoted without its peer if the handler always fails, so only a running one is affected.
      const isRunning = host.services.get(design.id)?.isPromoted === true;
      const isBroken = (design.failingHandlers === true && isRunning) || !isConfigured('fence');
      const exit: Exit = (code) => {
        this.isFencing = false;
        if (isBroken) end();
        else this.#removeConstraintIfInSync(end);
        onExit(code);
      };
      const poll = (): void => {
        const state = peerState(host, peer);
        if (!isNeeded() || host.now() >= deadline) exit(FENCE_PEER_FAILED);
        else if (state === undefined) host.later(POLL_MS, poll);
        else this.#addConstraint(state === 'member', isNeeded, exit);
      };
      if (isBroken) exit(FENCE_PEER_FAILED);
      else poll();
    });
  }

  unfencePeer(): void {
    const { design, isConfigured } = this.#parts;
    this.#enqueue((end) => {
      if (design.failingHandlers === true || !isConfigured('unfence')) end();
      else this.#removeConstraintIfInSync(end);
    });
  }

  /** The removal continues even if the connection fails again. */
  #removeConstraintIfInSync(end: () => void): void {
    const { host, design, cibadmin, random, isInSync, onUnfenced } = this.#parts;
    const onEnd = (): void => {
      onUnfenced();
      end();
    };
    if (!isInSync() || allowedNode(this.#parts, 'original') === undefined) end();
    else
      host.later(between(random, 1, 100), () => {
        cibadmin.run(deleteWords('original', design), () => true, onEnd);
      });
  }

  #addConstraint(isPeerMember: boolean, isNeeded: () => boolean, exit: Exit): void {
    const { host, peer, design, cibadmin, random, readDisk } = this.#parts;
    const allowed = allowedNode(this.#parts, 'original');
    const isNew = allowed === undefined;
    const owner = allowed === host.name ? 'own' : 'peer';
    const constraint = isNew ? 'none' : owner;
    const { code, isFenced } = decideFencePeer({ disk: readDisk(), constraint, isPeerMember });
    // An existing constraint may be left from an attempt whose change is not durable.
    const words = isNew ? createWords('original', design, host.name) : ['--bump'];
    const onEnd = (isSuccess: boolean): void => {
      const isProven = isSuccess && (isNew || peerState(host, peer) !== undefined);
      exit(isProven ? code : FENCE_PEER_FAILED);
    };
    if (isFenced)
      host.later(between(random, 1, 100), () => {
        cibadmin.run(words, isNeeded, onEnd);
      });
    else exit(code);
  }

  #enqueue(handler: (end: () => void) => void): void {
    const start = (): void => {
      this.#parts.host.later(START_MS, () => {
        handler(() => {
          this.#queue.shift();
          this.#queue[0]?.();
        });
      });
    };
    if (this.#queue.push(start) === 1) start();
  }
}
