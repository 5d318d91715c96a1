/** Implements `crm setup node`. */
import { fail, ok, sameNodeName, shellLine } from '@holdfast/base';
import { startingWith } from '../change/nodes.ts';
import {
  asChangeFailure,
  type ChangeContext,
  type Outcome,
  type PlanOutcome,
} from '../change/plan.ts';
import { type ChangeOptions, runChange } from '../change/run.ts';
import type { CrmShell, ShellExitCode } from '../core/shell.ts';
import { nodeWithRole } from '../workloads/common/readiness.ts';
import { runCrmCommands } from '../workloads/common/resources.ts';
import { planHost, readSite, type Site } from './hosts.ts';
import { changeStep } from './steps.ts';
import { workloadOf } from './workloads.ts';
import { planServiceFiles } from './node-files.ts';
import { recordPreparation } from '../core/cib/replacement.ts';

type NodeInput = ChangeOptions & { readonly node: string; readonly disk: readonly string[] };

export function prepareNode(shell: CrmShell, input: NodeInput): Promise<ShellExitCode> {
  return runChange(shell, input, (context) => planNode(context, input));
}

async function planNode(context: ChangeContext, input: NodeInput): Promise<PlanOutcome> {
  const { shell } = context;
  const site = await readReplacement(context, input);
  if (!site.ok) return site;
  const [survivor, { name }] = site.value.nodes;
  shell.io.out(`Checking ${name} against ${survivor.name} …\n`);
  const plan = await planHost(site.value);
  if (!plan.ok) return plan;
  const files = await planServiceFiles(shell, site.value.nodes);
  if (!files.ok) return files;
  const { steps, losses, warnings } = plan.value;
  const disks = input.disk.flatMap((each) => ['--disk', each]);
  const command = shellLine('crm', 'setup', 'node', name, ...disks);
  return ok({
    change: { kind: 'setup node', subject: name, command },
    isRepair: true,
    losses,
    warnings: [...warnings, ...files.value.warnings],
    steps: [...steps.map((step) => changeStep(context, step)), ...files.value.steps],
    // The node may have left standby while the user read the plan.
    recheck: async () => {
      const current = await readReplacement(context, input);
      return current.ok ? undefined : asChangeFailure(current.fault).errors.join('; ');
    },
    finish: async () => {
      // A probe that found something missing keeps the resource off the node.
      const probes = site.value.primitives.map(({ id }) => ['resource', 'refresh', id, name]);
      const done = await runCrmCommands(shell, probes);
      if (done.ok) await recordPreparation(shell, [name]);
      return done.ok
        ? ok(`${name} is prepared. To copy the data to it, run crm node online ${name}`)
        : done;
    },
  });
}

async function readReplacement(
  { shell, nodes }: ChangeContext,
  input: NodeInput,
): Promise<Outcome<Site>> {
  const named = nodes.find(({ name }) => sameNodeName(name, input.node));
  if (named === undefined)
    return fail(
      `unknown node ${input.node}; known nodes: ${nodes.map(({ name }) => name).join(', ')}`,
    );
  const [node, survivor] = startingWith(nodes, named.name);
  const site = await readSite({ shell, nodes: [survivor, node] }, 'replace', input.disk);
  const obstacle = site.ok ? findObstacle(site.value) : undefined;
  return obstacle === undefined ? site : fail(obstacle);
}

/** Only a promoted instance on the other node proves that the user has not named the node with the data. */
function findObstacle({
  cluster,
  nodes: [survivor, { name }],
  primitives,
}: Site): string | undefined {
  const unproven = primitives.find(
    (each) =>
      workloadOf(each)?.storage !== undefined &&
      nodeWithRole(cluster, each.id, 'Promoted')?.name !== survivor.name,
  );
  if (unproven !== undefined)
    return `${unproven.id} is not promoted on ${survivor.name}, so that node cannot be the source for ${name}; check that ${name} is the new node, and see crm explain ${unproven.id}`;
  const node = cluster.nodeByName.get(name);
  return node?.isStandby === true && node.running.length === 0
    ? undefined
    : `${name} must be in standby and run no resources; run crm --wait node standby ${name}`;
}
