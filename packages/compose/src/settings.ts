/** The settings of a managed project, and the commands that act on it. */
import { parentDirectory } from './paths.ts';

export type ComposeEngine = 'docker' | 'podman';

export type ComposeSettings = {
  readonly engine: ComposeEngine;
  /** Absolute paths. The directory of the first file is the project directory. */
  readonly files: readonly string[];
  /** If empty, Compose chooses the name. */
  readonly project: string;
  readonly volumeDirectory: string | undefined;
  /** The replicated directory that contains `volumeDirectory`, if the project shares a volume. */
  readonly sharedDirectory?: string | undefined;
  /** The keys of the storage that is deliberately not replicated. */
  readonly local: readonly string[];
  /** The host names that the containers had before the setup, as `SERVICE=NAME`. */
  readonly hostnames?: readonly string[];
};

/** Marks the containers and volumes that the agent creates. Its value is the project name. */
export const MANAGED_PROJECT_LABEL = 'holdfast.project';

const ENGINE_VARIABLES: Readonly<Record<ComposeEngine, string>> = {
  docker: 'DOCKER_HOST=unix:///var/run/docker.sock',
  podman: 'PODMAN_COMPOSE_WARNING_LOGS=false',
};

/** The daemon finds the processes of an interrupted operation by HOLDFAST_OP. */
const FIXED_ENVIRONMENT =
  'exec env -i HOLDFAST_OP="$HOLDFAST_OP" HOME=/root PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$@"';

export function composeParameters(settings: ComposeSettings): Record<string, string> {
  const {
    engine,
    files,
    project,
    volumeDirectory,
    sharedDirectory,
    local,
    hostnames = [],
  } = settings;
  return {
    file: files.join(','),
    project,
    ...(engine !== 'docker' && { engine }),
    ...(volumeDirectory !== undefined && { volume_directory: volumeDirectory }),
    ...(sharedDirectory !== undefined && { shared_directory: sharedDirectory }),
    ...(local.length > 0 && { local: local.join(',') }),
    ...(hostnames.length > 0 && { hostnames: hostnames.join(',') }),
  };
}

export function readComposeSettings(
  parameters: Readonly<Record<string, string | undefined>>,
): ComposeSettings {
  const { engine, file, project = '', volume_directory: directory, local } = parameters;
  const { shared_directory: sharedDirectory = '', hostnames = '' } = parameters;
  return {
    engine: engine === 'podman' ? 'podman' : 'docker',
    files: splitList(file),
    project,
    volumeDirectory: directory === '' ? undefined : directory,
    ...(sharedDirectory !== '' && { sharedDirectory }),
    local: splitList(local),
    ...(hostnames !== '' && { hostnames: splitList(hostnames) }),
  };
}

/** Returns a command for the local engine. Its environment is the same for every caller on every node. */
export function engineCommand(engine: ComposeEngine, ...words: readonly string[]): string[] {
  return [...fixedEnvironment(engine), engine, ...words];
}

/** Like `engineCommand`, for Compose. `${PWD}` in a Compose file is the project directory. */
export function composeCommand(settings: ComposeSettings, ...words: readonly string[]): string[] {
  const { engine, files, project } = settings;
  return [
    ...fixedEnvironment(engine),
    ...[`PWD=${projectDirectory(settings)}`, engine, 'compose'],
    ...(project === '' ? [] : ['--project-name', project]),
    ...files.flatMap((file) => ['--file', file]),
    ...words,
  ];
}

export function projectDirectory({ files: [first = '/'] }: ComposeSettings): string {
  return parentDirectory(first);
}

function fixedEnvironment(engine: ComposeEngine): readonly string[] {
  return ['sh', '-c', FIXED_ENVIRONMENT, 'sh', ENGINE_VARIABLES[engine]];
}

function splitList(text = ''): readonly string[] {
  return text.split(',').flatMap((each) => each.trim() || []);
}
