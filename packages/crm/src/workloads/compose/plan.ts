/** Plans the application of `crm setup service --compose`, including the takeover of an existing project. */
import { posix } from 'node:path';
import { fail, isBelow, ok } from '@holdfast/base';
import {
  composeParameters,
  type ComposeProject,
  type ComposeSettings,
  STOP_HOOK_SECONDS,
} from '@holdfast/compose';
import { everyResourceElement, nvpairValues } from '@holdfast/crm-language';
import type { RecipeNode } from '../../change/nodes.ts';
import type { DataLoss } from '../../change/plan.ts';
import { type CrmObject, primitiveObject } from '../common/objects.ts';
import type { RecipeStep } from '../common/plan.ts';
import { sharedFilesMeta } from '../common/shared-files.ts';
import { unitCheckMeta } from '../common/checks.ts';
import {
  type Planned,
  STOP_SECONDS,
  type Application,
  type ApplicationContext,
} from '../common/application.ts';
import { discoverProject, type Discovery, findOverride } from './discover.ts';
import { planDistribution } from './distribute.ts';
import {
  composeLabel,
  containerName,
  containersOf,
  findCopies,
  findNameDoubts,
  findNewVolumes,
  findOtherUsers,
  findTakeoverErrors,
  isUsersContainer,
} from './existing.ts';
import { COMPOSE_AGENT, enableEngineSteps, readProject, runnerOn } from './host.ts';
import {
  existingHostnames,
  findAddressErrors,
  findLeftBehind,
  findUnmetRequirements,
} from './node-ties.ts';
import { releaseSteps, unitResources } from './release.ts';
import { readDigests } from './retained-images.ts';
import { markCurrentStep } from './versions.ts';

/** The time for the engine's own work, in addition to health checks and grace periods. */
const ENGINE_SECONDS = 90;
const JOB_SECONDS = 120;
/** A database's crash recovery is not declared in any file. */
const START_SECONDS_MIN = 300;

export async function planComposeApplication(context: ApplicationContext): Planned<Application> {
  const { name, directory, answers } = context;
  const discovery = await discoverProject(context);
  if (!discovery.ok) return fail([discovery.fault]);
  const { nodes, hosts } = discovery.value;
  // Projects that share a volume may use the same names for their own volumes.
  const prefix = answers.with === undefined ? '.' : name;
  const given = {
    ...discovery.value.settings,
    volumeDirectory: directory && posix.join(directory, prefix),
    sharedDirectory: context.sharedDirectory,
  };
  const read = await readProject(nodes[0], given);
  if (!read.ok) return read;
  const project = read.value;
  const existing = hosts.find(({ node }) => node === nodes[0].name)?.containers ?? [];
  const hostnames = existingHostnames(existing, project);
  const settings = { ...given, project: project.name, hostnames };
  const errors = await findErrors(context, discovery.value, project);
  if (errors.length > 0) return fail(errors);
  const distribution = await planDistribution(nodes, settings, project);
  if (!distribution.ok) return distribution;
  const { version, warnings } = distribution.value;
  const prepare = [...distribution.value.steps];
  const release: RecipeStep[] = [];
  for (const { host, containers } of hosts) {
    const steps = await releaseSteps(host, settings, containers, unitResources(context.cib));
    if (!steps.ok) return fail([steps.fault]);
    release.push(...steps.value);
    prepare.push(
      markCurrentStep(host.name, settings, version),
      ...(await enableEngineSteps(host, settings.engine)),
    );
  }
  const takeover = await examineTakeover(discovery.value, settings, project);
  return ok({
    ...{ prepare, release, owner: '0:0', losses: takeover.losses },
    primitives: [composeObject(context, settings, project)],
    activeOn: hosts
      .filter(({ containers }) =>
        containersOf(containers, project.name).some(({ State }) => State.Running),
      )
      .map(({ node }) => node),
    copies: Object.fromEntries(hosts.map((each) => [each.node, findCopies(each, project, prefix)])),
    warnings: [...warnings, ...takeover.warnings],
    summary: [
      ...project.storage.flatMap(({ key, to }) =>
        to === undefined
          ? []
          : `The data of ${key} is in ${posix.join(settings.volumeDirectory ?? '', to)}.`,
      ),
      `Do not run ${settings.engine} compose up. To install a new version, run crm setup deploy ${name}.`,
    ],
  });
}

/** Returns the timeouts in seconds. Services that depend on each other start and stop one after another. */
export function composeTimeouts({
  services,
}: ComposeProject): Readonly<Record<'start' | 'stop', number>> {
  const declared = services.reduce(
    (sum, each) => sum + (each.isJob ? JOB_SECONDS : each.startSeconds),
    ENGINE_SECONDS,
  );
  return {
    start: Math.max(START_SECONDS_MIN, declared),
    stop: services.reduce(
      (sum, each) =>
        sum +
        each.stopSeconds +
        (each.hasStopHooks === true ? each.stopSeconds + STOP_HOOK_SECONDS : 0),
      STOP_SECONDS,
    ),
  };
}

export async function unusedOverrideWarnings(
  node: RecipeNode,
  { files }: ComposeSettings,
): Promise<readonly string[]> {
  return (await findOverride(node, files[0] ?? ''))
    .filter((path) => !files.includes(path))
    .map(
      (path) =>
        `${node.name}: ${path} is ignored, because the project was started without it; to use it, merge it into ${files.join(' or ')}`,
    );
}

export function jobWarnings({ services }: ComposeProject): readonly string[] {
  const jobs = services.filter(({ isJob }) => isJob).map(({ name }) => name);
  if (jobs.length === 0) return [];
  return [
    `these services are jobs, which run at every start and are not restarted after they exit with status 0: ${jobs.join(', ')}; set restart: always on any that must keep running`,
  ];
}

function composeObject(
  { cib, name, answers }: ApplicationContext,
  settings: ComposeSettings,
  project: ComposeProject,
): CrmObject {
  const { start, stop } = composeTimeouts(project);
  return primitiveObject(cib, {
    id: `${name}-service`,
    agent: COMPOSE_AGENT,
    parameters: composeParameters(settings),
    meta: { ...unitCheckMeta(answers), ...sharedFilesMeta(answers) },
    operations: [
      ['start', start],
      ['stop', stop],
      ['monitor', 60, 'interval=10s'],
    ],
  });
}

async function findErrors(
  context: ApplicationContext,
  { nodes, hosts, settings }: Discovery,
  project: ComposeProject,
): Promise<readonly string[]> {
  const { cib, directory, sharedDirectory } = context;
  const owner = everyResourceElement(cib).find(
    (each) =>
      each.attributes['type'] === 'compose' &&
      nvpairValues(each, 'instance_attributes')['project'] === project.name,
  );
  if (owner !== undefined)
    return [
      `the project ${project.name} is already managed by ${owner.attributes['id'] ?? ''}; update it with crm setup deploy, or choose another --project`,
    ];
  const real = await runnerOn(nodes[0])(['realpath', '-z', ...settings.files]);
  const paths = [...settings.files, ...(real.ok ? real.value.split('\0') : []), ...project.files];
  const hidden = paths.find(
    (path) => directory !== undefined && isBelow(sharedDirectory ?? directory, path),
  );
  return [
    ...(hidden === undefined
      ? []
      : [
          `${hidden} is beneath the mount point, where the standby could not read it; choose a --mount outside the project, or move the project`,
        ]),
    ...[...settings.files, ...settings.local]
      .filter((each) => each.includes(','))
      .map(
        (each) => `${each} contains a comma, which separates the values of a parameter; rename it`,
      ),
    ...(settings.project === '' ? findNameDoubts(hosts, project) : []),
    ...hosts.flatMap((each) => findTakeoverErrors(each, project)),
    ...(await findUnmetRequirements(nodes, project)),
    ...(await findAddressErrors(context, project)),
  ];
}

async function examineTakeover(
  { nodes, hosts }: Discovery,
  settings: ComposeSettings,
  project: ComposeProject,
): Promise<Required<Pick<Application, 'warnings' | 'losses'>>> {
  const losses: DataLoss[] = [];
  const warnings = [
    ...(await unusedOverrideWarnings(nodes[0], settings)),
    ...jobWarnings(project),
    ...project.caveats,
    ...hosts.flatMap((each) => findOtherUsers(each, project)),
    ...findNewVolumes(hosts, project).map(
      ({ key }) =>
        `neither node's engine has the volume ${key} of ${project.name}, so no data is copied for it`,
    ),
  ];
  for (const { host, containers } of hosts) {
    const own = containersOf(containers, project.name).filter(isUsersContainer);
    const left = await findLeftBehind(host, settings.engine, project, own);
    warnings.push(...left.warnings);
    losses.push(...left.losses);
    const digests = await readDigests(
      host,
      settings,
      own.map(({ Image }) => Image),
    );
    for (const container of own) {
      const service = project.services.find(
        ({ name }) => name === composeLabel(container, 'service'),
      );
      const image = project.images.find(({ name }) => name === service?.image);
      if (digests.ok && image !== undefined && digests.value.get(container.Image) !== image.digest)
        warnings.push(
          `${host.name}: ${containerName(container)} was not created from the current image ${image.name}, so the setup changes the application's version`,
        );
    }
  }
  return { warnings, losses };
}
