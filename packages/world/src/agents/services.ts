/**
 * The true state of the services on one node, regardless of what the cluster believes. A service is active from the
 * moment its process appears until a stop completes or the node loses power. It survives a restart of the daemon.
 */
import type { Machine } from '../host/machine.ts';

/** A service is not healthy while it is starting or stopping, or if that operation has failed or was killed. */
export type Service = { isHealthy: boolean; isPromoted: boolean };

/** The nodes that take part in a start or a migration. */
export type Job = Services[];

export class Services {
  /**
   * Starts and migrations that a service manager carries out. They continue without the agent until a stop cancels
   * them. A migration is listed on both of its nodes.
   */
  readonly jobs = new Map<string, Job>();
  readonly #machine: Machine;
  readonly #active = new Map<string, Service>();
  readonly #activatedAt = new Map<string, number>();

  constructor(machine: Machine) {
    this.#machine = machine;
  }

  get(resource: string): Service | undefined {
    return this.#active.get(resource);
  }

  /** Returns how long the service has been active, or undefined unless it is healthy. */
  uptimeMs(resource: string): number | undefined {
    const since =
      this.get(resource)?.isHealthy === true ? this.#activatedAt.get(resource) : undefined;
    return since === undefined ? undefined : this.#machine.context.now() - since;
  }

  active(): readonly string[] {
    return [...this.#active.keys()];
  }

  running(): readonly string[] {
    return this.active().filter((resource) => this.get(resource)?.isHealthy);
  }

  promoted(): readonly string[] {
    return this.active().filter((resource) => this.get(resource)?.isPromoted);
  }

  activate(resource: string, isHealthy: boolean): void {
    if (this.#active.has(resource)) return;
    this.#active.set(resource, { isHealthy, isPromoted: false });
    this.#activatedAt.set(resource, this.#machine.context.now());
    this.#machine.log(`${resource} starts running`);
    this.#machine.context.emit('service-started', { node: this.#machine.name, resource });
  }

  deactivate(resource: string): void {
    this.setPromoted(resource, false);
    if (!this.#active.delete(resource)) return;
    this.#machine.log(`${resource} has stopped`);
    this.#machine.context.emit('service-stopped', { node: this.#machine.name, resource });
  }

  setPromoted(resource: string, isPromoted: boolean): void {
    const service = this.get(resource);
    if (service === undefined || service.isPromoted === isPromoted) return;
    service.isPromoted = isPromoted;
    const { context, name: node } = this.#machine;
    this.#machine.log(`${resource} is ${isPromoted ? 'promoted' : 'demoted'}`);
    context.emit(isPromoted ? 'service-promoted' : 'service-demoted', { node, resource });
  }

  /** Ends a service's process. The next monitor detects the failure. */
  crash(resource: string): void {
    if (!this.#active.has(resource)) return;
    this.#machine.log(`${resource} crashes`);
    this.deactivate(resource);
  }

  /** Cancels the job on all of its nodes, because a migration cannot finish without both. */
  cancelJob(resource: string): void {
    const job = this.jobs.get(resource);
    for (const { jobs } of job ?? []) if (jobs.get(resource) === job) jobs.delete(resource);
  }

  powerOff(): void {
    this.#active.clear();
    for (const resource of this.jobs.keys()) this.cancelJob(resource);
  }
}
