/** Determines from the engine's containers and volumes how a project was started, and where its data is. */
import { posix } from 'node:path';
import { fail, isBelow, ok, type Result } from '@holdfast/base';
import { type ComposeProject, type ComposeStorage, MANAGED_PROJECT_LABEL } from '@holdfast/compose';
import type { DataCopy } from '../common/application.ts';

type Labels = Readonly<Record<string, string>> | null;

type Mount = {
  readonly Type: string;
  readonly Name?: string;
  readonly Source: string;
  readonly Destination: string;
  readonly RW: boolean;
};

export type Container = {
  readonly Id: string;
  readonly Name: string;
  readonly Image: string;
  readonly State: {
    readonly Running: boolean;
    readonly Status?: string;
    readonly ExitCode?: number;
  };
  readonly Config: { readonly Labels: Labels; readonly Hostname?: string };
  readonly HostConfig: {
    readonly VolumesFrom?: readonly string[] | null;
    readonly RestartPolicy?: { readonly Name: string; readonly MaximumRetryCount: number };
  };
  readonly Mounts: readonly Mount[];
};

export type Volume = {
  readonly Name: string;
  readonly Driver: string;
  readonly Mountpoint: string;
  readonly Labels: Labels;
  readonly Options: Labels;
};

export type EngineFacts = {
  readonly node: string;
  /** The containers and volumes of all projects. */
  readonly containers: readonly Container[];
  readonly volumes: readonly Volume[];
};

export const PROJECT_LABEL = 'com.docker.compose.project';

export function composeLabel({ Config }: Container, name: string): string {
  return Config.Labels?.[`com.docker.compose.${name}`] ?? '';
}

export function containerName({ Name }: Container): string {
  return Name.replace(/^\//, '');
}

export function containersOf(
  containers: readonly Container[],
  project: string,
): readonly Container[] {
  return containers.filter((each) => composeLabel(each, 'project') === project);
}

/** Leaves out the containers of `compose run`, and those that an earlier resource has left behind. */
export function isUsersContainer(container: Container): boolean {
  return (
    container.Config.Labels?.[MANAGED_PROJECT_LABEL] === undefined &&
    composeLabel(container, 'oneoff') !== 'True'
  );
}

export function configFilesOf(container: Container): readonly string[] {
  const directory = composeLabel(container, 'project.working_dir');
  return composeLabel(container, 'project.config_files')
    .split(',')
    .map((file) => posix.resolve('/', directory, file));
}

/** Returns the name and the files with which the containers of `file` were created, or undefined if there are none. */
export function identifyProject(
  containers: readonly Container[],
  file: string,
  wanted: string,
): Result<{ readonly project: string; readonly files: readonly string[] } | undefined, string> {
  const names = [...new Set(containers.map((each) => composeLabel(each, 'project')))];
  const [project, rival] = names.filter((name) => wanted === '' || name === wanted);
  if (names.length === 0) return ok(undefined);
  if (project === undefined || rival !== undefined)
    return fail(
      `the containers of ${file} belong to ${names.join(' and ')}; select the project that has the data with --project`,
    );
  const own = containersOf(containers, project);
  const lists = own.map(configFilesOf).sort((a, b) => b.length - a.length);
  const [files = []] = lists;
  // A container is not recreated if an additional file leaves its service unchanged.
  const other = lists.flat().find((each) => !files.includes(each));
  if (other !== undefined)
    return fail(
      `some containers of ${project} were created from ${files.join(', ')}, and others from ${other}; recreate them all from the same files`,
    );
  const directory = posix.dirname(files[0] ?? file);
  const unlike = (label: string, usual: string): string | undefined =>
    own
      .map((each) => composeLabel(each, label))
      .find((value) => value !== '' && posix.resolve(directory, value) !== usual);
  const home = unlike('project.working_dir', directory);
  if (home !== undefined)
    return fail(
      `${project} was started with the project directory ${home}; move its Compose file there, and recreate the containers`,
    );
  const variables = unlike('project.environment_file', posix.join(directory, '.env'));
  return variables === undefined
    ? ok({ project, files })
    : fail(
        `${project} was started with the environment file ${variables}; move those variables to ${directory}/.env, and recreate the containers`,
      );
}

/** Returns the existing data of the relocated storage. `prefix` is the project's directory on the volume. */
export function findCopies(
  facts: EngineFacts,
  project: ComposeProject,
  prefix: string,
): readonly DataCopy[] {
  return project.storage.flatMap((storage): readonly DataCopy[] => {
    if (storage.to === undefined) return [];
    const to = posix.join(prefix, storage.to);
    // Under another name, a nested directory would be visible through the mount of its parent.
    const place = storage.isNested === true ? { staysInPlace: true } : { leavesLink: true };
    if (storage.kind === 'bind') return [{ from: storage.source ?? storage.key, to, ...place }];
    const volume = findVolume(facts, project, storage);
    return volume === undefined ? [] : [{ from: volume.Mountpoint, to, staysInPlace: true }];
  });
}

function findVolume(
  { containers, volumes }: EngineFacts,
  project: ComposeProject,
  storage: ComposeStorage,
): Volume | undefined {
  const [mount] = containersOf(containers, project.name)
    .filter(isUsersContainer)
    .flatMap((container) => container.Mounts.filter((each) => isUse(storage, container, each)));
  return volumes.find(({ Name }) => Name === (storage.source ?? mount?.Name));
}

function isUse({ uses }: ComposeStorage, container: Container, { Destination }: Mount): boolean {
  return uses.some(
    ({ service, target }) =>
      service === composeLabel(container, 'service') &&
      posix.resolve('/', target) === posix.resolve('/', Destination),
  );
}

/** Returns the differences between the files and the existing project that would lose a service or its data. */
export function findTakeoverErrors(facts: EngineFacts, project: ComposeProject): readonly string[] {
  const own = containersOf(facts.containers, project.name).filter(isUsersContainer);
  const containers = own.flatMap((container) => {
    const name = composeLabel(container, 'service');
    const service = project.services.find((each) => each.name === name);
    if (service === undefined)
      return container.State.Running
        ? `the service ${name} is running, but the Compose file does not enable it; set COMPOSE_PROFILES in .env, or stop it`
        : [];
    if (service.mayBeJob && container.State.Status === 'exited' && container.State.ExitCode === 0)
      return `the service ${name} has exited with status 0, but is not declared as a job; set restart: "no"${service.startSeconds > 0 ? ' and disable its health check' : ''} if it is a job that may run at every start, or restart: always if it must keep running`;
    const count = own.filter((each) => composeLabel(each, 'service') === name).length;
    if (count > service.replicas)
      return `the service ${name} has ${count} containers; set scale: ${count} in the Compose file, or remove the additional ones`;
    return container.Mounts.filter((mount) => !isDeclared(project, container, mount)).map(
      ({ Name, Source, Destination }) =>
        `${containerName(container)} keeps ${Destination} in ${Name ?? Source}, which does not match the Compose file; correct the file or .env, or recreate the container`,
    );
  });
  const volumes = relocatedVolumes(project)
    .flatMap((storage) => findVolume(facts, project, storage) ?? [])
    .filter(({ Driver, Options }) => Driver !== 'local' || Options?.['device'] !== undefined)
    .map(
      ({ Name }) =>
        `the volume ${Name} has a driver or a device that the Compose file does not name; add them to the file`,
    );
  return [...new Set([...containers, ...volumes])].map((text) => `${facts.node}: ${text}`);
}

function isDeclared(project: ComposeProject, container: Container, mount: Mount): boolean {
  if (!mount.RW || mount.Type === 'tmpfs') return true;
  const storage = project.storage.find((each) => isUse(each, container, mount));
  // The mounts of volumes_from are unknown if it names a container outside the project.
  if (storage === undefined) return (container.HostConfig.VolumesFrom ?? []).length > 0;
  const { kind, key, source = key } = storage;
  if (kind === 'bind') return [key, source].some((path) => isBelow(path, mount.Source));
  return kind === 'named' ? mount.Name === source : mount.Type === 'volume';
}

/** Returns the volumes for which neither node has data. */
export function findNewVolumes(
  hosts: readonly EngineFacts[],
  project: ComposeProject,
): readonly ComposeStorage[] {
  return relocatedVolumes(project).filter((storage) =>
    hosts.every((facts) => findVolume(facts, project, storage) === undefined),
  );
}

/** Returns the reasons to doubt a project name that neither the user nor a container of the file has confirmed. */
export function findNameDoubts(
  hosts: readonly EngineFacts[],
  project: ComposeProject,
): readonly string[] {
  const { name } = project;
  const keys = findNewVolumes(hosts, project).map(({ key }) => key);
  return hosts.flatMap(({ node, containers, volumes }) => {
    const namesake = containersOf(containers, name).find(isUsersContainer);
    if (namesake !== undefined)
      return `${node}: a project ${name} was started from ${configFilesOf(namesake).join(', ')}; add --project ${name} to take it over, or choose another --project`;
    return volumes.flatMap(({ Name, Labels }) => {
      const {
        [PROJECT_LABEL]: other = '',
        [MANAGED_PROJECT_LABEL]: managed,
        'com.docker.compose.volume': key = '',
      } = Labels ?? {};
      return managed === undefined &&
        keys.includes(key) &&
        containersOf(containers, other).length === 0
        ? `${node}: the project ${name} has no volume ${key}, but ${Name} exists; add --project ${other} to use that data, or --project ${name} to start without it`
        : [];
    });
  });
}

/** Warns about other containers that mount data of the project, because they do not follow it to the volume. */
export function findOtherUsers(facts: EngineFacts, project: ComposeProject): readonly string[] {
  const copies = findCopies(facts, project, '.');
  return facts.containers
    .filter((each) => composeLabel(each, 'project') !== project.name)
    .flatMap((container) =>
      container.Mounts.filter(({ Source }) => copies.some(({ from }) => isBelow(from, Source))).map(
        ({ Name, Source }) =>
          `${facts.node}: the container ${containerName(container)} also mounts ${Name ?? Source}, and will not see the replicated data`,
      ),
    );
}

function relocatedVolumes({ storage }: ComposeProject): readonly ComposeStorage[] {
  return storage.filter(({ kind, placement }) => kind !== 'bind' && placement === 'relocated');
}
