/** Builds the model of a project from one host. Nothing on the host is changed. */
import { ok, type Result } from '@holdfast/base';
import { findCaveats } from './caveats.ts';
import { type Configuration, readConfiguration } from './configuration.ts';
import { configurationDigest } from './digest.ts';
import { configsAndSecrets, findInputs, findMountedFiles } from './files.ts';
import { inspectImages } from './images.ts';
import { listMounts, type Mounted } from './mounts.ts';
import { describePaths } from './paths.ts';
import type { ComposeProject, RunEngine } from './project.ts';
import { hostRequirements } from './requirements.ts';
import { describeServices, imageName, publishedPorts } from './services.ts';
import { type ComposeSettings, projectDirectory } from './settings.ts';
import { classifyStorage, isOnVolume, storageProblems } from './storage.ts';

export async function inspectComposeProject(
  run: RunEngine,
  settings: ComposeSettings,
): Promise<Result<ComposeProject, string>> {
  const read = await readConfiguration(run, settings);
  if (!read.ok) return read;
  const configuration = read.value;
  const services = Object.keys(configuration.services);
  const names = [...new Set(services.map((service) => imageName(configuration, service)))];
  const images = await inspectImages(run, settings.engine, names);
  if (!images.ok) return images;
  const stored = await inspectStorage(
    run,
    settings,
    configuration,
    listMounts(configuration, images.value),
  );
  if (!stored.ok) return stored;
  return ok({
    name: configuration.name,
    digest: configurationDigest(configuration),
    services: describeServices(configuration, images.value),
    images: names.map((name) => ({ name, digest: images.value.get(name)?.digest })),
    ports: publishedPorts(configuration),
    external: externalObjects(configuration),
    requirements: hostRequirements(configuration, settings),
    caveats: findCaveats(configuration, stored.value.storage),
    ...stored.value,
  });
}

async function inspectStorage(
  run: RunEngine,
  settings: ComposeSettings,
  configuration: Configuration,
  mounts: readonly Mounted[],
): Promise<Result<Pick<ComposeProject, 'storage' | 'files' | 'problems'>, string>> {
  const found = await findInputs(run, settings);
  if (!found.ok) return found;
  const inputs = [...found.value, ...configsAndSecrets(configuration)];
  const binds = mounts.filter(({ kind }) => kind === 'bind').map(({ key }) => key);
  const directories = [
    projectDirectory(settings),
    settings.volumeDirectory ?? '/',
    settings.sharedDirectory ?? '/',
  ];
  const lookUp = await describePaths(run, [...directories, ...inputs, ...binds]);
  if (!lookUp.ok) return lookUp;
  const facts = { settings, configuration, inputs, lookUp: lookUp.value };
  const storage = classifyStorage(facts, mounts);
  const mounted = await findMountedFiles(run, facts, storage);
  if (!mounted.ok) return mounted;
  const files = new Set([...inputs.filter((path) => !isOnVolume(facts, path)), ...mounted.value]);
  return ok({ storage, files: [...files], problems: storageProblems(facts, storage) });
}

function externalObjects(configuration: Configuration): ComposeProject['external'] {
  return (['network', 'volume'] as const).flatMap((kind) =>
    Object.entries(configuration[`${kind}s`] ?? {})
      .filter(([, { external }]) => external === true)
      .map(([key, { name = key }]) => ({ kind, name })),
  );
}
