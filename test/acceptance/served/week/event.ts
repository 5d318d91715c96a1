/** An event happens at the same moment on the pair and on the control. */
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { rolesOf } from '../roles.ts';
import { type ServiceName, SERVICES } from '../setup/week/services.ts';
import type { Cause } from './verdict.ts';

/** Long enough that a failing check causes a recovery, and that the recovery ends. */
export const LASTING_MS = 45_000;

export type Scene = {
  readonly hosts: SystemdHosts;
  /** The node that ran the first target when the event began. */
  readonly active: SystemdHost;
  readonly control: SystemdHost;
};

export type WeekEvent = {
  readonly name: string;
  readonly cause: Cause;
  readonly targets: readonly [ServiceName, ...ServiceName[]];
  /** Plays the event. A local fault lasts afterward; any other cause has ended. */
  readonly play: (scene: Scene) => Promise<unknown>;
  /** Makes further assertions when the clients are served again. */
  readonly verify?: (scene: Scene) => Promise<unknown>;
  /** Removes what the event has left, after the measurement. */
  readonly undo?: (scene: Scene) => Promise<unknown>;
  /** The longest loss on an idle machine, without the service's own stop and start. */
  readonly limitMs?: number;
};

export async function activeNodeOf(hosts: SystemdHosts, name: ServiceName): Promise<SystemdHost> {
  return (await rolesOf(hosts, SERVICES[name].address)).active;
}

/** Returns a step that runs a script on the active node and on the control. */
export function onActive(script: string): (scene: Scene) => Promise<unknown> {
  return ({ active, control }) => Promise.all([active, control].map((host) => host.must(script)));
}

/** Returns a step that runs a script on both nodes and on the control. */
export function onAll(script: string): (scene: Scene) => Promise<unknown> {
  return ({ hosts }) => hosts.each((host) => host.must(script));
}
