/**
 * The fence-peer and unfence-peer handlers. Like LINBIT's handlers, they add and remove a location constraint that
 * allows the promoted role only on this node.
 *
 * Both handlers run, one at a time, on the node named in the constraint. If the peer were responsible for removing the
 * constraint, it might do so just after this node had lost the connection again and found the constraint still in
 * place.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorMessage, fail, monotonicNow, ok, type Result } from '@holdfast/base';
import { type Client, connect, socketPath } from '@holdfast/ipc';
import { decideFencePeer, type DrbdConfig, FENCE_PEER_FAILED } from '@holdfast/simulated-drbd';
import { constraintChange, findFenceConstraint, isConfirmedOff } from './constraint.ts';
import { readDrbdNodeStatus } from './files.ts';

const CALL_TIMEOUT_MS = 10_000;
const RETRY_MS = 100;
const HANDLER_TIMEOUT_MS = 90_000;

export type HandlerContext = {
  readonly root: string;
  readonly config: DrbdConfig;
  readonly log: (text: string) => void;
};

/** An attempt returns the exit code, or the reason why it must be repeated. */
type Attempt = (client: Client) => Promise<Result<number, string>>;

export class Handlers {
  readonly #context: HandlerContext;
  #queue: Promise<unknown> = Promise.resolve();

  constructor(context: HandlerContext) {
    this.#context = context;
  }

  /** Resolves with the exit code. The handler gives up if `isNeeded` returns false. */
  fencePeer(isNeeded: () => boolean): Promise<number> {
    return this.#enqueue('fence-peer', isNeeded, (client) => this.#addConstraint(client));
  }

  unfencePeer(isNeeded: () => boolean): Promise<number> {
    return this.#enqueue('unfence-peer', isNeeded, (client) => this.#removeConstraint(client));
  }

  #enqueue(name: string, isNeeded: () => boolean, attempt: Attempt): Promise<number> {
    const result = this.#queue.then(() => this.#repeat(name, isNeeded, attempt));
    this.#queue = result;
    return result;
  }

  async #repeat(name: string, isNeeded: () => boolean, attempt: Attempt): Promise<number> {
    const deadline = monotonicNow() + HANDLER_TIMEOUT_MS;
    let reason = '';
    while (isNeeded() && monotonicNow() < deadline) {
      const result = await this.#withClient(attempt);
      if (result.ok) return result.value;
      if (result.fault !== reason) this.#context.log(`${name} is waiting: ${result.fault}`);
      reason = result.fault;
      await sleep(RETRY_MS);
    }
    return FENCE_PEER_FAILED;
  }

  async #withClient(attempt: Attempt): Promise<Result<number, string>> {
    let client: Client | undefined;
    try {
      client = await connect(socketPath({}, { root: this.#context.root }), CALL_TIMEOUT_MS);
      return await attempt(client);
    } catch (cause) {
      return fail(errorMessage(cause));
    } finally {
      client?.close();
    }
  }

  /**
   * Succeeds only if the peer has stored the constraint or is confirmed off. A peer in another partition could
   * otherwise fence this node and be promoted without ever seeing the constraint.
   */
  async #addConstraint(client: Client): Promise<Result<number, string>> {
    const { root, config, log } = this.#context;
    const found = await findFenceConstraint(client, config.resource);
    if (!found.ok) return found;
    const constraint = found.value;
    if (constraint === undefined) {
      log(`fence-peer failed: no clone in the cluster has drbd_resource=${config.resource}`);
      return ok(FENCE_PEER_FAILED);
    }
    const isPeerOff = await isConfirmedOff(client, config.peer.name);
    const { code, isFenced } = decideFencePeer({
      disk: readDrbdNodeStatus(root)?.disk ?? 'UpToDate',
      constraint: this.#ownerOf(constraint.node),
      isPeerMember: !isPeerOff,
    });
    if (code === FENCE_PEER_FAILED)
      log(`fence-peer failed: ${constraint.id} allows only ${constraint.node} to be promoted`);
    if (!isFenced) return ok(code);
    const change = constraintChange(constraint, config.local.name);
    const receipt = await client.call('cib.change', { ...change, words: 'simulated-fence-peer' });
    if (!receipt.ok) return fail(receipt.fault.message);
    // With resume-policy=always, a change on a lone node is never reported as durable.
    const { storedOn, durable } = receipt.value;
    if (storedOn.includes(config.peer.name) || durable || isPeerOff) return ok(code);
    return fail(`${config.peer.name} is neither a member nor confirmed off`);
  }

  #ownerOf(allowed: string | undefined): 'none' | 'own' | 'peer' {
    if (allowed === undefined) return 'none';
    return allowed === this.#context.config.local.name ? 'own' : 'peer';
  }

  async #removeConstraint(client: Client): Promise<Result<number, string>> {
    const { config, log } = this.#context;
    const found = await findFenceConstraint(client, config.resource);
    if (!found.ok) return found;
    if (found.value?.node !== config.local.name) return ok(0);
    const change = constraintChange(found.value, undefined);
    const receipt = await client.call('cib.change', { ...change, words: 'simulated-unfence-peer' });
    if (!receipt.ok) return fail(receipt.fault.message);
    log(`removed the constraint ${found.value.id}`);
    return ok(0);
  }
}
