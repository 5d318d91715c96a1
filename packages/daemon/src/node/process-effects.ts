/** Performs the node's effects that concern child processes: agents, the watchdog's keeper and the neighbor probe. */
import { wallClockNow } from '@holdfast/base';
import { withWatchedSbdDisks } from '@holdfast/controller';
import type { NodeEffect, NodeInput, NodeMachine } from '@holdfast/node';
import type { Runners } from '@holdfast/runners';
import type { ConfFile } from '../config/conf-file.ts';
import type { LostNodes } from '../members/lost-nodes.ts';
import type { Volumes } from '../members/open-volumes.ts';
import type { PreflightWatch } from '../preflight/watch.ts';
import type { ServiceWatch } from '../services/watch.ts';
import type { AlertCaller } from './alert-caller.ts';
import type { HeldOperations } from './held-operations.ts';
import { performLoanTask } from './loans.ts';
import type { NeighborProbe } from './neighbor-probe.ts';
import type { WatchdogGuard } from './watchdog.ts';

const KINDS = [
  'run',
  'kill',
  'run-device',
  'kill-device',
  'engage-watchdog',
  'neighbor-task',
  'loan-task',
  'alert',
] as const;

export type ProcessEffect = Extract<NodeEffect, { kind: (typeof KINDS)[number] }>;

type Driver = {
  readonly parts: {
    readonly alerts: AlertCaller;
    readonly confFile: ConfFile;
    readonly guard: WatchdogGuard | undefined;
    readonly node: NodeMachine;
    readonly runners: Runners;
  };
  readonly diagnostics: { readonly preflight: PreflightWatch; readonly volumes: Volumes };
  readonly heldOperations: HeldOperations;
  readonly lostNodes: LostNodes;
  readonly neighbors: NeighborProbe;
  readonly services: ServiceWatch;
  readonly nodeInput: (input: NodeInput) => void;
};

export function isProcessEffect(effect: NodeEffect): effect is ProcessEffect {
  return KINDS.some((kind) => kind === effect.kind);
}

export function performProcessEffect(driver: Driver, effect: ProcessEffect): void {
  const { alerts, guard, node, runners } = driver.parts;
  switch (effect.kind) {
    case 'engage-watchdog':
      guard?.engage(driver.parts.confFile);
      return;
    case 'run':
      guard?.beforeRunning(effect.op.task);
      runOperation(driver, effect);
      return;
    case 'kill':
      if (!driver.heldOperations.kill(effect.call)) runners.kill(effect.call, effect.isAlone);
      return;
    case 'run-device':
      runners.runFence(effect.call, withWatchedSbdDisks(node.controller, effect.run));
      return;
    case 'kill-device':
      runners.killFence(effect.call);
      return;
    case 'neighbor-task':
      driver.neighbors.perform(effect);
      return;
    case 'loan-task':
      performLoanTask(driver, effect);
      return;
    case 'alert':
      driver.lostNodes.onEvent(effect.event, wallClockNow());
      driver.diagnostics.preflight.onEvent(effect.event);
      alerts.tell(effect.event, node.controller.store.configuration.alerts);
      return;
  }
}

function runOperation(driver: Driver, { call, op }: ProcessEffect & { kind: 'run' }): void {
  const rollback = driver.diagnostics.preflight.unfinishedCopy.prepare(op, () => {
    driver.nodeInput({ kind: 'postponed', call });
  });
  const guarding = driver.diagnostics.volumes.guard.prepare(op);
  driver.heldOperations.start(call, rollback?.then(() => guarding) ?? guarding, () => {
    driver.parts.runners.run(call, driver.services.prepare(op));
  });
}
