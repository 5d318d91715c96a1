/** Connects the runners of agents to the node. */
import { existsSync } from 'node:fs';
import { isGuestAgent, note } from '@holdfast/base';
import { everyResource } from '@holdfast/cib';
import { resourceBaseName } from '@holdfast/controller';
import type { Operation } from '@holdfast/executor';
import type { SbdAnnouncement } from '@holdfast/fencing';
import { createRunners, type Runners, type TimerLedger } from '@holdfast/runners';
import { type CheckedService, checkedPrograms } from '@holdfast/status';
import { agentPaths } from '../config/agent-paths.ts';
import type { DaemonPaths } from '../config/paths.ts';
import {
  configuredContainers,
  configuredDatabases,
  configuredMounts,
  configuredServices,
} from '../members/unit-resources.ts';
import type { DaemonLog } from '../process/log.ts';
import type { NodeDriver } from './driver.ts';

/** `life.world` is set later, because the driver needs the runners. */
export function openRunners(
  paths: DaemonPaths,
  life: { readonly world: NodeDriver | undefined; readonly log: DaemonLog },
  sbd: SbdAnnouncement,
): Runners {
  const places = agentPaths(paths);
  if (!existsSync('/usr/bin/perl')) {
    const text =
      'agents cannot call crm_attribute and similar commands, because /usr/bin/perl is missing; install Perl';
    life.log.write(note('error', 'tool', text));
  }
  const ledger = (): TimerLedger | undefined => life.world?.diagnostics.units.timers;
  return createRunners({
    root: paths.root,
    ocfPaths: places.ocf,
    fencePaths: places.fence,
    plugins: places.fencePlugins,
    resourcePlugins: places.resourcePlugins,
    toolFolder: places.tools,
    alertDirectory: places.alerts,
    sbdDisks: sbd.watched,
    configuredResources: () => {
      const resources = life.world?.parts.node.controller.store.configuration.resources;
      return resources && new Set([...everyResource(resources)].map(({ id }) => id));
    },
    configuredServices: (only) =>
      life.world === undefined ? [] : configuredServices(life.world.parts.node.controller, only),
    configuredMounts: () =>
      life.world === undefined ? [] : configuredMounts(life.world.parts.node.controller),
    configuredContainers: () =>
      life.world === undefined ? [] : configuredContainers(life.world.parts.node.controller),
    configuredDatabases: () =>
      life.world === undefined ? [] : configuredDatabases(life.world.parts.node.controller),
    isDispensable: async (op, isKnown) =>
      (await life.world?.services.isDispensable(op, isKnown)) === true,
    timers: {
      isShared: (timer) => ledger()?.isShared(timer) === true,
      read: (timer) => ledger()?.read(timer),
      write: (timer, record) => ledger()?.write(timer, record),
    },
    log: life.log.write,
    onExit: (call, result) => life.world?.nodeInput({ kind: 'exited', call, result }),
    onPostponed: (call) => life.world?.nodeInput({ kind: 'postponed', call }),
    onOwnTimeout: (call, timeoutMs) =>
      life.world?.nodeInput({ kind: 'own-timeout', call, timeoutMs }),
    onProcessExit: (resource) => life.world?.nodeInput({ kind: 'process-exited', resource }),
    isUnchecked: (op) => life.world !== undefined && isUnchecked(life.world.services.checked(), op),
    onMonitorDue: (resource) => life.world?.nodeInput({ kind: 'monitor-due', resource }),
    onFenceExit: (call, end) => life.world?.nodeInput({ kind: 'device-result', call, ...end }),
  });
}

/** The ports of a guest's process are those of its console, and not of its services. */
function isUnchecked(services: readonly CheckedService[], { resource, agent }: Operation): boolean {
  const covers = (service: CheckedService): boolean =>
    checkedPrograms(service.resource).some(({ xmlId }) => xmlId === resourceBaseName(resource));
  return !isGuestAgent(agent) && !services.some(covers);
}
