/** Finds the data that a unit or a command keeps outside the replicated directory, and that a move would leave behind. */
import { isBelow, knownDatabases, listOf, shellLine } from '@holdfast/base';
import { isDataFile } from '@holdfast/compose';
import { probeNode, type RecipeNode } from '../../change/nodes.ts';
import type { ApplicationContext } from '../common/application.ts';
import type { LaunchFacts } from './launch.ts';
import { programName, type ServiceProgram } from './program.ts';
import { isNone } from '../common/answers.ts';

type Launched = {
  readonly program: ServiceProgram;
  readonly launch: readonly [LaunchFacts, LaunchFacts];
};

/** `isDefault` means that the program may have been configured to use another place. */
type DataPlace = { readonly path: string; readonly isDefault: boolean };

const NOT_DATA = /^\/(dev|etc|proc|sys|usr\/(share|lib)|(var\/)?(run|tmp)|var\/(log|cache))(\/|$)/;

/** Prints the real path of each place, and whether the program's settings name the directory. */
const INSPECT = String.raw`directory=$1 unit=$2 names=$3; shift 3
for path; do printf 'real=%s\n' "$(realpath -m -- "$path")"; done
[ -n "$directory" ] || exit 0
printf 'directory=%s\n' "$(realpath -m -- "$directory")"
set --
for name in $names; do set -- "$@" /etc/"$name"* /etc/default/"$name"* /etc/sysconfig/"$name"*; done
if [ -n "$unit" ]; then
  set -- "$@" $(systemctl show --value --property=FragmentPath,DropInPaths,EnvironmentFiles,ExecStart -- "$unit" | grep -oE '/(etc|opt|srv|usr/local|(usr/)?lib/systemd/system)/[^ ;]+')
fi
[ $# = 0 ] || ! grep -RqsIF -D skip -e "$directory" -- "$@" || echo named=yes`;

function dataPlaces(facts: LaunchFacts): readonly DataPlace[] {
  const { stateDirectories, commands, openFiles } = facts;
  const files = [...(commands.match(/(?<![\w/.:-])\/[^\s'";:,]+/g) ?? []), ...openFiles].filter(
    (path) => isDataFile(path) && !NOT_DATA.test(path),
  );
  const databases = knownDatabases(facts.id, facts.commands).map((name) => `/var/lib/${name}`);
  return [
    ...[...stateDirectories, ...databases].map((path) => ({ path, isDefault: true })),
    ...[...files, ...containerVolumes(commands)].map((path) => ({ path, isDefault: false })),
  ];
}

/** Returns the sources of the writable volumes of `docker run` or `podman run`, which Quadlet also uses. */
function containerVolumes(commands: string): readonly string[] {
  return (commands.match(/\b(?:docker|podman) (?:container )?run .*/g) ?? [])
    .flatMap((line) => [...line.matchAll(/ (?:-v|--volume)[ =]([^\s:]+):[^\s:]+(?::(\S+))?/g)])
    .filter(([, , options = '']) => !options.split(',').includes('ro'))
    .map(([, source = '']) => source)
    .filter((source) => !NOT_DATA.test(source));
}

/** A setup that the user did not request directly has no `given`, and places the data itself. */
export async function findLocalDataErrors(
  { nodes, given, answers, directory }: ApplicationContext,
  programs: readonly Launched[],
): Promise<readonly string[]> {
  if (given === undefined || isNone(given.disk)) return [];
  const accepted = [...(answers.local ?? []), ...(answers.mount ?? []).slice(1)];
  const errors: string[] = [];
  for (const { program, launch } of programs) {
    const found = await Promise.all(
      nodes.map((node, index) => findLocalPlaces(node, launch[index === 0 ? 0 : 1], directory)),
    );
    const local = [...new Set(found.flat())].filter(
      (path) => !accepted.some((each) => isBelow(each, path)),
    );
    const places = local.filter(
      (path) => !local.some((each) => each !== path && isBelow(each, path)),
    );
    const describe = answers.hotStandby === 'yes' ? divergingDataError : localDataError;
    if (places.length > 0) errors.push(describe(programName(program), places, directory));
  }
  return errors;
}

async function findLocalPlaces(
  node: RecipeNode,
  facts: LaunchFacts,
  directory: string | undefined,
): Promise<readonly string[]> {
  const places = dataPlaces(facts);
  if (directory === undefined || places.length === 0) return places.map(({ path }) => path);
  const stem = facts.id.replace(/[.@].*/, '');
  const names = [stem, ...knownDatabases(facts.id, facts.commands)]
    .filter((name) => /^\w[\w-]*$/.test(name))
    .join(' ');
  const output = await probeNode(node, INSPECT, [
    directory,
    facts.id,
    names,
    ...places.map(({ path }) => path),
  ]);
  const { first, all } = output.ok ? output.value : { first: () => '', all: () => [] };
  const isNamed = first('named') !== '' || facts.commands.includes(directory);
  const tops = [directory, first('directory') || directory];
  return places
    .filter(({ path, isDefault }, index) => {
      const paths = [path, ...(path.startsWith('/') ? all('real').slice(index, index + 1) : [])];
      const isReplicated = paths.some((each) =>
        tops.some((top) => isBelow(top, each) || (isDefault && isBelow(each, top))),
      );
      return !isReplicated && !(isDefault && isNamed);
    })
    .map(({ path }) => path);
}

function divergingDataError(name: string, places: readonly string[]): string {
  const options = shellLine(...places.flatMap((path) => ['--local', path]));
  return `--hot-standby: ${name} keeps data in ${listOf(places)}, which would differ between its two instances; replicate it with --disk and --mount instead, or add ${options} if each node may have its own data`;
}

function localDataError(
  name: string,
  places: readonly string[],
  directory: string | undefined,
): string {
  const problem = `${name} keeps data in ${listOf(places)}, which the other node would lack after a move`;
  return directory === undefined
    ? `${problem}; replicate it with --disk and --mount, or add --disk none if each node may have its own data`
    : `${problem}; configure it to use ${directory}, replicate that too with ${shellLine(...places.flatMap((path) => ['--mount', path]))}, or add ${shellLine(...places.flatMap((path) => ['--local', path]))} if each node may have its own data`;
}
