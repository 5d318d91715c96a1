/**
 * Implements `crm setup rebuild`, the only command that creates empty storage for an existing service.
 *
 * The cluster stays in maintenance mode until both hosts are prepared and the applications are marked as stopped, so an
 * interruption never lets an application start without its data.
 */
import { randomUUID } from 'node:crypto';
import { fail, formatAgentName, ok, sameNodeName, shellLine } from '@holdfast/base';
import {
  type Cluster,
  type ClusterResource,
  intendedStops,
  isMonitoringAgent,
  isRestored,
  primitivesOf,
  RESTORED_PROPERTY,
  topAncestorOf,
  resourceStatusTargetRole,
} from '@holdfast/status';
import { setCibClusterProperty } from '@holdfast/cib';
import {
  asChangeFailure,
  type ChangeContext,
  type ChangePlan,
  type ChangeStep,
  daemonFailure,
  type Outcome,
  type PlanOutcome,
  unfinishedRecord,
} from '../change/plan.ts';
import { type ChangeOptions, runChange } from '../change/run.ts';
import { changeCib } from '../core/cib/change.ts';
import { type CrmShell, SHELL_EXIT_OK, type ShellExitCode } from '../core/shell.ts';
import { readCrmStatus } from '../core/status.ts';
import {
  type HostPlan,
  joinPreparations,
  type Preparation,
} from '../workloads/common/preparation.ts';
import { nodeWithRole, waitUntilServed } from '../workloads/common/readiness.ts';
import { crmCommandsStep } from '../workloads/common/resources.ts';
import { planBothHosts, readSite, type Site } from './hosts.ts';
import { changeStep } from './steps.ts';
import { workloadOf } from './workloads.ts';

type RebuildInput = ChangeOptions & {
  readonly disk: readonly string[];
  readonly data: readonly string[];
};

/** What a repeated rebuild cannot read from the hosts. */
type Progress = {
  readonly seed: string;
  /** The resources that the rebuild has stopped. */
  readonly held: readonly string[];
  readonly advice: readonly string[];
};

const CHANGE = { kind: 'setup rebuild', subject: 'cluster' };

/** These resources run after a rebuild along with the storage, so that the administrator can restore the data. */
const ACCESS_AGENT = /^ocf:holdfast:(filesystem|address)$/;

export function rebuildPair(shell: CrmShell, input: RebuildInput): Promise<ShellExitCode> {
  return runChange(shell, input, (context) => planRebuild(context, input));
}

async function planRebuild(context: ChangeContext, input: RebuildInput): Promise<PlanOutcome> {
  const { shell, nodes } = context;
  const site = await readSite(context, 'rebuild', input.disk);
  if (!site.ok) return site;
  const { cluster } = site.value;
  const earlier = unfinishedRecord(context, CHANGE)?.data as Progress | undefined;
  if (earlier !== undefined && !isRestored(cluster))
    return ok(rebuildChange(context, input, earlier, []));
  const obstacle = findObstacle(cluster);
  if (obstacle !== undefined) return fail(obstacle);
  const choices = parseChoices(site.value, input.data);
  if (!choices.ok) return choices;
  shell.io.out(`Checking ${nodes.map(({ name }) => name).join(' and ')} …\n`);
  const { seed, held: heldBefore } = earlier ?? { seed: randomUUID(), held: [] };
  const { plan, unprepared } = await planWorkloads(site.value, seed, choices.value);
  if (!plan.ok) return plan;
  const { losses, warnings, notes, advice = [] } = plan.value;
  const held = [...new Set([...heldBefore, ...unprepared, ...listApplications(site.value)])];
  const steps = preparationSteps(context, plan.value, held);
  return ok({
    ...rebuildChange(context, input, { seed, held, advice }, steps),
    ...{ losses, warnings, notes },
    recheck: async () => {
      const current = await readSite(context, 'rebuild');
      return current.ok
        ? findObstacle(current.value.cluster)
        : asChangeFailure(current.fault).errors.join('; ');
    },
  });
}

function findObstacle(cluster: Cluster): string | undefined {
  if (!isRestored(cluster))
    return 'there is nothing to rebuild, because crm cluster restore has not left services to prepare; to repair a host, repeat its recipe or run crm setup node';
  const promoted = cluster.nodes
    .flatMap(({ running }) => running)
    .find(({ role }) => role === 'Promoted');
  if (promoted !== undefined)
    return `${promoted.xmlId} is in use, and a rebuild would stop it; repeat the recipes to repair the hosts, or stop all resources first`;
  const offline = cluster.nodes.find(({ isOnline, isUnclean }) => !isOnline || isUnclean);
  if (offline !== undefined)
    return `${offline.name} is offline, and may have data; restore or start that node first`;
  return cluster.options.isMaintenance
    ? undefined
    : 'the cluster could start a service without its data during the rebuild; run crm maintenance on first';
}

/** Maps each database to the node that `--data` names. */
function parseChoices(
  { nodes, primitives }: Site,
  values: readonly string[],
): Outcome<ReadonlyMap<string, string>> {
  const ids = primitives
    .filter((each) => workloadOf(each)?.storage?.canChooseCopy === true)
    .map(({ id }) => id);
  const choices = new Map<string, string>();
  for (const value of values) {
    const [, id = '', given = ''] = /^([^=]*)=(.*)$/.exec(value) ?? [];
    const node = nodes.find(({ name }) => sameNodeName(name, given));
    if (node === undefined || !ids.includes(id) || choices.has(id))
      return fail(
        `--data ${value}: expected DATABASE=NODE, once for each database; the databases are ${ids.join(', ') || 'none'}, and the nodes are ${nodes.map(({ name }) => name).join(', ')}`,
      );
    choices.set(id, node.name);
  }
  return ok(choices);
}

async function planWorkloads(
  site: Site,
  seed: string,
  choices: ReadonlyMap<string, string>,
): Promise<{ readonly plan: Preparation; readonly unprepared: readonly string[] }> {
  const parts = [await planBothHosts(site)];
  const unprepared: string[] = [];
  for (const primitive of site.primitives) {
    const { storage, rebuild } = workloadOf(primitive) ?? {};
    if (rebuild === undefined) continue;
    const holders = (await storage?.findHolders(site, primitive)) ?? ok([]);
    const part = holders.ok
      ? await rebuild(
          { ...site, seed, holders: holders.value, chosen: choices.get(primitive.id) },
          primitive,
        )
      : holders;
    parts.push(part);
    if (part.ok && part.value.isUnprepared === true) unprepared.push(primitive.id);
  }
  return { plan: joinPreparations(parts), unprepared };
}

/**
 * Includes resources that were configured by hand, and those that only wait for a stopped database or volume, which the
 * administrator must start to restore the data.
 */
function listApplications({ cluster }: Site): readonly string[] {
  const parts = cluster.resources
    .flatMap(primitivesOf)
    .filter((part) => !part.isRemoved && resourceStatusTargetRole(part) !== 'Stopped')
    .filter((part) => part.agent?.class !== 'stonith' && !isStorage(part))
    .filter(({ agent }) => !isMonitoringAgent(agent));
  return [...new Set(parts.map(({ xmlId }) => xmlId))];
}

function isStorage({ agent }: ClusterResource): boolean {
  return (
    agent !== undefined &&
    (workloadOf({ agent })?.storage !== undefined || ACCESS_AGENT.test(formatAgentName(agent)))
  );
}

/** Leaves out what the configuration keeps stopped. */
function wantedStorage(cluster: Cluster): readonly ClusterResource[] {
  const isHeld = intendedStops(cluster);
  const parts = cluster.resources
    .flatMap(primitivesOf)
    .filter((part) => !part.isRemoved && isStorage(part) && !isHeld(part, 'start'));
  return [...new Map(parts.map((part) => [part.xmlId, part])).values()];
}

function preparationSteps(
  context: ChangeContext,
  { steps, crmCommands = [] }: HostPlan,
  held: readonly string[],
): readonly ChangeStep[] {
  const { shell } = context;
  const hold = {
    ...crmCommandsStep(shell, 'keep the applications stopped', [['resource', 'stop', ...held]]),
    impact: `STOP ${held.join(', ')} until you have restored the data.`,
  };
  return [
    ...(held.length === 0 ? [] : [hold]),
    ...steps.map((step) => changeStep(context, step)),
    ...(crmCommands.length === 0
      ? []
      : [
          crmCommandsStep(
            shell,
            'tell the cluster which node creates or has each database',
            crmCommands,
          ),
        ]),
    {
      title: 'record that the hosts are prepared',
      details: [],
      run: async () => {
        const code = await changeCib(shell, (cib) =>
          ok(setCibClusterProperty(cib, RESTORED_PROPERTY, null)),
        );
        return code === SHELL_EXIT_OK ? ok(undefined) : fail('the configuration was not changed');
      },
    },
  ];
}

function rebuildChange(
  { shell }: ChangeContext,
  { disk }: RebuildInput,
  progress: Progress,
  steps: readonly ChangeStep[],
): ChangePlan {
  const command = shellLine('crm', 'setup', 'rebuild', ...disk.flatMap((each) => ['--disk', each]));
  const start = crmCommandsStep(shell, 'start the volumes, filesystems, databases and addresses', [
    ['resource', 'refresh'],
    ['maintenance', 'off'],
  ]);
  return {
    change: { ...CHANGE, command, consequence: 'the applications stay stopped' },
    isRepair: true,
    steps: [...steps, start].map((step) => ({ ...step, data: progress })),
    summary: ['Prepare both nodes for the restored services, and end maintenance mode.'],
    finish: () => finishRebuild(shell, progress),
  };
}

async function finishRebuild(shell: CrmShell, progress: Progress): Promise<Outcome<string>> {
  const before = await readCrmStatus(shell);
  if (!before.ok) return daemonFailure(before.fault);
  const storage = wantedStorage(before.value.found);
  for (const part of storage) {
    const goal = topAncestorOf(part).isPromotable
      ? { replicated: part.xmlId, dependents: [] }
      : { dependents: [part.xmlId] };
    const served = await waitUntilServed(shell, goal);
    if (!served.ok) return served;
  }
  const after = await readCrmStatus(shell);
  if (!after.ok) return daemonFailure(after.fault);
  const places = storage
    .filter(({ agent }) => agent && workloadOf({ agent })?.storage?.diskNameOf !== undefined)
    .map(({ xmlId }) => {
      const node = nodeWithRole(after.value.found, xmlId, 'Promoted')?.name ?? 'no node';
      return `${xmlId} is active on ${node}.`;
    });
  return ok(closingMessage({ ...progress, advice: [...progress.advice, ...places] }));
}

function closingMessage({ held, advice }: Progress): string {
  const commands = [
    ...(held.length === 0 ? [] : [shellLine('crm', 'resource', 'start', ...held)]),
    'crm cluster rehearse --power-cycle',
  ];
  return [
    '\nBoth nodes are prepared.',
    ...advice.map((line) => `  ${line}`),
    `\nRestore your data. Then ${held.length === 0 ? '' : 'start the applications, and '}prove the failover:\n`,
    ...commands.map((line) => `    ${line}`),
  ].join('\n');
}
