/** The operator changes corosync.conf and reloads it. */
import { between, type Host, pick } from '@holdfast/world';
import { daemonSettings } from '../cluster/corosync-conf.ts';
import { type ClusterDesign, hasArbitrator } from '../scenario/scenario.ts';
import { send } from './configuration-actions.ts';
import type { Action, StepKind } from './step-kind.ts';

type Change = (cluster: ClusterDesign) => ClusterDesign;

function netOption(name: string, value: string): Change {
  return (cluster) => ({
    ...cluster,
    arbitratorOptions: { ...cluster.arbitratorOptions, [name]: value },
  });
}

/** The changes to the section `quorum.device`. */
const DEVICE_CHANGES: Readonly<Record<string, Change>> = {
  heuristics: ({ heuristics, ...cluster }) =>
    heuristics === undefined ? { ...cluster, heuristics: 'on' } : cluster,
  'tie-breaker': netOption('tie_breaker', 'highest'),
  'connect-timeout': netOption('connect_timeout', '2000'),
};

const UNREADABLE = 'unreadable';
/** The time for which the file of the step's node cannot be read. */
const UNREADABLE_MS = 3000;

export const RELOAD_TARGETS = [UNREADABLE, ...Object.keys(DEVICE_CHANGES)];

function reload(action: Action): void {
  const { world, cluster, step, host } = action;
  const { target = '', value = '', forMs } = step;
  const changed = DEVICE_CHANGES[target]?.(cluster) ?? cluster;
  const settings = daemonSettings({ ...changed, tokenMs: Number(value) });
  const install = (isDue: (each: Host) => boolean): void => {
    for (const [index, each] of world.hosts.entries())
      if (isDue(each)) each.settings = settings[index] ?? each.settings;
  };
  install((each) => each === host || forMs === undefined);
  if (forMs !== undefined)
    world.queue.after(forMs, () => {
      install(() => true);
    });
  if (target === UNREADABLE) {
    host.failsRereads = true;
    world.queue.after(UNREADABLE_MS, () => (host.failsRereads = false));
  }
  const further = target === '' ? '' : ` (${target})`;
  send(action, `reload corosync.conf with token ${value}${further}`, { kind: 'reload' });
}

/**
 * The value is the new token timeout, and the target is a further change. With a duration, the other nodes get the file
 * that much later.
 */
export const RELOAD: StepKind = {
  weight: 5,
  causes: ['reread'],
  methods: ['corosync.reload'],
  draw: ({ random, cluster }) => ({
    value: pick(random, ['1000', '1200', '1500']),
    ...(random.chance(1, 3) && { forMs: between(random, 0, 5000) }),
    ...(random.chance(hasArbitrator(cluster) ? 4 : 1, 5) && {
      target: pick(random, hasArbitrator(cluster) ? RELOAD_TARGETS : [UNREADABLE]),
    }),
  }),
  apply: reload,
};
