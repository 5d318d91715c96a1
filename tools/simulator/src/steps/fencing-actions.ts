/** Operator actions that change the fencing configuration, also while a node is being fenced. */
import { milliseconds } from '@holdfast/base';
import { readConfiguration, setCibClusterProperty } from '@holdfast/cib';
import { watchdogFencingTimeConflicts } from '@holdfast/fencing';
import { between, pick } from '@holdfast/world';
import { cibElement } from '../cluster/cib.ts';
import { arbitratorTimeoutMs } from '../cluster/corosync-conf.ts';
import { msgwaitMs, usesSbd } from '../cluster/sbd.ts';
import { type ClusterDesign, hasArbitrator, isFencedByWatchdog } from '../scenario/scenario.ts';
import { type CibEdit, setResourceValue } from './cib-edits.ts';
import { edit, meta, temporary } from './configuration-actions.ts';
import { hasDevices } from './network-faults.ts';
import { type Action, drawLongDuration, type StepKind, type StepKinds } from './step-kind.ts';

const DEVICE_CHANGE = {
  suits: hasDevices,
  draw: (drawing) => ({
    target: pick(drawing.random, drawing.wiring.plugs).device,
    ...drawLongDuration(drawing),
  }),
} satisfies Partial<StepKind>;

/** Returns the shortest wait for a reset that the manual allows: the SBD timeout, or `stonith-watchdog-timeout`. */
export function shortestWaitMs(cluster: ClusterDesign): number {
  const { watchdogMs = 0 } = cluster;
  if (usesSbd(cluster)) return 1.2 * msgwaitMs(cluster);
  const lateMs = hasArbitrator(cluster) ? arbitratorTimeoutMs(cluster) : 0;
  return Math.max(2 * watchdogMs, watchdogMs + lateMs);
}

function waitChange(cluster: ClusterDesign, wait: string): CibEdit {
  return usesSbd(cluster)
    ? setResourceValue('sbd', 'instance_attributes', 'pcmk_reboot_timeout', wait)
    : (cib): ReturnType<CibEdit> => setCibClusterProperty(cib, 'stonith-watchdog-timeout', wait);
}

/** Returns true if the check that precedes each commit in the daemon refuses the change. */
function isRefused(cluster: ClusterDesign, change: CibEdit): boolean {
  const own = {
    timeoutMs: milliseconds(cluster.watchdogMs ?? 0),
    msgwaitMs: usesSbd(cluster) ? milliseconds(msgwaitMs(cluster)) : undefined,
  };
  const deviceTimeoutMs = milliseconds(arbitratorTimeoutMs(cluster));
  const ring = hasArbitrator(cluster) ? { deviceTimeoutMs } : undefined;
  const { configuration } = readConfiguration(change(cibElement(cluster)));
  return watchdogFencingTimeConflicts(own, configuration, ring).length > 0;
}

function changeWait(action: Action): void {
  const { world, cluster, step } = action;
  const percent = Number(step.value);
  const wait = `${Math.round((shortestWaitMs(cluster) * percent) / 100)}ms`;
  const change = waitChange(cluster, wait);
  const isAccepted = !isRefused(cluster, change);
  if (isAccepted !== percent > 100)
    world.report('timeout-conflict', `a wait of ${wait} is ${isAccepted ? 'accepted' : 'refused'}`);
  if (isAccepted) edit(action, `wait ${wait} for a reset`, change);
}

export const FENCING_ACTIONS: StepKinds = {
  /** A level with a stopped device must not be used, because the rest of it may leave the node running. */
  'stop-device': {
    weight: 6,
    ...temporary('stop RESOURCE', meta('target-role', 'Stopped')),
    ...DEVICE_CHANGE,
  },
  'change-device': {
    weight: 3,
    ...temporary('change the password of RESOURCE', ({ step: { target = '' } }, isOn) =>
      setResourceValue(target, 'instance_attributes', 'password', isOn ? 'new' : null),
    ),
    ...DEVICE_CHANGE,
  },
  /** The value is the new wait for a reset, in percent of the shortest safe one. */
  'change-reset-wait': {
    weight: 4,
    suits: (cluster) => isFencedByWatchdog(cluster) || usesSbd(cluster),
    draw: ({ random }) => ({
      value: String(pick(random, [between(random, 10, 99), 99, 101, 150])),
    }),
    apply: changeWait,
  },
};
