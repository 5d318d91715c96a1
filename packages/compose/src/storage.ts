/**
 * Determines where each volume and bind mount is stored.
 *
 * Every node must reach the same result before and after the setup, which renames the relocated directories. A missing
 * source therefore counts as a directory, as it does for Compose.
 */
import { isBelow, ownValue, shellLine } from '@holdfast/base';
import type { Configuration, ObjectDefinition } from './configuration.ts';
import { declaredTargets, type Mounted } from './mounts.ts';
import { absolutePath, type LookUpPath } from './paths.ts';
import type { ComposeProblem, ComposeStorage } from './project.ts';
import { replicasOf } from './services.ts';
import { type ComposeSettings, projectDirectory } from './settings.ts';

export type StorageFacts = {
  readonly settings: ComposeSettings;
  readonly configuration: Configuration;
  /** The files that Compose itself reads. They must stay where they are. */
  readonly inputs: readonly string[];
  readonly lookUp: LookUpPath;
};

type Placement = Pick<ComposeStorage, 'placement' | 'to' | 'isLocalFile'>;

const VOLATILE_DIRECTORIES = ['/dev', '/proc', '/run', '/sys'];
const TIME_ZONE_FILES = ['/etc/timezone', '/etc/localtime'];
const NOUNS = { named: 'volume', anonymous: 'anonymous volume', bind: 'bind mount' };

export function classifyStorage(
  facts: StorageFacts,
  mounts: readonly Mounted[],
): readonly ComposeStorage[] {
  const volumes = mounts
    .filter(({ kind }) => kind !== 'bind')
    .map((each) => classifyVolume(facts, each));
  const binds = mounts
    .filter(({ kind }) => kind === 'bind')
    .map((each) => classifyBind(facts, each));
  const storage = [...volumes, ...mergeNestedBinds(binds)];
  return storage.map((each) => withParentUses(facts, storage, each));
}

export function storageProblems(
  facts: StorageFacts,
  storage: readonly ComposeStorage[],
): readonly ComposeProblem[] {
  const own = storage.flatMap((each) => {
    const { kind, key, uses, placement } = each;
    const subject = `${NOUNS[kind]} ${key} of ${[...new Set(uses.map(({ service }) => service))].join(', ')}`;
    if (placement === 'unreplicated')
      return unreplicated(subject, replicationAdvice(facts, each), key);
    if (kind !== 'bind' || placement !== 'read-only' || facts.lookUp(key).kind !== 'missing')
      return [];
    return { code: 'file-missing', message: `read-only ${subject} does not exist; create it` };
  });
  const borrowed = Object.values(facts.configuration.services)
    .flatMap((service) => service.volumes_from ?? [])
    .filter((entry) => entry.startsWith('container:') && !entry.endsWith(':ro'))
    .map((entry) => entry.replace(/:rw$/, ''))
    .filter((key) => !facts.settings.local.includes(key))
    .map((key) => unreplicated(`volumes_from ${key}`, 'use a named volume', key));
  return [...own, ...borrowed];
}

export function isOnVolume({ settings, lookUp }: StorageFacts, path: string): boolean {
  const { volumeDirectory } = settings;
  return volumeDirectory !== undefined && isBelow(lookUp(volumeDirectory).real, lookUp(path).real);
}

function classifyVolume(facts: StorageFacts, mounted: Mounted): ComposeStorage {
  const { name, volumes = {} } = facts.configuration;
  const definition = ownValue(volumes, mounted.key) ?? {};
  const source =
    mounted.kind === 'named' ? (definition.name ?? `${name}_${mounted.key}`) : undefined;
  if (facts.settings.local.includes(mounted.key) || definition.driver_opts?.['type'] === 'tmpfs')
    return { ...mounted, source, placement: 'local' };
  const to = isPlainVolume(definition) ? volumePlace(facts, mounted) : undefined;
  return { ...mounted, source, ...relocate(facts, mounted, to) };
}

function isPlainVolume({
  external,
  driver = 'local',
  driver_opts = {},
}: ObjectDefinition): boolean {
  return external !== true && driver === 'local' && Object.keys(driver_opts).length === 0;
}

function volumePlace({ configuration }: StorageFacts, { kind, key }: Mounted): string | undefined {
  if (kind === 'named') return `volumes/${encodeName(key)}`;
  const [service = ''] = key.split(':');
  if (replicasOf(configuration.services[service]) > 1) return undefined;
  return `anonymous/${encodeName(service)}/${encodeName(key.slice(service.length + 2))}`;
}

function encodeName(name: string): string {
  return encodeURIComponent(name).replace(/^\./, '%2E');
}

/** The link that replaces a relocated directory must not change how that directory is classified. */
function classifyBind(
  facts: StorageFacts,
  mounted: Mounted,
): ComposeStorage & { readonly source: string } {
  const { settings, lookUp } = facts;
  const { real, kind } = lookUp(mounted.key);
  if (TIME_ZONE_FILES.includes(mounted.key) && !isDeclaredLocal(facts, mounted.key))
    return { ...mounted, source: real, placement: 'local', isAbsent: kind !== 'file' };
  const directory = projectDirectory(settings);
  const home = lookUp(directory).real;
  const binds = `${lookUp(settings.volumeDirectory ?? '/').real}/binds`;
  const rest = real.slice(binds.length);
  const isLinked =
    real.startsWith(`${binds}/`) && [directory + rest, home + rest].includes(mounted.key);
  if (!isLinked) return { ...mounted, source: real, ...placeBind(facts, mounted) };
  return kind !== 'file' && isWritable(mounted)
    ? { ...mounted, source: home + rest, placement: 'relocated', to: `binds${rest}` }
    : { ...mounted, source: home + rest, placement: 'on-volume' };
}

function placeBind(facts: StorageFacts, mounted: Mounted): Placement {
  const { settings, lookUp, inputs } = facts;
  const { real, kind } = lookUp(mounted.key);
  const replicated = [settings.volumeDirectory, settings.sharedDirectory];
  if (replicated.some((each) => each !== undefined && isBelow(lookUp(each).real, real)))
    return { placement: 'on-volume' };
  if (kind === 'special' || VOLATILE_DIRECTORIES.some((each) => isBelow(each, real)))
    return { placement: 'local' };
  if (isDeclaredLocal(facts, mounted.key))
    return { placement: 'local', isLocalFile: kind === 'file' };
  const directory = projectDirectory(settings);
  const home = lookUp(directory).real;
  const fixed = [directory, settings.volumeDirectory ?? directory, ...inputs];
  const isMovable =
    kind !== 'file' &&
    isWritable(mounted) &&
    real.startsWith(`${home}/`) &&
    !fixed.some((path) => isBelow(real, lookUp(path).real));
  return relocate(facts, mounted, isMovable ? `binds${real.slice(home.length)}` : undefined);
}

function isDeclaredLocal({ settings, lookUp }: StorageFacts, path: string): boolean {
  return settings.local
    .filter((each) => /^[./]/.test(each))
    .map((each) => absolutePath(each, projectDirectory(settings)))
    .some((each) => each === path || each === lookUp(path).real);
}

function relocate({ settings }: StorageFacts, mounted: Mounted, to: string | undefined): Placement {
  if (to !== undefined && settings.volumeDirectory !== undefined)
    return { placement: 'relocated', to };
  return { placement: isWritable(mounted) ? 'unreplicated' : 'read-only' };
}

function isWritable({ uses }: Mounted): boolean {
  return uses.some(({ isReadOnly }) => !isReadOnly);
}

/** A mount of any part of a relocated directory moves with it, so that the services still share their files. */
function mergeNestedBinds(
  binds: readonly (ComposeStorage & { readonly source: string })[],
): readonly ComposeStorage[] {
  const relocated = binds
    .filter(({ placement }) => placement === 'relocated')
    .sort((a, b) => a.source.length - b.source.length);
  const outermost = (bind: (typeof binds)[number]): ComposeStorage =>
    relocated.find(({ source }) => isBelow(source, bind.source)) ?? bind;
  return binds
    .filter((bind) => outermost(bind) === bind)
    .map((outer) => ({
      ...outer,
      uses: binds
        .filter((bind) => outermost(bind) === outer)
        .flatMap(({ uses, source }) =>
          uses.map((use) => ({ ...use, subpath: source.slice(outer.source.length) })),
        ),
    }));
}

/** A service that mounts a parent of a relocated directory also mounts that directory, unless another mount hides it. */
function withParentUses(
  { configuration }: StorageFacts,
  storage: readonly ComposeStorage[],
  inner: ComposeStorage,
): ComposeStorage {
  const { source: path = '' } = inner;
  if (inner.kind !== 'bind' || inner.placement !== 'relocated') return inner;
  const parents = storage.filter(
    (each) => each !== inner && each.kind === 'bind' && isBelow(each.source ?? each.key, path),
  );
  const targetsOf = (service: string): readonly string[] =>
    [
      ...declaredTargets(configuration, service),
      ...storage
        .flatMap(({ uses }) => uses)
        .flatMap((use) => (use.service === service ? use.target : [])),
    ].map((each) => absolutePath(each));
  const added = parents.flatMap(({ source = '', uses }) =>
    uses.flatMap((use) => {
      const outer = absolutePath(use.target);
      const target = absolutePath(`${outer}/${path.slice(source.length)}`);
      const isHidden = targetsOf(use.service).some(
        (each) => each.length > outer.length && isBelow(each, target),
      );
      return isHidden ? [] : { ...use, target };
    }),
  );
  return { ...inner, uses: [...inner.uses, ...added], isNested: parents.length > 0 };
}

function replicationAdvice(
  { settings, lookUp }: StorageFacts,
  { kind, key }: ComposeStorage,
): string {
  if (kind === 'bind' && lookUp(key).kind === 'file')
    return 'mount it with :ro if the container only reads this file; otherwise move it into a replicated directory';
  if (settings.volumeDirectory === undefined)
    return 'mount it with :ro, add replicated storage with --disk (parameter volume_directory)';
  switch (kind) {
    case 'bind':
      return `mount it with :ro, move it below ${settings.volumeDirectory}`;
    case 'named':
      return 'remove its external, driver and driver_opts settings';
    case 'anonymous':
      return 'run one replica, use a named volume';
  }
}

function unreplicated(subject: string, advice: string, key: string): ComposeProblem {
  return {
    code: 'storage-unreplicated',
    message: `${subject} is writable but not replicated; ${advice}, or declare it with ${shellLine('--local', key)} (parameter local)`,
  };
}
