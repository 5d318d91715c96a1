/** Faults of the shared disks, and mistakes in a node's SBD file. */
import { type Host, pick } from '@holdfast/world';
import { sbdPaths, sbdSpec, SPARE_DISK, usesSbd } from '../cluster/sbd.ts';
import type { ClusterDesign, Step } from '../scenario/scenario.ts';
import {
  type Action,
  AFTER_LOSS,
  drawDuration,
  type Drawing,
  drawLongDuration,
  type StepKinds,
} from './step-kind.ts';

const RETRY_MS = 1000;
const MISTAKES = ['no-file', 'no-disks', 'other-disk', 'one-other-disk'];

/** Half of the steps have no target, and affect all disks. */
function drawDisks(drawing: Drawing): Partial<Step> {
  const { random, cluster } = drawing;
  return {
    ...(random.chance(1, 2) && { target: pick(random, sbdPaths(cluster)) }),
    ...drawDuration(drawing),
  };
}

function affectedDisks({ cluster, step: { target } }: Action): readonly string[] {
  return sbdPaths(cluster).filter((path) => (target ?? path) === path);
}

function wrongFile(cluster: ClusterDesign, mistake: string | undefined): Host['watchdogFile'] {
  if (mistake === 'no-disks') return {};
  if (mistake === 'other-disk') return { sbd: sbdSpec(cluster, [SPARE_DISK]) };
  if (mistake === 'one-other-disk')
    return { sbd: sbdSpec(cluster, sbdPaths(cluster).with(0, SPARE_DISK)) };
  return undefined;
}

/** Installs the file, and restarts the daemon until a daemon has read that file or a later step has replaced it. */
function restartWith({ world, operator, host }: Action, file: Host['watchdogFile']): void {
  let stopped: Host['daemon'];
  const attempt = (): void => {
    const { daemon } = host;
    if (host.watchdogFile !== file || (daemon !== undefined && host.loadedWatchdogFile === file))
      return;
    if (daemon === undefined) host.startDaemon();
    else if (daemon !== stopped) operator.send(host, 'stop the daemon', { kind: 'stop' });
    stopped = daemon;
    world.queue.after(RETRY_MS, attempt);
  };
  host.watchdogFile = file;
  attempt();
}

export const SBD_FAULTS: StepKinds = {
  'cut-from-disk': {
    weight: 14,
    suits: usesSbd,
    causes: AFTER_LOSS,
    draw: drawDisks,
    apply: (action) => {
      const { world, host, step } = action;
      host.log(`cannot reach ${step.target ?? 'the shared disks'} for ${step.forMs ?? 0} ms`);
      for (const path of affectedDisks(action)) world.network.cut(host.name, path, step.forMs);
    },
  },
  'fail-disk': {
    weight: 8,
    suits: usesSbd,
    draw: drawDisks,
    apply: (action) => {
      const { hardware } = action.world;
      for (const path of affectedDisks(action)) hardware.fail(path);
      action.afterward(() => {
        for (const path of affectedDisks(action)) hardware.repair(path);
      });
    },
  },
  /** The general repair does not end this fault, because that takes a restart. */
  'wrong-sbd-file': {
    weight: 12,
    suits: usesSbd,
    causes: ['leave', 'boot', 'view-agreed'],
    draw: (drawing) => ({ value: pick(drawing.random, MISTAKES), ...drawLongDuration(drawing) }),
    apply: (action) => {
      const { cluster, host, step } = action;
      if (!usesSbd(cluster)) return;
      host.log(`is restarted with a mistake in its SBD file: ${step.value ?? 'no-file'}`);
      restartWith(action, wrongFile(cluster, step.value));
      action.atTheLatest(() => {
        host.log('is restarted with the correct SBD file');
        restartWith(action, { sbd: sbdSpec(cluster) });
      });
    },
  },
};
