/** A pair with the healthy service `web` and further resources, which a test can break. */
import type { Host } from '@holdfast/world';
import { type Pair, type PairOptions, simulatedPair } from './pair.ts';

export type LoopSite = Pair & {
  /** The fencing operations and resets so far, such as `haone fence`. */
  readonly cuts: readonly string[];
  readonly alerts: readonly string[];
  /** Makes the tasks of a resource fail from now on, and crashes it. */
  readonly fail: (tasks: readonly string[], fault?: Fault) => void;
  readonly running: () => readonly string[];
  readonly cleanUp: (host: Host) => void;
};

type Fault = {
  readonly resource?: string;
  readonly node?: string;
  readonly effect?: 'hangs';
  readonly times?: number;
  readonly sparesProbes?: boolean;
};

/** `fencing` is an operation with `on-fail=fence`. */
export function serviceXml(id: string, fencing?: string, meta = ''): string {
  const onFail = fencing === 'monitor' ? 'on-fail="fence"' : '';
  const other =
    fencing === undefined || fencing === 'monitor'
      ? ''
      : `<op id="${id}-f" name="${fencing}" interval="0" on-fail="fence"/>`;
  return `<primitive id="${id}" class="ocf" provider="holdfast" type="service">${meta}<operations>
    <op id="${id}-m" name="monitor" interval="10s" ${onFail}/>${other}</operations></primitive>`;
}

export function metaXml(name: string, value: string): string {
  return `<meta_attributes id="m-${name}"><nvpair id="v-${name}" name="${name}" value="${value}"/></meta_attributes>`;
}

export function loopSite(others = serviceXml('report'), options: PairOptions = {}): LoopSite {
  const pair = simulatedPair({
    level: 'memberships',
    web: serviceXml('web') + others,
    properties: { 'resume-policy': 'safe' },
    ...options,
  });
  const { world } = pair;
  const cuts: string[] = [];
  const alerts: string[] = [];
  world.on('powered-off', ({ node, cause }) => {
    if (cause !== 'supply') cuts.push(`${node} ${cause}`);
  });
  world.on('effect', ({ effect }) => {
    if (effect.kind === 'alert' && effect.event.kind === 'fencing' && !effect.event.isGood)
      alerts.push(effect.event.description);
  });
  return {
    ...pair,
    cuts,
    alerts,
    fail: (tasks, { resource = 'report', ...fault } = {}) => {
      for (const task of tasks)
        world.agentFaults.add({ task, resource, effect: 'fails', times: Infinity, ...fault });
      for (const { name, services } of world.hosts)
        if (name === (fault.node ?? name)) services.crash(resource);
    },
    running: () =>
      world.hosts
        .flatMap(({ services }) => services.running())
        .filter((id) => id !== 'fence')
        .sort(),
    cleanUp: (host) => {
      world.agentFaults.clear();
      host.request('c', {
        kind: 'cleanup',
        resource: 'report',
        node: undefined,
        isOnlyFailed: true,
      });
      world.run(20_000);
    },
  };
}
