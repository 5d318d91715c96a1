/** Checks what the schema of a scenario file cannot express: references, and the fields of each kind of step. */
import { errorMessage, nearestWord } from '@holdfast/base';
import {
  type CibOption,
  CLUSTER_PROPERTIES,
  expectedOptionValue,
  findOption,
  META_ATTRIBUTES,
} from '@holdfast/cib';
import { describeConfFault, parseCorosyncConf } from '@holdfast/corosync-conf';
import { DEVICE_BEHAVIORS } from '@holdfast/world';
import { FRONT_SERVICE } from '../checks/joining.ts';
import { corosyncConfText, daemonSettings } from '../cluster/corosync-conf.ts';
import { clusterWiring } from '../cluster/fencing.ts';
import { sbdPaths, usesSbd } from '../cluster/sbd.ts';
import { stepKind } from '../steps/kinds.ts';
import { RELOAD_TARGETS } from '../steps/reloads.ts';
import { SECOND_CLUSTER_KINDS } from '../steps/second-cluster.ts';
import {
  type ClusterDesign,
  isFencedByWatchdog,
  isPlainPair,
  nodeNames,
  primitivesOf,
  type Scenario,
  type Step,
  TICKET,
  topIdOf,
  votesOf,
} from './scenario.ts';

export const SELECTORS = ['@dc', '@owner', '@unpromoted', '@actor', '@other'];

/** The IDs that the simulator uses for resources of its own. */
const RESERVED_IDS = ['extra', 'watchdog', TICKET.service];

/** The allowed values of a field: a list, or a range of integers. */
type Rule = (
  | { readonly among: readonly string[] }
  | { readonly from: number; readonly to: number }
) & {
  readonly isOptional?: boolean;
};

type FieldRules = { readonly target?: Rule; readonly value?: Rule; readonly hasGroups?: boolean };

const among = (...values: string[]): Rule => ({ among: [...new Set(values)] });
const optional = (rule: Rule): Rule => ({ ...rule, isOptional: true });

/** The kinds whose value is a time. */
const TIMED_KINDS = [
  ...['restart-arbitrator', 'switch-reboot', 'site-power-loss', 'slow-relays', 'client-dhcp-down'],
  ...['client-switch-off', 'client-switch-blocks', 'client-isolate-ports', 'client-gateway-down'],
];
const DEVICE_KINDS = ['stop-device', 'change-device', 'misreport', 'restart-device'];
const TIME = { value: optional({ from: 0, to: 86_400_000 }) };

/** Returns the rules for the kinds that use `target`, `value` or `groups`. Other kinds ignore these fields. */
function fieldRules(cluster: ClusterDesign): Readonly<Record<string, FieldRules>> {
  const { elements, plugs } = clusterWiring(cluster);
  const primitive = among(...cluster.resources.flatMap(primitivesOf));
  const resource = { target: among(...cluster.resources.map(topIdOf)) };
  const device = among(...plugs.map(({ controller }) => controller));
  const task = among(
    'start',
    'stop',
    'monitor',
    'promote',
    'demote',
    'migrate_to',
    'migrate_from',
    'notify',
  );
  const agentFault = { target: optional(primitive), value: optional(task) };
  const cleanup = { target: optional(primitive), value: optional(among('all', 'node')) };
  const disk = { target: optional(among(...sbdPaths(cluster))) };
  return {
    split: { hasGroups: true },
    memberships: { hasGroups: true },
    ...Object.fromEntries(TIMED_KINDS.map((kind) => [kind, TIME])),
    'client-flap': { value: optional({ from: 1, to: 100 }) },
    'expect-votes': { value: optional({ from: 1, to: votesOf(cluster) }) },
    'move-cords': { value: optional(among('on', 'off', 'one')) },
    degrade: { value: { from: 0, to: 1000 } },
    'fail-element': { target: among(...elements.map(({ name }) => name)) },
    device: { target: optional(device), value: among(...Object.keys(DEVICE_BEHAVIORS)) },
    ...Object.fromEntries(DEVICE_KINDS.map((kind) => [kind, { target: device }])),
    'slow-arbitrator-disk': { value: { from: 1, to: 1500 } },
    'change-reset-wait': { value: { from: 1, to: 1000 } },
    'device-speed': { target: device, value: { from: 1, to: cluster.slowestDeviceMs } },
    heuristics: { value: among('pass', 'slow', 'fail', 'hang') },
    'second-cluster': { value: optional(among(...SECOND_CLUSTER_KINDS)) },
    'damage-arbitrator-message': { value: among('node', 'arbitrator') },
    'cut-from-disk': disk,
    'fail-disk': disk,
    'wrong-sbd-file': {
      value: optional(among('no-file', 'no-disks', 'other-disk', 'one-other-disk')),
    },
    'disk-slow': { value: { from: 10, to: 60_000 } },
    'crash-service': { target: primitive },
    'agent-fails': agentFault,
    'agent-hangs': agentFault,
    'break-service': agentFault,
    cleanup,
    refresh: cleanup,
    'fail-resource': { target: primitive },
    reload: { target: optional(among(...RELOAD_TARGETS)), value: { from: 500, to: 60_000 } },
    fence: { value: optional(among('reboot', 'off')) },
    'set-secret': { target: primitive },
    write: { value: optional(among('attribute', 'change', 'replace')) },
    unmanage: resource,
    'stop-resource': resource,
    move: resource,
    ban: resource,
    'change-parameter': { target: primitive },
    'no-quorum-policy': { value: optional(among('stop', 'ignore', 'freeze', 'demote', 'suicide')) },
  };
}

/** Returns a message about the first entry that does not fit the rest of the scenario, if there is one. */
export function findInconsistency(scenario: Scenario): string | undefined {
  for (const problem of problemsOf(scenario)) if (problem !== undefined) return problem;
  return undefined;
}

type Problems = Iterable<string | undefined>;

function* problemsOf(scenario: Scenario): Problems {
  const { exercises = [], interruption, cluster } = scenario;
  const hasExercises = exercises.length > 0 || interruption !== undefined;
  if (!hasExercises && cluster.resources.length === 0)
    yield 'cluster/resources is empty; add a resource or an exercise';
  if (hasExercises && cluster.resources.length > 0)
    yield 'cluster/resources is not empty, but exercises add their own resources; remove the resources or the exercises';
  yield* clusterProblems(scenario.cluster);
  yield* resourceProblems(scenario.cluster);
  yield* moveProblems(scenario);
  yield rehearsalProblem(cluster);
  yield votesProblem(cluster);
  const rules = fieldRules(scenario.cluster);
  for (const [index, step] of scenario.steps.entries())
    yield* stepProblems(`steps/${index}`, step, scenario, rules[step.kind] ?? {});
}

function rehearsalProblem(cluster: ClusterDesign): string | undefined {
  const isPossible = isPlainPair(cluster) && cluster.watchdogMs === undefined;
  return cluster.rehearsedRelayMs === undefined || isPossible
    ? undefined
    : 'cluster/rehearsedRelayMs is set, but needs two nodes with power fencing and no arbitrator; remove it';
}

function votesProblem({ votes }: ClusterDesign): string | undefined {
  return votes?.every((each) => each === 1) === true
    ? 'cluster/votes gives every node one vote, which is the default; remove it'
    : undefined;
}

function* moveProblems({ moves = [], cluster }: Scenario): Problems {
  if (moves.length > 0 && cluster.watchdogMs !== undefined)
    yield 'cluster/watchdogMs is set, but moves support only power fencing; remove one of them';
  if (moves.length > 0 && !cluster.resources.some(({ id }) => id === FRONT_SERVICE))
    yield `cluster/resources lacks "${FRONT_SERVICE}", which the checks of moves observe; add it`;
  for (const [index, { node }] of moves.entries())
    yield checkField(`moves/${index}/node`, node, among(...nodeNames(cluster)));
}

function* clusterProblems(cluster: ClusterDesign): Problems {
  yield checkField(
    'cluster/delay/node',
    cluster.delay?.node,
    optional(among(...nodeNames(cluster))),
  );
  if ((isFencedByWatchdog(cluster) || usesSbd(cluster)) && cluster.watchdogMs === undefined)
    yield `cluster/fencing is "${cluster.fencing}", which needs watchdogs; add cluster/watchdogMs`;
  if (cluster.heuristics !== undefined && cluster.arbitrator === undefined)
    yield `cluster/heuristics is "${cluster.heuristics}", which needs an arbitrator; add cluster/arbitrator`;
  for (const [section, table] of [
    ['properties', CLUSTER_PROPERTIES],
    ['resourceDefaults', META_ATTRIBUTES],
  ] as const)
    for (const [name, value] of Object.entries(cluster[section]))
      yield checkOption(`cluster/${section}/${name}`, table, name, value);
  const conf = parseCorosyncConf(corosyncConfText(cluster), 'corosync.conf');
  for (const fault of conf.ok ? conf.value.refusals : conf.fault)
    yield `cluster/quorum is ${JSON.stringify(cluster.quorum)}, which the daemon refuses: ${describeConfFault(fault)}`;
  try {
    daemonSettings(cluster);
  } catch (cause) {
    yield `cluster/quorum is ${JSON.stringify(cluster.quorum)}, but these options cannot be combined: ${errorMessage(cause)}`;
  }
}

function* volumeProblems(cluster: ClusterDesign): Problems {
  const volumes = cluster.resources.filter(({ kind }) => kind === 'volume').length;
  if (volumes > 1) yield `cluster/resources has ${volumes} volumes, but only one is supported`;
  if (volumes === 1 && cluster.nodes !== 2)
    yield `cluster/nodes is ${cluster.nodes}, but a volume requires 2`;
  if (cluster.resources.some(({ kind, postgres }) => (kind === 'postgres') !== Boolean(postgres)))
    yield 'cluster/resources needs the field postgres exactly where the kind is "postgres"';
  if (cluster.resources.some((each) => each.allowsMigration === true && !each.diskFaultVersion))
    yield 'cluster/resources has allowsMigration without diskFaultVersion; set that to 8 or 9';
}

function* resourceProblems(cluster: ClusterDesign): Problems {
  yield* volumeProblems(cluster);
  const earlier: string[] = [];
  for (const [index, { id, after, isColocated, prefers }] of cluster.resources.entries()) {
    const place = `cluster/resources/${index}`;
    if (RESERVED_IDS.includes(id))
      yield `${place}/id is "${id}", which is reserved; choose another ID`;
    if (earlier.includes(id))
      yield `${place}/id is "${id}", which resource ${earlier.indexOf(id)} already has; choose another ID`;
    if (after !== undefined && !earlier.includes(after))
      yield `${place}/after is "${after}", but must be the ID of an earlier resource (${earlier.join(', ') || 'there is none'})`;
    if (isColocated === true && after === undefined)
      yield `${place}/isColocated is true, but no resource is named; add "after"`;
    yield checkField(`${place}/prefers`, prefers, optional(among(...nodeNames(cluster))));
    earlier.push(id);
  }
}

function* stepProblems(
  place: string,
  step: Step,
  { cluster, lengthMs }: Scenario,
  rules: FieldRules,
): Problems {
  const names = nodeNames(cluster);
  if (stepKind(step.kind).suits?.(cluster) === false)
    yield `${place}/kind is "${step.kind}", which does not apply to this cluster; remove the step or change the cluster`;
  if (step.atMs > lengthMs)
    yield `${place}/atMs is ${step.atMs}, but the faults end at ${lengthMs}; increase lengthMs`;
  for (const field of ['node', 'peer'] as const)
    yield checkField(`${place}/${field}`, step[field], optional(among(...names, ...SELECTORS)));
  for (const field of ['target', 'value'] as const) {
    const rule = rules[field];
    if (rule !== undefined) yield checkField(`${place}/${field}`, step[field], rule);
  }
  yield* groupProblems(place, step, names, rules);
}

function* groupProblems(
  place: string,
  step: Step,
  names: readonly string[],
  rules: FieldRules,
): Problems {
  const members = step.groups?.flat() ?? [];
  if (rules.hasGroups === true && members.length === 0)
    yield `${place}/groups is missing or empty, but must list groups of nodes, such as [["haone"], ["hatwo"]]`;
  for (const [index, name] of members.entries()) {
    if (!names.includes(name))
      yield `${place}/groups contains "${name}", but the nodes of this cluster are ${names.join(', ')}`;
    if (members.indexOf(name) < index)
      yield `${place}/groups contains "${name}" twice; list each node once`;
  }
}

function checkOption(
  place: string,
  table: readonly CibOption[],
  name: string,
  value: string,
): string | undefined {
  const option = findOption(table, name);
  if (option === undefined) {
    const nearest = nearestWord(
      name,
      table.map((each) => each.name),
    );
    return `${place} is not a known option; ${nearest === undefined ? 'remove it' : `did you mean ${nearest}?`}`;
  }
  const expected = expectedOptionValue(option, value);
  return expected && `${place} is ${JSON.stringify(value)}, but must be ${expected}`;
}

function checkField(place: string, text: string | undefined, rule: Rule): string | undefined {
  const expected =
    'among' in rule
      ? `one of ${rule.among.join(', ')}`
      : `an integer from ${rule.from} to ${rule.to}, in quotes`;
  if (text === undefined)
    return rule.isOptional === true ? undefined : `${place} is missing, but must be ${expected}`;
  const isValid =
    'among' in rule
      ? rule.among.includes(text)
      : /^\d+$/.test(text) && Number(text) >= rule.from && Number(text) <= rule.to;
  return isValid ? undefined : `${place} is ${JSON.stringify(text)}, but must be ${expected}`;
}
