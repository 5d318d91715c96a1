/** Reads the status and the members' reports for the drivers of one daemon. */
import { newestAttribute } from '@holdfast/attributes';
import { epochMs } from '@holdfast/base';
import { cibSnapshot } from '@holdfast/controller';
import type { CheckSituation } from '@holdfast/recovery';
import { checkedServices, type ClusterNode, readClusterStatus } from '@holdfast/status';
import type { Daemon } from './daemon.ts';

export type Reading = Pick<CheckSituation, 'cluster' | 'self' | 'services'>;

export class StatusReader {
  readonly #daemon: Daemon;
  #identity: readonly unknown[] = [];
  #reading: Reading | undefined;

  constructor(daemon: Daemon) {
    this.#daemon = daemon;
  }

  /** Returns undefined while the daemon has no agreed view, or is in safe mode. */
  read(): Reading | undefined {
    const { node, machine } = this.#daemon;
    const { view, safeMode, store, replica } = node.controller;
    if (view.kind !== 'agreed' || safeMode.own !== undefined) return undefined;
    const identity = [store.configuration, view.id, ...replica.nodes.values()];
    if (identity.every((each, index) => each === this.#identity[index])) return this.#reading;
    const cluster = readClusterStatus(cibSnapshot(node.controller), epochMs(machine.wallMs()));
    const self = cluster.nodeByName.get(machine.name);
    this.#identity = identity;
    this.#reading = self && { cluster, self, services: checkedServices(cluster) };
    return this.#reading;
  }

  /** Returns the JSON list that a member has published under this name. */
  reportOf(node: ClusterNode['name'], report: string): string {
    const state = this.#daemon.node.controller.replica.nodes.get(node);
    return (state && newestAttribute(state, report)) ?? '[]';
  }

  /** Returns the entries in the reports of the other members. */
  peerEntries({ cluster, self }: Reading, report: string): readonly unknown[] {
    return cluster.nodes
      .filter((each) => each.isOnline && each !== self)
      .flatMap(({ name }) => JSON.parse(this.reportOf(name, report)) as readonly unknown[]);
  }
}
