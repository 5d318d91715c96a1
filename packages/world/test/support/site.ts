/** A simulated pair with `resume-policy`, and the events that make one node resume. */
import { describeResumeWait, resumeWarnings } from '@holdfast/controller';
import type { Host } from '@holdfast/world';
import { type Pair, type PairOptions, simulatedPair } from './pair.ts';

export const LONG_MS = 600_000;
export const ARBITRATED = { hasArbitrator: true, waitsForAll: true };

type Site = Pair & {
  readonly fenced: readonly string[];
  readonly kill: (...hosts: Host[]) => void;
  readonly revive: (host: Host, lengthMs?: number) => void;
  readonly cut: () => void;
  /** Returns the nodes that run `web`, or the first violation. */
  readonly owners: () => unknown;
};

export function site(options: PairOptions = {}, policy = 'safe'): Site {
  const properties = { 'resume-policy': policy, 'resume-delay': '2min' };
  const pair = simulatedPair({ level: 'memberships', properties, ...options });
  const { world } = pair;
  const fenced: string[] = [];
  world.on('powered-off', ({ node, cause }) => cause === 'fence' && fenced.push(node));
  const kill = (...hosts: Host[]) => {
    for (const { name } of hosts) world.hardware.fail(name);
    world.run(40_000);
  };
  const revive = (host: Host, lengthMs = 150_000) => {
    world.hardware.repair(host.name);
    world.run(lengthMs);
  };
  const cut = () => {
    world.network.partition([['haone'], ['hatwo']], 10 * LONG_MS);
  };
  const owners = () =>
    world.violation ??
    world.hosts
      .filter(({ services }) => services.running().includes('web'))
      .map(({ name }) => name);
  return { ...pair, fenced, kill, revive, cut, owners };
}

export function marks({ daemon }: Host): (string | undefined)[] {
  const attributes = daemon?.node.controller.local.own.transientAttributes ?? {};
  return [attributes['holdfast-resumed'], attributes['holdfast-started-alone']];
}

export const waitOf = (host: Host): string | null | undefined =>
  host.daemon && describeResumeWait(host.daemon.node.controller, host.now());
export const warningsOf = (host: Host): string | undefined =>
  host.daemon && resumeWarnings(host.daemon.node.controller, host.now()).join('\n');
