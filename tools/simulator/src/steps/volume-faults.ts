/** Faults of a replicated volume and of the real agents, and what the administrator of a volume does. */
import { between, drawFrom, pick } from '@holdfast/world';
import { type CallKind, disturbCalls } from '../agents/call-faults.ts';
import { type ClusterDesign, nodeNames } from '../scenario/scenario.ts';
import { DISK_FAULTS } from '../volume/disk-faults.ts';
import { DEVICE_ERRORS } from '../volume/drbd-commands.ts';
import { CONF_ERRORS } from '../volume/drbd-conf.ts';
import { validateVolume } from '../volume/real-agent.ts';
import type { Replica } from '../volume/replica.ts';
import { replicationPort, volumeOf } from '../volume/volume.ts';
import { setResourceValue } from './cib-edits.ts';
import {
  type Action,
  AFTER_MOVE,
  drawDuration,
  drawLongDuration,
  IN_OPERATION,
  type StepKind,
  type StepKinds,
} from './step-kind.ts';

type Target = Action & { readonly replica: Replica };

const PARAMETERS = [
  ...['disk_timeout=0', 'disk_timeout=20s', 'disk_timeout=20s'],
  ...['allow_migration=true', 'allow_migration=false'],
];

function hasVolumeSteps({ resources }: ClusterDesign): boolean {
  return resources.some(({ hasDiskSteps }) => hasDiskSteps);
}

/** `ocf:linbit:drbd` promises nothing about failed disks, and has other parameters. */
function hasOwnVolume(cluster: ClusterDesign): boolean {
  return hasVolumeSteps(cluster) && !cluster.resources.some(({ volume }) => volume?.isForeign);
}

function volumeStep(
  weight: number,
  values: readonly string[],
  apply: (target: Target) => void,
  more: Partial<StepKind> = {},
): StepKind {
  return {
    ...{ weight, suits: hasVolumeSteps, causes: AFTER_MOVE },
    draw: (drawing) => ({ ...drawLongDuration(drawing), value: pick(drawing.random, values) }),
    ...more,
    apply: (action) => {
      const { world, host, step } = action;
      world.log('world', `${step.kind} on ${host.name} ${step.value ?? ''}`.trim());
      apply({ ...action, replica: volumeOf(world).replicaOn(host.name) });
    },
  };
}

/** Wraps an action that needs a shell on the host. */
function onHost(act: (target: Target) => void): (target: Target) => void {
  return (target) => {
    if (target.host.isPowered() && !target.host.isFrozen()) act(target);
  };
}

function damageDisk({ replica, step, afterward }: Target): void {
  replica.setCondition(DISK_FAULTS.find((each) => each === step.value) ?? 'healthy');
  afterward(() => {
    replica.setCondition('healthy');
  });
}

/** The disk hangs and recovers in turn. */
function makeUnreliable({ world, host, replica, step }: Target): void {
  const volume = volumeOf(world);
  const target = replica.status()?.role === 'Primary' ? volume.replicaOn(replica.peer) : replica;
  const endMs = world.now() + (step.forMs ?? 0);
  const turn = (): void => {
    if (volume.isRepaired) return;
    const hangs = target.condition !== 'hanging' && world.now() < endMs;
    target.setCondition(hangs ? 'hanging' : 'healthy');
    const waitMs = hangs
      ? between(host.random, 45_000, 65_000)
      : between(host.random, 3000, 20_000);
    if (world.now() < endMs) world.queue.after(waitMs, turn);
  };
  turn();
}

/** An administrator first corrects any other problem of the node. */
function replaceDisks({ world }: Target): void {
  const volume = volumeOf(world);
  for (const replica of volume.replicas) {
    const { condition, deviceError, conf, host } = replica;
    const isSound = condition === 'healthy' && (deviceError ?? conf.error) === undefined;
    if (isSound && !host.isFrozen() && volume.replicaOn(replica.peer).condition === 'healthy')
      volume.replaceLostDisk(replica);
  }
}

function editConf({ replica: { conf }, step, afterward }: Target): void {
  conf.error = CONF_ERRORS.find((each) => each === step.value);
  afterward(() => (conf.error = undefined));
}

/** Configuration management puts back a file from before the guard's edit, and may keep it from being changed. */
function revertConf({ replica: { conf, host, design }, step, afterward }: Target): void {
  // With this parameter, the guard never adds the settings again.
  if (design.volume?.parameters['allow_data_loss'] === 'true') return;
  conf.write(step.value === 'no-unfence' ? 'no-unfence' : 'no-fencing');
  conf.isReverted = true;
  conf.isImmutable = host.random.chance(1, 2);
  afterward(() => (conf.isImmutable = false));
}

function hideDevice({ replica, step, afterward }: Target): void {
  replica.deviceError = step.value;
  afterward(() => (replica.deviceError = undefined));
}

/** A process outside the cluster, such as a backup, keeps the device open. */
function holdDevice({ replica, world, step }: Target): void {
  const holder = `backup-${world.now()}`;
  replica.request({ kind: 'open', holder });
  replica.host.later(step.forMs ?? 0, () => {
    replica.request({ kind: 'close', holder });
  });
}

function runByHand({ replica, step }: Target): void {
  const { value = '', forMs = 0 } = step;
  if (value === 'down' && replica.status()?.role !== 'Secondary') return;
  replica.command(value);
  const service = replica.host.services.get(replica.design.id);
  if (value === 'down' && service !== undefined) service.isHealthy = false;
  if (value === 'down') return;
  replica.host.later(forMs, () => {
    replica.command('connect');
  });
}

function rename({ replica, host }: Target): void {
  if (host.services.get(replica.design.id)?.isHealthy === true && replica.status() !== undefined)
    replica.past.isRenamed = true;
}

function changeParameter({ operator, host, replica, step }: Target): void {
  const [name = '', value = ''] = (step.value ?? '').split('=');
  const edit = setResourceValue(replica.design.id, 'instance_attributes', name, value);
  operator.edit(host, `set ${name}=${value}`, edit);
}

export const VOLUME_FAULTS: StepKinds = {
  /** The nodes remain members, so only the fence-peer handler keeps the outdated replica from being promoted. */
  'cut-replication': {
    weight: 40,
    suits: ({ resources }) =>
      resources.some(({ kind }) => kind === 'volume' || kind === 'postgres'),
    causes: ['flush', 'commit', 'decision'],
    draw: drawDuration,
    apply: ({ world, cluster, step }) => {
      const ports = nodeNames(cluster).map((node) => [replicationPort(node)]);
      world.log('network', `drops the replication traffic for ${step.forMs ?? 0} ms`);
      world.network.partition(ports, step.forMs);
    },
  },
  'agent-calls': {
    weight: 30,
    suits: ({ resources }) => resources.some((each) => each.hasDiskSteps ?? each.postgres),
    causes: AFTER_MOVE,
    threatens: IN_OPERATION,
    draw: (drawing) => {
      const { random, cluster } = drawing;
      const own = hasVolumeSteps(cluster) ? 'files' : 'queries';
      const kind = pick<CallKind>(random, ['cluster', 'programs', own]);
      return { ...drawLongDuration(drawing), value: `${kind}:${pick(random, [1, 1, 3, 10])}` };
    },
    apply: ({ world, host, step: { value = '' }, afterward }) => {
      world.log('world', `calls of the agent on ${host.name} fail: ${value}`);
      afterward(disturbCalls(host, value));
    },
  },
  'volume-disk': volumeStep(40, DISK_FAULTS, damageDisk, {
    suits: hasOwnVolume,
    threatens: IN_OPERATION,
    draw: ({ random }) => ({
      value: pick(random, DISK_FAULTS),
      forMs: drawFrom(random, [100, 15_000], [15_000, 60_000], [60_000, 150_000]),
    }),
  }),
  'unreliable-disk': volumeStep(10, [], makeUnreliable, {
    suits: hasOwnVolume,
    draw: ({ random }) => ({ forMs: between(random, 200_000, 300_000) }),
  }),
  'replace-disk': volumeStep(6, [''], replaceDisks, { suits: hasOwnVolume }),
  'hide-device': volumeStep(8, Object.keys(DEVICE_ERRORS), hideDevice, { suits: hasOwnVolume }),
  'edit-drbd-conf': volumeStep(10, CONF_ERRORS, editConf),
  'revert-drbd-conf': volumeStep(16, ['no-fencing', 'no-fencing', 'no-unfence'], revertConf),
  'hold-device': volumeStep(6, [''], onHost(holdDevice), { threatens: ['stop', 'demote'] }),
  'drbdadm-by-hand': volumeStep(8, ['disconnect', 'disconnect --force', 'down'], onHost(runByHand)),
  'rename-volume': volumeStep(6, [''], onHost(rename), {
    suits: (cluster) =>
      hasOwnVolume(cluster) && cluster.resources.some((each) => each.diskFaultVersion === 9),
  }),
  'volume-parameter': volumeStep(6, PARAMETERS, changeParameter, { suits: hasOwnVolume }),
  'validate-volume': volumeStep(
    4,
    [''],
    onHost(({ replica }) => {
      validateVolume(replica);
    }),
  ),
};
