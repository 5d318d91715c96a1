/**
 * Simulates the client network of hot standbys, and the address agent's part in a loan. An address that the cluster has
 * started is an ordinary service, whose start adopts a loan. A loan is not a service, and lasts until the daemon removes
 * it or the host loses power.
 */
import type { LoanAddress, LoanResult, LoanTask, NodeEffect } from '@holdfast/node';
import type { Services } from '../agents/services.ts';
import type { Context } from '../core/context.ts';
import { between } from '../core/random.ts';
import type { Daemon } from '../host/daemon.ts';
import type { Machine } from '../host/machine.ts';
import type { Network } from './network.ts';

type Host = Machine & { readonly services: Services };

const REQUESTS = 3;
const REQUEST_MS = 50;
/** The agent's failures are at least this far apart, so that a retry succeeds. */
const FAILURE_GAP_MS = 10_000;

export class Loans {
  /** If true, a cut between two nodes also separates them on the client network. */
  isOnRingNetwork = true;
  /** Returns true if the service of a host passes its check through an address that the host has. */
  isServing: (host: Host) => boolean = () => true;
  /** The node that has last announced each address, to which the clients therefore send. */
  readonly announcers = new Map<string, string>();
  /** When the agent last failed to add or remove a borrowed address, on any host. */
  failedAt = -Infinity;
  readonly #now: () => number;
  readonly #network: Network;
  readonly #hosts: () => readonly Host[];
  /** Each entry is a node and a resource. */
  readonly #borrowed = new Set<string>();
  /** The resource of each IP address that a task has named. */
  readonly #resources = new Map<string, string>();

  constructor(context: Context, network: Network, hosts: () => readonly Host[]) {
    this.#now = () => context.now();
    this.#network = network;
    this.#hosts = hosts;
    const removeAll = ({ node }: { readonly node: string }): void => {
      for (const key of this.#borrowed) if (key.startsWith(`${node} `)) this.#borrowed.delete(key);
    };
    context.on('powered-off', removeAll);
    context.on('daemon-started', removeAll);
    context.on('daemon-ended', (event) => {
      if (event.how !== 'crashed') removeAll(event);
    });
    context.on('operation-started', ({ op }) => {
      const { ip } = op.parameters;
      if (ip !== undefined) this.#resources.set(ip, op.resource);
    });
    context.on('service-started', ({ node, resource }) => {
      this.#borrowed.delete(`${node} ${resource}`);
      this.announcers.set(resource, node);
    });
  }

  isBorrowedBy(node: string, resource: string): boolean {
    return this.#borrowed.has(`${node} ${resource}`);
  }

  /** Returns the hosts that have the address, whether started or borrowed. */
  holders(resource: string): readonly Host[] {
    return this.#hosts().filter(
      ({ name, services }) =>
        services.get(resource) !== undefined || this.isBorrowedBy(name, resource),
    );
  }

  perform(daemon: Daemon, { id, task }: NodeEffect & { kind: 'loan-task' }): void {
    const { machine } = daemon;
    const finish = (result: LoanResult): void => {
      daemon.input({ kind: 'loan-result', id, result });
    };
    if (task.kind === 'check') this.#check(daemon, task, finish);
    else if (task.kind === 'query') this.#query(machine, task.addresses, finish);
    else
      machine.later(between(machine.random, 10, 40), () => {
        if (daemon.isAlive) finish(this.#changeAll(machine, task));
      });
  }

  /** A task that fails may already have changed some of its addresses. */
  #changeAll(
    machine: Machine,
    { kind, addresses }: Exclude<LoanTask, { kind: 'check' }>,
  ): LoanResult {
    const { random } = machine;
    const fails = this.#now() >= this.failedAt + FAILURE_GAP_MS && random.chance(1, 4);
    const count = fails ? between(random, 0, addresses.length - 1) : addresses.length;
    for (const { resource } of addresses.slice(0, count)) this.#change(machine, kind, resource);
    if (!fails) return { kind: 'done' };
    this.failedAt = this.#now();
    return { kind: 'failed', reason: 'ip has failed' };
  }

  #change(machine: Machine, action: LoanTask['kind'], resource: string): void {
    const key = `${machine.name} ${resource}`;
    const isPresent = this.holders(resource).some((each) => each === machine);
    if (action === 'return') {
      if (this.#borrowed.delete(key)) machine.log(`removes the borrowed ${resource}`);
      return;
    }
    if (action === 'borrow' && !isPresent) this.#borrowed.add(key);
    if (action === 'borrow' || isPresent) this.announcers.set(resource, machine.name);
  }

  #query(
    machine: Machine,
    addresses: readonly LoanAddress[],
    finish: (result: LoanResult) => void,
  ): void {
    let isDone = false;
    const end = (kind: 'done' | 'unanswered'): void => {
      if (!isDone) finish({ kind });
      isDone = true;
    };
    const request = (count: number): void => {
      if (isDone || count === REQUESTS) {
        end('unanswered');
        return;
      }
      for (const { resource } of addresses)
        this.#request(machine, resource, () => {
          end('done');
        });
      machine.later(REQUEST_MS, () => {
        request(count + 1);
      });
    };
    request(0);
  }

  #check(
    daemon: Daemon,
    { target, timeoutMs }: LoanTask & { kind: 'check' },
    finish: (result: LoanResult) => void,
  ): void {
    let isDone = false;
    const end = (hasPassed: boolean): void => {
      if (!isDone) finish(hasPassed ? { kind: 'done' } : { kind: 'failed', reason: 'no response' });
      isDone = true;
    };
    const resource = this.#resources.get(target.kind === 'url' ? target.url.hostname : target.host);
    this.#request(daemon.machine, resource ?? '', (host) => {
      end(this.isServing(host));
    });
    daemon.machine.later(timeoutMs, () => {
      end(false);
    });
  }

  /** Calls `onResponse` for each other host that responds for the address. A frozen host does not. */
  #request(from: Machine, resource: string, onResponse: (host: Host) => void): void {
    const port = ({ name }: Machine): string => (this.isOnRingNetwork ? name : `${name}/clients`);
    for (const host of this.holders(resource).filter((each) => each !== from))
      this.#network.send(port(from), port(host), undefined, () => {
        if (!host.isPowered() || host.isFrozen()) return;
        this.#network.send(port(host), port(from), undefined, () => {
          onResponse(host);
        });
      });
  }
}
