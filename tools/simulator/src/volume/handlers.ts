/** A model of the fence-peer and unfence-peer handlers in tools/drbd-lab. They run one at a time. */
import { cibChangeBetween, newXmlElement, type XmlElement } from '@holdfast/cib';
import type { OperatorAnswer } from '@holdfast/controller';
import { FENCE_PEER_EXIT } from '@holdfast/simulated-drbd';
import type { Host, World } from '@holdfast/world';
import { type ResourceDesign, topIdOf } from '../scenario/scenario.ts';
import { allowedNode, fenceConstraint } from './constraint.ts';

const CALL_TIMEOUT_MS = 10_000;
const HANDLER_TIMEOUT_MS = 90_000;
const RETRY_MS = 100;
const START_MS = 10;
const EXIT_FAILED = 1;

type HandlerParts = {
  readonly world: World;
  readonly host: Host;
  readonly peer: string;
  readonly design: ResourceDesign;
};

/** Ends an attempt with an exit code, or with undefined if the attempt must be repeated. */
type EndAttempt = (code: number | undefined) => void;

type Handler = {
  readonly isNeeded: () => boolean;
  /** `allowed` is the node that the constraint currently names. */
  readonly attempt: (allowed: string | undefined, end: EndAttempt) => void;
  readonly exit?: (code: number) => void;
};

export class Handlers {
  readonly #parts: HandlerParts;
  readonly #queue: Handler[] = [];
  #call: { readonly id: string; readonly onAnswer: (answer: OperatorAnswer) => void } | undefined;

  constructor(parts: HandlerParts) {
    this.#parts = parts;
    parts.world.on('answered', ({ id, answer }) => {
      if (id === this.#call?.id) this.#call.onAnswer(answer);
    });
  }

  /** Succeeds only if the peer has stored the constraint or the change is durable without the peer. */
  fencePeer(isNeeded: () => boolean, exit: (code: number) => void): void {
    const { host, peer } = this.#parts;
    const attempt: Handler['attempt'] = (allowed, end) => {
      if (allowed !== undefined && allowed !== host.name) end(EXIT_FAILED);
      else
        this.#change(allowed, host.name, (answer) => {
          if (answer.kind !== 'receipt') end(undefined);
          else if (answer.receipt.storedOn.some((node) => node === peer))
            end(FENCE_PEER_EXIT.outdated);
          else end(answer.receipt.durable ? FENCE_PEER_EXIT.fenced : undefined);
        });
    };
    this.#enqueue({ isNeeded, attempt, exit });
  }

  unfencePeer(isNeeded: () => boolean): void {
    const { host } = this.#parts;
    const attempt: Handler['attempt'] = (allowed, end) => {
      if (allowed !== host.name) end(0);
      else
        this.#change(allowed, undefined, ({ kind }) => {
          if (kind === 'receipt') host.log('the unfence-peer handler has removed its constraint');
          end(kind === 'receipt' ? 0 : undefined);
        });
    };
    this.#enqueue({ isNeeded, attempt });
  }

  #enqueue(handler: Handler): void {
    if (this.#queue.push(handler) === 1) this.#startNext();
  }

  #startNext(): void {
    const { host } = this.#parts;
    const [handler] = this.#queue;
    if (handler === undefined) return;
    const deadline = host.now() + HANDLER_TIMEOUT_MS;
    const exit = (code: number): void => {
      this.#queue.shift();
      this.#startNext();
      handler.exit?.(code);
    };
    const repeat = (): void => {
      if (!handler.isNeeded() || host.now() >= deadline) exit(EXIT_FAILED);
      else
        this.#attempt(handler, (code) => {
          if (code === undefined) host.later(RETRY_MS, repeat);
          else exit(code);
        });
    };
    host.later(START_MS, repeat);
  }

  /** Connects to the daemon and reads the CIB. The attempt ends when the daemon exits or does not respond in time. */
  #attempt(handler: Handler, onEnd: EndAttempt): void {
    const { host } = this.#parts;
    const { daemon } = host;
    const deadline = host.now() + CALL_TIMEOUT_MS;
    let isOver = false;
    const end: EndAttempt = (code) => {
      if (isOver) return;
      isOver = true;
      this.#call = undefined;
      host.later(1, () => {
        onEnd(code);
      });
    };
    const watch = (): void => {
      if (daemon?.isAlive !== true || host.now() >= deadline) end(undefined);
      else if (!isOver) host.later(RETRY_MS, watch);
    };
    watch();
    daemon?.later(1, () => {
      if (!isOver) handler.attempt(allowedNode(daemon.node.controller.store.root), end);
    });
  }

  #change(
    before: string | undefined,
    after: string | undefined,
    onAnswer: (answer: OperatorAnswer) => void,
  ): void {
    const { world, host, design } = this.#parts;
    const configuration = (node: string | undefined): XmlElement => {
      const constraints = node === undefined ? [] : [fenceConstraint(topIdOf(design), node)];
      return newXmlElement('configuration', {}, [newXmlElement('constraints', {}, constraints)]);
    };
    const id = `handler-${host.name}-${world.now()}`;
    const change = cibChangeBetween(configuration(before), configuration(after));
    this.#call = { id, onAnswer };
    host.request(id, { kind: 'change-configuration', change, user: 'root' });
  }
}
