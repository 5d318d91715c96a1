/** The recipe `crm setup service`: inspects both nodes and passes the findings to the planner. */
import { fail, ok, type Result } from '@holdfast/base';
import type { SetupAnswers } from '@holdfast/bootstrap';
import { checkFloatingAddress, findReplicationAddresses } from '../address.ts';
import { type NodePair, onBothNodes, probeNode, type RecipeNode, startingWith } from '../nodes.ts';
import type { PlanningContext, Recipe, RecipePlan } from '../plan.ts';
import { inspectDisk } from './disk.ts';
import { inspectDrbd } from './drbd.ts';
import { checkMountPoint } from './mount-point.ts';
import { planService, type ServiceNodeFacts, type ServiceSettings } from './plan.ts';
import { inspectProgram, parseServiceProgram } from './program.ts';
import { normalizeMountPoint, parseDisks, serviceQuestions } from './questions.ts';
import { findNetworkAddresses, NETWORK_OPTION } from './replication-network.ts';

export const SERVICE_RECIPE: Recipe = {
  name: 'service',
  questions: serviceQuestions,
  survey: listDisks,
  plan: inspectAndPlan,
};

async function listDisks(nodes: NodePair): Promise<readonly string[]> {
  const script = 'lsblk --paths --output NAME,SIZE,FSTYPE,LABEL,MOUNTPOINT | emit line';
  const listings = await onBothNodes(nodes, async (node) => {
    const output = await probeNode(node, script);
    if (!output.ok) return output;
    return ok([`Disks of ${node.name}:`, ...output.value.all('line').map((line) => `  ${line}`)]);
  });
  return listings.ok ? listings.value.flat() : [];
}

async function inspectAndPlan(
  context: PlanningContext,
): Promise<Result<RecipePlan, readonly string[]>> {
  const { cib, answers } = context;
  const { disk = '', data = '', [NETWORK_OPTION]: network } = answers;
  const nodes = startingWith(context.nodes, data);
  const disks = parseDisks(
    nodes.map(({ name }) => name),
    disk,
  );
  if (!disks.ok) return fail([disks.fault]);
  const settings = readSettings(answers);
  const addresses = await (network === undefined
    ? findReplicationAddresses(nodes)
    : findNetworkAddresses(nodes, cib, network));
  if (!addresses.ok) return fail([addresses.fault]);
  const facts = await onBothNodes(nodes, (node) =>
    inspectNode(node, settings, {
      disk: disks.value.get(node.name) ?? '',
      address: addresses.value[node === nodes[0] ? 0 : 1],
    }),
  );
  if (!facts.ok) return fail([facts.fault]);
  const addressErrors = await checkFloatingAddress(nodes, settings.address);
  const plan = planService({ cib, answers, settings, nodes: facts.value });
  return addressErrors.length === 0
    ? plan
    : fail([...(plan.ok ? [] : plan.fault), ...addressErrors]);
}

function readSettings(answers: SetupAnswers): ServiceSettings {
  const { name = '', data, mount = '', address = '', service = '', user = '' } = answers;
  return {
    name,
    keepsData: data !== 'new',
    directory: normalizeMountPoint(mount),
    address,
    program: parseServiceProgram(service, user),
  };
}

async function inspectNode(
  node: RecipeNode,
  { name, directory, program: wanted }: ServiceSettings,
  { disk: path, address }: { readonly disk: string; readonly address: string },
): Promise<Result<ServiceNodeFacts, string>> {
  const disk = await inspectDisk(node, path);
  if (!disk.ok) return disk;
  const drbd = await inspectDrbd(node, name);
  if (!drbd.ok) return drbd;
  const mountErrors = await checkMountPoint(node, directory, disk.value);
  if (!mountErrors.ok) return mountErrors;
  const program = await inspectProgram(node, wanted);
  if (!program.ok) return program;
  return ok({
    ...{ address, disk: disk.value, drbd: drbd.value },
    ...{ mountErrors: mountErrors.value, program: program.value },
  });
}
