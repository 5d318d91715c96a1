/** Generates the Compose file that the agent applies on top of the user's files. */
import { sha256 } from '@holdfast/base';
import { absolutePath } from './paths.ts';
import type { ComposeProject, ComposeStorage, StorageUse } from './project.ts';
import { type ComposeSettings, MANAGED_PROJECT_LABEL } from './settings.ts';

export type RelocatedStorage = ComposeStorage & {
  readonly directory: string;
  /** The engine's volume, unless this is a bind mount. An existing volume keeps its options, so each directory needs its own name. */
  readonly volume: string;
};

export function relocatedStorage(
  project: ComposeProject,
  { volumeDirectory }: ComposeSettings,
): readonly RelocatedStorage[] {
  return project.storage.flatMap((storage) => {
    if (storage.to === undefined) return [];
    const directory = absolutePath(storage.to, volumeDirectory);
    return {
      ...storage,
      directory,
      volume: `holdfast-${project.name}-${sha256(directory).slice(0, 12)}`,
    };
  });
}

export function composeOverride(project: ComposeProject, settings: ComposeSettings): string {
  const labels = { [MANAGED_PROJECT_LABEL]: project.name };
  const relocated = relocatedStorage(project, settings);
  const services = project.services.map(({ name, needsHostname }): [string, object] => [
    name,
    {
      labels,
      ...(needsHostname === true && { hostname: hostnameOf(project, settings, name) }),
      restart: 'no',
      deploy: { restart_policy: { condition: 'none', max_attempts: 0 } },
      volumes: relocated
        .filter(({ kind }) => kind !== 'named')
        .flatMap((storage) =>
          storage.uses
            .filter(({ service }) => service === name)
            .map((use) => mountOf(storage, use)),
        )
        .concat(emptyFiles(project, name)),
    },
  ]);
  const volumes = relocated
    .filter(({ kind }) => kind !== 'bind')
    .map(({ kind, key, volume, directory }): [string, object] => [
      kind === 'named' ? key : volume,
      {
        name: volume,
        labels,
        driver: 'local',
        driver_opts: { type: 'none', o: 'bind', device: directory },
      },
    ]);
  const override = { services: Object.fromEntries(services), volumes: Object.fromEntries(volumes) };
  return JSON.stringify(override, undefined, 2).replaceAll('$', () => '$$');
}

/** The default has the form of a container ID, so it is valid whatever the service is called. */
function hostnameOf(
  { name }: ComposeProject,
  { hostnames = [] }: ComposeSettings,
  service: string,
): string {
  const kept = hostnames.find((each) => each.startsWith(`${service}=`));
  return kept?.slice(service.length + 1) ?? sha256(`${name}/${service}`).slice(0, 12);
}

/** The engine would create a directory on the host, and could not mount it over the image's file. */
function emptyFiles({ storage }: ComposeProject, name: string): readonly object[] {
  return storage
    .flatMap(({ isAbsent, uses }) => (isAbsent === true ? uses : []))
    .filter(({ service }) => service === name)
    .map(({ target }) => ({ type: 'bind', source: '/dev/null', target, read_only: true }));
}

function mountOf(
  { kind, directory, volume }: RelocatedStorage,
  { target, isReadOnly, subpath = '', options }: StorageUse,
): object {
  const [type, source] =
    kind === 'bind' ? (['bind', directory + subpath] as const) : (['volume', volume] as const);
  return { type, source, target, read_only: isReadOnly, [type]: options };
}
