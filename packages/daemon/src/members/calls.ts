/**
 * Sends requests over the ring to the daemon of another member. These requests are not part of the replicated state: a
 * request or response that is lost in a membership change is not sent again, and the caller gets a timeout.
 */
import { randomUUID } from 'node:crypto';
import { errorMessage, fail, type NodeName, type Result, timerDelayMs } from '@holdfast/base';
import { type ControllerState, memberMessageObstacle } from '@holdfast/controller';
import type { RpcFault } from '@holdfast/ipc';

type Response = Result<unknown, RpcFault>;

type Message =
  | { readonly id: string; readonly request: unknown }
  | { readonly id: string; readonly response: Response };

export type MemberCallDrivers = {
  readonly controller: ControllerState;
  readonly send: (to: NodeName, body: Message) => void;
  readonly serve: (request: unknown) => Promise<Response>;
};

/** Limits the ring capacity that these requests can use, because the ring also carries fencing messages. */
const PENDING_MAX = 16;

export class MemberCalls {
  readonly #drivers: MemberCallDrivers;
  readonly #pending = new Map<string, (response: Response) => void>();

  constructor(drivers: MemberCallDrivers) {
    this.#drivers = drivers;
  }

  /** A request addressed to the local node is served directly. */
  call(node: NodeName, request: unknown, timeoutMs: number): Promise<Response> {
    const { controller, send } = this.#drivers;
    const isLocal = controller.config.names.get(controller.config.self) === node;
    const obstacle = isLocal ? undefined : memberMessageObstacle(controller, node);
    if (obstacle !== undefined) return Promise.resolve(fail({ code: 'failed', message: obstacle }));
    if (this.#pending.size >= PENDING_MAX) {
      const message = `${PENDING_MAX} requests to other members are already in progress; try again`;
      return Promise.resolve(fail({ code: 'not-ready', message }));
    }
    return new Promise((resolve) => {
      const id = randomUUID();
      const finish = (response: Response): void => {
        clearTimeout(timer);
        this.#pending.delete(id);
        resolve(response);
      };
      const message = `${node} did not respond within ${Math.ceil(timeoutMs / 1000)} s; try again`;
      const timer = setTimeout(
        finish,
        timerDelayMs(timeoutMs),
        fail<RpcFault>({ code: 'timeout', message }),
      ).unref();
      this.#pending.set(id, finish);
      if (isLocal) void this.#serve(request).then(finish);
      else send(node, { id, request });
    });
  }

  /** The ring admits only members of this cluster, so the fields of a message are not checked. */
  receive(from: NodeName, body: unknown): void {
    const message = body as Message;
    const { id } = message;
    if ('response' in message) this.#pending.get(id)?.(message.response);
    else
      void this.#serve(message.request).then((response) => {
        this.#drivers.send(from, { id, response });
      });
  }

  async #serve(request: unknown): Promise<Response> {
    try {
      return await this.#drivers.serve(request);
    } catch (cause) {
      return fail({ code: 'failed', message: errorMessage(cause) });
    }
  }
}
