/** Finds the shared libraries of a program in the order that ld.so(8) describes. */
import { basename, dirname, resolve } from 'node:path';
import { checkAccess } from './accounts.ts';
import { fileReader, readBytes } from './contents.ts';
import { type Elf, readElf } from './elf.ts';
import type { Inspection } from './inspection.ts';
import type { Launch } from './launch.ts';
import type { FoundPath } from './paths.ts';

type Loaded = {
  readonly file: FoundPath;
  readonly elf: Elf;
  readonly inherited: readonly string[];
};

/** The ELF machine numbers that each architecture can run. */
const MACHINES: Readonly<Record<string, readonly number[]>> = { x64: [62, 3], arm64: [183, 40] };
const SYSTEM_DIRECTORIES = ['/lib64', '/usr/lib64', '/lib', '/usr/lib'];
const LIBRARIES_MAX = 500;

const readLinkerCache = fileReader(
  async (source, { stats }) =>
    (await readBytes(source, 0, stats.size))
      .toString('latin1')
      .match(/\/[\w./+@-]+\.so[\w.+-]*(?=\0)/g) ?? [],
);

export async function checkLibraries(
  inspection: Inspection,
  file: FoundPath,
  launch: Launch,
): Promise<void> {
  const elf = await readElf(file);
  if (elf === undefined) return;
  if (elf === 'damaged' || MACHINES[process.arch]?.includes(elf.machine) === false) {
    const defect = elf === 'damaged' ? 'is truncated or damaged' : 'is for another architecture';
    inspection.problem('not-executable', `program ${file.path} ${defect}`);
    return;
  }
  const loader =
    elf.loader === undefined ? undefined : await inspection.find('library', elf.loader);
  if (loader === undefined) return;
  if (loader.path.includes('musl'))
    inspection.cannotTell(`the libraries of ${file.path} are not examined, because it uses musl`);
  else await loadAll(inspection, { file, elf, inherited: [] }, launch, loader);
}

async function loadAll(
  inspection: Inspection,
  program: Loaded,
  launch: Launch,
  loader: FoundPath,
): Promise<void> {
  const loaded = new Map<string, Loaded | undefined>([['', program]]);
  for (const user of loaded.values()) {
    if (loaded.size > LIBRARIES_MAX) {
      inspection.cannotTell(
        `only the first ${LIBRARIES_MAX} libraries of ${program.file.path} are examined`,
      );
      return;
    }
    if (user === undefined) continue;
    for (const name of user.elf.needed.filter((each) => !loaded.has(each))) {
      const paths = await candidates(inspection, { name, user, loader }, launch);
      loaded.set(name, await load(inspection, { name, user }, paths, launch));
    }
    for (const [name, version] of user.elf.neededVersions) {
      const versions = loaded.get(name)?.elf.versions ?? [];
      if (versions.length > 0 && !versions.includes(version))
        inspection.problem(
          'library-missing',
          `library ${name} is too old: ${user.file.path} needs ${version}`,
        );
    }
  }
}

function withOrigin({ file }: Loaded, directories: readonly string[]): readonly string[] {
  return directories.map((each) =>
    each.replace(/\$ORIGIN|\$\{ORIGIN\}/g, () => dirname(file.path)),
  );
}

async function candidates(
  { paths }: Inspection,
  {
    name,
    user,
    loader,
  }: { readonly name: string; readonly user: Loaded; readonly loader: FoundPath },
  { env, directory }: Launch,
): Promise<readonly string[]> {
  const inside = (directories: readonly string[]): readonly string[] =>
    withOrigin(user, directories).map((each) => resolve(directory, each, name));
  if (name.includes('/')) return withOrigin(user, [name]).map((each) => resolve(directory, each));
  const { rpath, runPath } = user.elf;
  const cached = (await readLinkerCache(await paths.look('/etc/ld.so.cache'))) ?? [];
  const suffix = `/${name}`;
  return [
    ...inside(runPath.length > 0 ? [] : [...rpath, ...user.inherited]),
    ...inside([...(env['LD_LIBRARY_PATH']?.split(':') ?? []), ...runPath]),
    ...cached.filter((path) => path.endsWith(suffix)),
    ...inside([dirname(loader.path), ...SYSTEM_DIRECTORIES]),
  ];
}

async function load(
  inspection: Inspection,
  { name, user }: { readonly name: string; readonly user: Loaded },
  paths: readonly string[],
  { account }: Launch,
): Promise<Loaded | undefined> {
  let [isUnknown, defect] = [paths.some((path) => path.includes('$')), 'is not installed'];
  for (const path of paths) {
    const file = await inspection.paths.look(path);
    isUnknown ||= file.kind === 'unknown';
    if (file.kind !== 'found') continue;
    const elf = await readElf(file);
    if (typeof elf !== 'object') defect = 'is damaged';
    else if (elf.machine === user.elf.machine) {
      await checkAccess(inspection, file, account, 'read');
      // The distribution's libraries stay compatible, and an update of one should not end every proof.
      if (!/^(\/usr)?\/lib/.test(file.path)) await inspection.record(path, false, basename(name));
      return { file, elf, inherited: [...withOrigin(user, user.elf.rpath), ...user.inherited] };
    }
  }
  if (isUnknown)
    inspection.unknown.add(`library ${name} may be in a directory that cannot be examined`);
  else
    inspection.problem(
      'library-missing',
      `library ${name}, which ${user.file.path} needs, ${defect}`,
    );
  return undefined;
}
