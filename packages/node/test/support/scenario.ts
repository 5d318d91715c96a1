/** Clusters with single-letter node names, for scenarios about which node owns `web`. The service starts on `a`. */
import { assert } from '@holdfast/base';
import type { OperatorAnswer } from '@holdfast/controller';
import type { QuorumAsk, QuorumConfig } from '@holdfast/quorum';
import { controllerVoting } from '#src/state.js';
import {
  ask,
  beginView,
  boot,
  cluster,
  type Cluster,
  configure,
  deliverNext,
  feed,
  form,
  type Host,
  restart,
  settle,
} from './cluster.ts';
import { configuration } from './fencing.ts';

export type ScenarioOptions = {
  readonly quorum?: Partial<QuorumConfig>;
  /** Every node has a watchdog, and there is no fence device. */
  readonly isWatchdogOnly?: boolean;
  readonly start?: typeof boot;
};

export type Scenario = { readonly c: Cluster; readonly options: ScenarioOptions };

export const PAIR: ScenarioOptions = { quorum: { twoNode: true } };
export const WATCHDOGS: ScenarioOptions = { isWatchdogOnly: true };
export const MAINTENANCE = { 'maintenance-mode': 'true' };

export function scenario(letters: string, options: ScenarioOptions = {}): Scenario {
  const watchdogMs = options.isWatchdogOnly === true ? 5000 : undefined;
  const c = cluster(letters.split(''), options.quorum?.twoNode ?? false, watchdogMs);
  const s = { c, options };
  powerOn(s, letters);
  ring(s, letters);
  reconfigure(s, 'a');
  assert(owners(s) === 'a', 'web starts on a');
  return s;
}

function hosts(c: Cluster, letters: string): readonly Host[] {
  return c.hosts.filter(({ name }) => letters.includes(name));
}

export function node({ c }: Scenario, letter: string): Host {
  const [found] = hosts(c, letter);
  assert(found !== undefined, `${letter} is a host`);
  return found;
}

export function powerOn(s: Scenario, letters: string): void {
  for (const host of hosts(s.c, letters)) {
    (s.options.start ?? boot)(s.c, host);
    applyVotingRules(s, host);
  }
}

export function powerOff(s: Scenario, letters: string): void {
  for (const host of hosts(s.c, letters)) {
    host.isUp = false;
    host.runs.clear();
  }
}

export function restartDaemon(s: Scenario, letter: string): void {
  restart(s.c, node(s, letter));
  applyVotingRules(s, node(s, letter));
}

function applyVotingRules({ options }: Scenario, { machine }: Host): void {
  const { controller, quorum } = machine;
  quorum.config = { ...quorum.config, ...options.quorum };
  quorum.isWaiting = quorum.config.waitForAll;
  controller.config = { ...controller.config, ...controllerVoting(quorum.config) };
}

/** Forms these rings in turn. Nodes that are off are powered on first. */
export function ring(s: Scenario, ...rings: readonly string[]): void {
  for (const letters of rings) {
    for (const { name, isUp } of hosts(s.c, letters)) if (!isUp) powerOn(s, name);
    form(s.c, hosts(s.c, letters));
  }
}

export function beginRing({ c }: Scenario, letters: string): void {
  beginView(c, hosts(c, letters));
}

/** Forms a ring without quorum, whose services are slow to stop. */
export function isolate(s: Scenario, letters: string): void {
  s.c.slow.add('web stop');
  ring(s, letters);
  s.c.slow.clear();
}

export function stopDaemon(s: Scenario, letter: string): () => OperatorAnswer | undefined {
  return ask(s.c, node(s, letter), { kind: 'stop' });
}

export function askQuorum(
  s: Scenario,
  letter: string,
  request: QuorumAsk,
): OperatorAnswer | undefined {
  feed(s.c, node(s, letter), { kind: 'quorum-ask', id: 'votes', ask: request });
  settle(s.c);
  return node(s, letter).answers.get('votes');
}

/** Replaces the configuration with the initial one plus these properties, optionally edited as text. */
export function reconfigure(
  s: Scenario,
  letter: string,
  values: Readonly<Record<string, string>> = {},
  edit: (xml: string) => string = (xml) => xml,
): OperatorAnswer | undefined {
  const names = s.c.hosts.map(({ name }) => name);
  const isWatchdogOnly = s.options.isWatchdogOnly === true;
  const all = { ...(isWatchdogOnly ? { 'stonith-watchdog-timeout': '10s' } : {}), ...values };
  const properties = Object.entries(all)
    .map(([name, value]) => `<nvpair id="p-${name}" name="${name}" value="${value}"/>`)
    .join('');
  const xml = configuration(names, { properties, ...(isWatchdogOnly ? { devices: '' } : {}) });
  const inside = xml.replace('value="a b c"', `value="${names.join(' ')}"`);
  return configure(s.c, node(s, letter), edit(inside))();
}

/** Returns the nodes on which `web` runs, whether or not their daemon does. */
export function owners({ c }: Scenario): string {
  return c.hosts.flatMap(({ runs, name }) => (runs.has('web') ? [name] : [])).join('');
}

export function logged(s: Scenario, letter: string, event: string): readonly string[] {
  return node(s, letter).said.filter((line) => line.startsWith(`${event}: `));
}

/** Delivers messages until the next one is a command of this kind. */
export function deliverUntil(c: Cluster, kind: string): void {
  const isNext = (): boolean =>
    new TextDecoder().decode(c.stream[0]?.payload).includes(`"command":{"kind":"${kind}"`);
  while (!isNext()) assert(deliverNext(c), `a member sends ${kind}`);
}

/**
 * Delivers the remaining messages only to `hearing`, and then breaks the ring. A safe message blocks all messages
 * after it. These are delivered in the transitional membership of `hearing`, whose responses are discarded.
 */
export function breakRing(c: Cluster, hearing: string): void {
  c.view = hosts(c, hearing);
  while (c.stream[0]?.isSafe === false) deliverNext(c);
  for (const { from, payload } of c.stream.splice(0))
    for (const each of c.view)
      feed(c, each, { kind: 'ring', event: { kind: 'delivered', from, payload } });
  c.stream.length = 0;
}

/** Forms a ring in which only `hearing` receive the first command of this kind, and which then breaks. */
export function formAndBreak(c: Cluster, members: string, kind: string, hearing: string): void {
  beginView(c, hosts(c, members));
  deliverUntil(c, kind);
  breakRing(c, hearing);
}
