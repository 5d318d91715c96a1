/**
 * Implements `crm setup node`. The steps are derived from the configuration and from both hosts, so an interrupted run
 * needs no record and can simply be repeated.
 */
import { fail, formatAgentName, ok, type Result, sameNodeName } from '@holdfast/base';
import type { Cluster } from '@holdfast/status';
import { fetchCib } from '../core/cib/change.ts';
import {
  type CrmShell,
  reportShellError,
  SHELL_EXIT_OK,
  SHELL_EXIT_UNSAFE,
  type ShellExitCode,
} from '../core/shell.ts';
import { findSingleResources } from '../host/cluster-units.ts';
import { PACEMAKER_SECRETS } from '../host/secret-files.ts';
import { readCrmStatus } from '../core/status.ts';
import { confirmPlan, type Consent } from '../change/confirm.ts';
import { type NodePair, startingWith, withRecipeNodes } from '../change/nodes.ts';
import { backupStamp, type RecipeStep } from '../workloads/common/plan.ts';
import { nodeWithRole } from '../workloads/common/readiness.ts';
import { runCrmCommands } from '../workloads/common/resources.ts';
import { printPlan } from './session.ts';
import {
  reportDryRun,
  reportObstacles,
  type SetupReport,
  withSetupReport,
} from '../change/report.ts';
import { COMPOSE_AGENT } from '../workloads/compose/host.ts';
import { inspectProgram } from '../workloads/units/program.ts';
import { runSteps } from './steps.ts';
import { releaseUnitSteps } from '../workloads/common/units.ts';
import { VM_AGENT } from '../workloads/guest/definition.ts';
import {
  type ConfiguredPrimitive,
  copyDifferingFiles,
  type Preparation,
  type Replacement,
  listPrimitives,
} from '../workloads/common/preparation.ts';
import { prepareCompose } from '../workloads/compose/prepare.ts';
import { prepareGuest } from '../workloads/guest/prepare.ts';
import { prepareKubernetes } from '../workloads/kubernetes/prepare.ts';
import { preparePostgres } from '../workloads/postgres/prepare.ts';
import { prepareVolume } from '../workloads/volume/prepare.ts';

type NodeInput = Consent & {
  readonly node: string;
  readonly disk: readonly string[];
  readonly dryRun: boolean;
  readonly json: boolean;
};

const PREPARATIONS: Readonly<Record<string, typeof preparePostgres>> = {
  'ocf:holdfast:postgres': preparePostgres,
  'ocf:holdfast:volume': prepareVolume,
};

const WORKLOAD_PREPARATIONS: typeof PREPARATIONS = {
  [COMPOSE_AGENT]: prepareCompose,
  [VM_AGENT]: prepareGuest,
};

export function prepareNode(outer: CrmShell, input: NodeInput): Promise<ShellExitCode> {
  return withSetupReport(outer, input, (shell, report) => planAndApply(shell, input, report));
}

function planAndApply(
  shell: CrmShell,
  input: NodeInput,
  report: SetupReport,
): Promise<ShellExitCode> {
  return withRecipeNodes(shell, async (pair) => {
    const replacement = await readReplacement(shell, pair, input);
    if (!replacement.ok) return reportShellError(shell, replacement.fault);
    const { nodes } = replacement.value;
    shell.io.out(`Checking ${nodes[1].name} against ${nodes[0].name} …\n`);
    const plan = await planNode(replacement.value);
    if (!plan.ok) return reportObstacles(shell, plan.fault);
    const { steps, losses } = plan.value;
    printPlan(shell, plan.value, []);
    if (input.dryRun) return reportDryRun(shell, steps.length > 0 ? report : undefined);
    const confirmed = await confirmPlan(shell, losses, {
      ...input,
      yes: input.yes || steps.length === 0,
    });
    if (!confirmed.ok) return reportObstacles(shell, confirmed.fault, SHELL_EXIT_UNSAFE);
    // The node may have left standby while the user read the plan.
    const current = await readReplacement(shell, pair, input);
    if (current.ok && steps.length > 0) report.changed();
    const done = current.ok ? await applySteps(shell, current.value, steps) : current;
    if (!done.ok)
      return reportShellError(
        shell,
        `${done.fault}; correct the problem and run the command again`,
      );
    shell.io.out(
      `${nodes[1].name} is prepared. To copy the data to it, run crm node online ${nodes[1].name}\n`,
    );
    return SHELL_EXIT_OK;
  });
}

async function readReplacement(
  shell: CrmShell,
  pair: NodePair,
  input: NodeInput,
): Promise<Result<Replacement, string>> {
  const named = pair.find(({ name }) => sameNodeName(name, input.node));
  if (named === undefined)
    return fail(
      `unknown node ${input.node}; known nodes: ${pair.map(({ name }) => name).join(', ')}`,
    );
  const [node, survivor] = startingWith(pair, named.name);
  const status = await readCrmStatus(shell);
  if (!status.ok) return fail(status.fault.message);
  const primitives = listPrimitives(status.value.found, node.name);
  const obstacle = findObstacle(status.value.found, [survivor, node], primitives);
  if (obstacle !== undefined) return fail(obstacle);
  const disks = parseDisks(
    input.disk,
    primitives.flatMap(({ parameters }) => parameters['drbd_resource'] ?? []),
  );
  if (!disks.ok) return disks;
  const current = await fetchCib(shell);
  if (!current.ok) return fail(current.fault.message);
  return ok({
    nodes: [survivor, node],
    cib: current.value.cib,
    primitives,
    disks: disks.value,
    stamp: backupStamp(),
  });
}

/** Only a promoted instance on the other node proves that the user has not named the node with the data. */
function findObstacle(
  cluster: Cluster,
  [survivor, { name }]: NodePair,
  primitives: readonly ConfiguredPrimitive[],
): string | undefined {
  const unproven = primitives.find(
    ({ id, agent }) =>
      formatAgentName(agent) in PREPARATIONS &&
      nodeWithRole(cluster, id, 'Promoted')?.name !== survivor.name,
  );
  if (unproven !== undefined)
    return `${unproven.id} is not promoted on ${survivor.name}, so that node cannot be the source for ${name}; check that ${name} is the new node, and see crm explain ${unproven.id}`;
  const node = cluster.nodeByName.get(name);
  return node?.isStandby === true && node.running.length === 0
    ? undefined
    : `${name} must be in standby and run no resources; run crm --wait node standby ${name}`;
}

export function parseDisks(
  values: readonly string[],
  volumes: readonly string[],
): Result<ReadonlyMap<string, string>, string> {
  const disks = new Map<string, string>();
  for (const value of values) {
    const [, volume = volumes.length === 1 ? volumes[0] : undefined, path] =
      /^(?:([^/=]+)=)?(\/[\w/.:@+-]+)$/.exec(value) ?? [];
    if (volume === undefined || path === undefined || !volumes.includes(volume))
      return fail(
        `--disk ${value}: expected VOLUME=/dev/…; the volumes are: ${volumes.join(', ') || 'none'}`,
      );
    if ([...disks.values()].includes(path))
      return fail(`--disk ${value}: each volume needs its own disk`);
    disks.set(volume, path);
  }
  return ok(disks);
}

async function planNode(replacement: Replacement): Promise<Preparation> {
  const parts = [
    await copyDifferingFiles(replacement.nodes, `/${PACEMAKER_SECRETS}`),
    await prepareKubernetes(replacement),
    await prepareUnits(replacement),
  ];
  for (const primitive of replacement.primitives) {
    const agent = formatAgentName(primitive.agent);
    const prepare = WORKLOAD_PREPARATIONS[agent] ?? PREPARATIONS[agent];
    if (prepare !== undefined) parts.push(await prepare(replacement, primitive));
  }
  const errors = parts.flatMap((part) => (part.ok ? [] : part.fault));
  if (errors.length > 0) return fail([...new Set(errors)]);
  const plans = parts.flatMap((part) => (part.ok ? [part.value] : []));
  return ok({
    steps: plans.flatMap(({ steps }) => steps),
    losses: plans.flatMap(({ losses }) => losses),
    warnings: plans.flatMap(({ warnings }) => warnings),
  });
}

/** A package may have been installed after the node joined. */
async function prepareUnits({
  nodes: [, node],
  cib,
  primitives,
}: Replacement): Promise<Preparation> {
  const { ids } = findSingleResources(cib);
  const steps: RecipeStep[] = [];
  const warnings: string[] = [];
  for (const { id, agent } of primitives.filter(
    (each) => ids.includes(each.id) && each.agent.class === 'systemd',
  )) {
    const facts = await inspectProgram(node, { kind: 'unit', unit: agent.type });
    if (!facts.ok) return fail([facts.fault]);
    if (!facts.value.isPresent)
      warnings.push(`${node.name}: ${id} needs the unit ${agent.type}; install it`);
    steps.push(...releaseUnitSteps(agent.type, facts.value));
  }
  return ok({ steps, losses: [], warnings });
}

async function applySteps(
  shell: CrmShell,
  { nodes, primitives }: Replacement,
  steps: readonly RecipeStep[],
): Promise<Result<unknown, string>> {
  const done = await runSteps(shell, nodes, steps);
  if (!done.ok) return done;
  // A probe that found something missing keeps the resource off the node.
  return runCrmCommands(
    shell,
    primitives.map(({ id }) => ['resource', 'refresh', id, nodes[1].name]),
  );
}
