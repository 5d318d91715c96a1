/** Lets the programs of a hot standby start on the node that lacks their addresses, and be checked there. */
import {
  bracketIpv6,
  checkedHostOf,
  fail,
  ok,
  parseCheck,
  type Result,
  shellLine,
} from '@holdfast/base';
import { isSameAddress } from '@holdfast/base/addresses';
import type { XmlElement } from '@holdfast/cib';
import { isHotStandbySetup } from '@holdfast/status';
import { type NodePair, onBothNodes, probeNode } from '../../../change/nodes.ts';
import { fetchCib } from '../../../core/cib/change.ts';
import { configuredAddresses } from '../../common/address-list.ts';
import type { StepPlace, StepResult } from '../../common/host-steps.ts';
import { metaOf } from '../../common/setting.ts';
import type { ApplicationAnswers, Planned } from '../../common/application.ts';
import type { CommandsStep, PlanningContext, RecipePlan } from '../../common/plan.ts';
import { isAgent, preparationOf } from '../../common/preparation.ts';
import { ownerOf } from '../../common/setups.ts';
import type { WorkloadPart } from '../../common/workload.ts';

/** Tests that the check can reach the programs, once the cluster has started them. */
type ListenersStep = { readonly kind: 'listeners'; readonly name: string };

type CheckedInstance = {
  readonly name: string;
  readonly check: string;
  readonly addresses: readonly string[];
};

declare module '../../common/plan.ts' {
  interface Steps {
    readonly listeners: ListenersStep;
  }
}

const SETTINGS = ['net.ipv4.ip_nonlocal_bind', 'net.ipv6.ip_nonlocal_bind'];
const START_SECONDS = 15;

/** Waits up to `$2` seconds for a socket on port `$1`, and prints the addresses of all such sockets. */
const LIST_LISTENERS = String.raw`has ss || exit 0
for second in $(seq "$2"); do [ -z "$(ss -Hlntu "sport = :$1")" ] || break; sleep 1; done
ss -Hlntu "sport = :$1" | awk '{ print $5 }' | sed 's/:[0-9]*$//; s/%.*//; s/[][]//g' | emit host`;

export const HOT_STANDBY: WorkloadPart = {
  owns: isAgent('ocf:holdfast:address'),
  steps: {
    listeners: {
      text: ({ name }) => ({ title: `test that each node can check its own ${name}`, details: [] }),
      run: testListeners,
      isTest: true,
    },
  },
  prepare: async ({ nodes: [, node], cib }, { id }) => {
    const name = hotStandbyOf(cib, id);
    if (name === undefined) return preparationOf([]);
    const file = await node.access.readFile(settingsPath(name));
    if (!file.ok) return fail([`${node.name}: ${file.fault}`]);
    return preparationOf(file.value === undefined ? [allowBindingStep(name, node.name)] : []);
  },
  remove: ({ nodes, cib }, { id }) => {
    const name = hotStandbyOf(cib, id);
    return ok(name === undefined ? {} : { steps: endBindingSteps(name, nodes) });
  },
};

/** The check is read from the cluster, because the user may have corrected it since the plan was made. */
async function testListeners(
  { shell, nodes }: StepPlace,
  { name }: ListenersStep,
): Promise<StepResult> {
  const current = await fetchCib(shell);
  if (!current.ok) return fail(current.fault.message);
  const { cib } = current.value;
  const check = metaOf(cib, `${name}-service`, 'service-check') ?? '';
  const addresses = configuredAddresses(cib, name).map(({ ip }) => ip);
  const [error] = await findListenerErrors(nodes, { name, check, addresses }, START_SECONDS);
  return error === undefined ? ok(undefined) : fail(error);
}

/** Returns the name of the hot standby, if this is its first address. */
function hotStandbyOf(cib: XmlElement, id: string): string | undefined {
  const setup = ownerOf(cib, id);
  return setup?.addresses[0] === id && isHotStandbySetup(setup) ? setup.name : undefined;
}

function settingsPath(name: string): string {
  return `/etc/sysctl.d/60-holdfast-${name}.conf`;
}

/** A leading hyphen makes the boot ignore a setting that the kernel lacks, as it does without IPv6. */
export function allowBindingStep(name: string, node: string): CommandsStep {
  const path = settingsPath(name);
  const lines = SETTINGS.map((each) => `-${each} = 1`);
  const failure = `warning=ip_nonlocal_bind cannot be set, so ${name} must not bind a floating address`;
  return {
    kind: 'commands',
    node,
    title: 'let programs bind an address that is on the other node',
    commands: [
      'mkdir -p /etc/sysctl.d',
      `${shellLine('printf', '%s\\n', ...lines)} >${shellLine(path)}`,
      `${shellLine('sysctl', '-qew', ...SETTINGS.map((each) => `${each}=1`))} || ${shellLine('echo', failure)}`,
    ],
    undo: [shellLine('rm', '-f', path)],
  };
}

/** The kernel keeps the setting until the next boot, because another program may rely on it. */
export function endBindingSteps(name: string, nodes: NodePair): readonly CommandsStep[] {
  return nodes.map(({ name: node }) => {
    const { commands, undo } = allowBindingStep(name, node);
    const title = `delete ${settingsPath(name)}`;
    return { kind: 'commands', node, title, commands: undo, undo: commands };
  });
}

export async function withHostsPrepared(
  { nodes, answers }: PlanningContext<ApplicationAnswers & { readonly name: string }>,
  plan: Result<RecipePlan, readonly string[]>,
): Planned<RecipePlan> {
  if (!plan.ok) return plan;
  const { name, check = '', address: addresses = [] } = answers;
  const errors = await findListenerErrors(nodes, { name, check, addresses });
  if (errors.length > 0) return fail(errors);
  const steps = [
    ...nodes.map((node) => allowBindingStep(name, node.name)),
    ...plan.value.steps,
    { kind: 'listeners', name } as const,
  ];
  return ok({ ...plan.value, steps });
}

/** The standby has no route to its own socket on a floating address, so such a socket cannot be checked. */
export async function findListenerErrors(
  nodes: NodePair,
  { name, check, addresses }: CheckedInstance,
  waitSeconds = 0,
): Promise<readonly string[]> {
  const place = placeOf(check);
  if (place === undefined) return [];
  const { host, port } = place;
  const found = await onBothNodes(nodes, (node) =>
    probeNode(node, LIST_LISTENERS, [port, String(waitSeconds)]),
  );
  if (!found.ok) return [found.fault];
  const local = host === 'localhost' ? ['127.0.0.1', '::1'] : [host];
  const unreachable = nodes.filter((_, index) => {
    const hosts = found.value[index]?.all('host') ?? [];
    return (
      hosts.some((each) => addresses.some((address) => isSameAddress(address, each))) &&
      !hosts.some((each) => ['*', '0.0.0.0', '::', ...local].includes(each))
    );
  });
  if (unreachable.length === 0) return [];
  const [loopback = host] = local;
  const socket = `${bracketIpv6(loopback)}:${port}`;
  return [
    `${unreachable.map((node) => node.name).join(' and ')}: ${name} listens on port ${port} of the floating address only, where the standby cannot check its own instance; make it listen on ${socket} too (HAProxy: bind ${socket}; nginx: listen ${socket}; Unbound: interface: ${loopback}) on both nodes, and reload it wherever it runs`,
  ];
}

function placeOf(check: string): { readonly host: string; readonly port: string } | undefined {
  const parsed = parseCheck(check);
  if (!parsed.ok || parsed.value.kind === 'command') return undefined;
  const target = parsed.value;
  const host = checkedHostOf(target);
  if (target.kind !== 'url') return { host, port: String(target.port) };
  return { host, port: target.url.port || (target.url.protocol === 'https:' ? '443' : '80') };
}
