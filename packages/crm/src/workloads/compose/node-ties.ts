/** Finds the settings and the state that tie a project to one of the nodes. */
import {
  addedFiles,
  briefList,
  type ComposeEngine,
  type ComposeProject,
  isDataFile,
  outsideContainers,
  SAVED_FILES_LIMIT,
  savedFilesDirectory,
  unmetRequirements,
} from '@holdfast/compose';
import { everyResourceElement, nvpairValues } from '@holdfast/crm-language';
import type { NodePair, RecipeNode } from '../../change/nodes.ts';
import type { DataLoss } from '../../change/plan.ts';
import type { PlanningContext } from '../common/plan.ts';
import {
  composeLabel,
  type Container,
  containerName,
  containersOf,
  isUsersContainer,
} from './existing.ts';
import { runnerOn } from './host.ts';
import type { ApplicationAnswers } from '../common/application.ts';

const CAN_BIND =
  'ip -o address show to "$1" | grep -q . || grep -qx 1 "/proc/sys/net/$2/ip_nonlocal_bind"';

/** Returns the value of `hostnames` with which the services keep the names of these containers. */
export function existingHostnames(
  containers: readonly Container[],
  project: ComposeProject,
): readonly string[] {
  const own = containersOf(containers, project.name).filter(isUsersContainer);
  return project.services
    .filter(({ needsHostname }) => needsHostname === true)
    .flatMap(({ name }) => {
      const hostname =
        own.find((each) => composeLabel(each, 'service') === name)?.Config.Hostname ?? '';
      return /^[\w.-]+$/.test(hostname) ? `${name}=${hostname}` : [];
    });
}

export async function findUnmetRequirements(
  nodes: NodePair,
  project: ComposeProject,
): Promise<readonly string[]> {
  const lists = await Promise.all(
    nodes.map(async (node) =>
      (await unmetRequirements(runnerOn(node), project)).map(
        ({ message }) => `${node.name}: ${message}`,
      ),
    ),
  );
  return lists.flat();
}

/** Returns an error for each address of a published port that a node lacks, and that does not float. */
export async function findAddressErrors(
  { nodes, cib, answers }: PlanningContext<ApplicationAnswers>,
  { ports }: ComposeProject,
): Promise<readonly string[]> {
  const floating = everyResourceElement(cib)
    .map((each) => nvpairValues(each, 'instance_attributes'))
    .flatMap(({ ip, ipv6addr }) => ip ?? ipv6addr ?? [])
    .concat(answers.address ?? [])
    .map((each) => each.replace(/\/.*/, ''));
  const fixed = ports
    .flatMap(({ address }) => address ?? [])
    .filter(
      (address) => !/^(127\.|0\.0\.0\.0$|::1?$)/.test(address) && !floating.includes(address),
    );
  const errors: string[] = [];
  for (const address of new Set(fixed))
    for (const node of nodes) {
      const test = ['sh', '-c', CAN_BIND, 'sh', address, address.includes(':') ? 'ipv6' : 'ipv4'];
      if (!(await runnerOn(node)(test)).ok)
        errors.push(
          `${node.name}: the project publishes a port on ${address}, which this node does not have; use the floating address in ports, or omit the address`,
        );
    }
  return errors;
}

/** Names the files and the other containers that the takeover of the containers `own` leaves behind. */
export async function findLeftBehind(
  node: RecipeNode,
  engine: ComposeEngine,
  project: ComposeProject,
  own: readonly Container[],
): Promise<{ readonly warnings: readonly string[]; readonly losses: readonly DataLoss[] }> {
  if (own.length === 0) return { warnings: [], losses: [] };
  const warnings = [
    `the containers of ${project.name} will be recreated without the files outside their volumes and bind mounts; up to ${SAVED_FILES_LIMIT} of each container's files is saved in ${savedFilesDirectory(project.name)}`,
  ];
  const losses: DataLoss[] = [];
  for (const container of own) {
    const name = containerName(container);
    const added = await addedFiles(runnerOn(node), engine, container.Id);
    const files = added.ok ? added.value : [];
    const data = files.filter(isDataFile);
    const lost = added.ok
      ? briefList(data.length > 0 ? data : files)
      : `its files, which cannot be listed (${added.fault})`;
    const text = `${name} will lose ${lost}; to keep such files, save them with ${engine} cp, and add a volume`;
    if (!added.ok || data.length > 0)
      losses.push({ description: `${node.name}: ${text}`, token: `${node.name}:${name}` });
    else if (files.length > 0) warnings.push(text);
  }
  if (project.services.some(({ engineSocket }) => engineSocket !== undefined)) {
    const running = await outsideContainers(runnerOn(node), engine);
    const others = (running.ok ? running.value : []).filter(
      (name) => !own.map(containerName).includes(name),
    );
    if (others.length > 0)
      warnings.push(
        `these containers are not part of the project, and stay on this node: ${briefList(others)}`,
      );
  }
  return { warnings: warnings.map((text) => `${node.name}: ${text}`), losses };
}
