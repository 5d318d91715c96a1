/** Asks the package managers what a patch would change, and warns of changes to PostgreSQL and DRBD. */
import { fail, listOf, ok, type Result } from '@holdfast/base';
import { probeNode, type ProbeOutput, type RecipeNode } from '../../../change/nodes.ts';

export type PackageForecast = {
  readonly node: string;
  /** Absent if the package manager was not asked. */
  readonly summary?: string;
  readonly warnings: readonly string[];
};

type PackageChange = { readonly name: string; readonly from: string; readonly to: string };

const NONE = '-';
const NAMES_MAX = 6;
const KERNEL = /^(?:linux-image-(?:unsigned-)?(\d.*?)(?:-unsigned)?|kernel(?:-core|-default)?)$/;
const DRBD_MODULE = /^(drbd\d*-dkms|kmod-drbd.*|drbd-kmp.*|drbd-module.*)$/;

/**
 * Prints `change=NAME OLD NEW` for each package. Each argument holds the words of one call of apt. The package lists
 * are updated in a copy, so that a dry run changes nothing and needs no lock.
 */
const PROBE = String.raw`if [ -e /etc/debian_version ]; then
  copy=$(mktemp -d) && trap 'rm -rf "$copy"' EXIT && chmod 755 "$copy" || exit
  cp -a /var/lib/apt/lists "$copy/"
  apt() { apt-get -o "Dir::State::Lists=$copy/lists" -o "Dir::Cache=$copy" "$@" >"$copy/out" 2>&1 ||
    { grep '^E:' "$copy/out" || tail -n 1 "$copy/out"; } | emit error; }
  apt update --error-on=any
  set -f
  for words; do
    apt $words --simulate
    sed -n -e 's/^Inst \([^ :]*\)[^ ]* \[\([^]]*\)\] (\([^ ]*\) .*/change=\1 \2 \3/p' \
      -e 's/^Inst \([^ :]*\)[^ ]* (\([^ ]*\) .*/change=\1 - \2/p' \
      -e 's/^\(Remv\|Purg\) \([^ :]*\)[^ ]* \[\([^]]*\)\].*/change=\2 \3 -/p' "$copy/out"
  done
  set +f
  ls /usr/lib/postgresql/*/bin/postgres 2>/dev/null | cut -d / -f 5 | emit postgres
  echo asked=yes
elif has dnf && list=$(dnf --quiet --refresh repoquery --upgrades --latest-limit 1 --queryformat '%{name} %{version}\n'); then
  echo "$list" | while read -r name version; do
    [ -z "$name" ] || echo "change=$name $(rpm -q --queryformat '%{version}\n' "$name" | tail -n 1) $version"
  done
  echo asked=yes
fi
if [ -e /proc/drbd ] && modinfo -n drbd 2>/dev/null | grep -qv /kernel/drivers/; then echo drbd=separate; fi`;

/** Fails if the upgrade of all packages would fail, unless the patch is resumed, which may repair the cause. */
export async function forecastPackages(
  nodes: readonly RecipeNode[],
  line: string | null,
  isResumed: boolean,
): Promise<Result<readonly PackageForecast[], string>> {
  const calls = aptCalls(line);
  if (calls.length === 0) return ok(nodes.map(({ name: node }) => ({ node, warnings: [] })));
  const probes = await Promise.all(
    nodes.map(async (node) => ({ node: node.name, found: await probeNode(node, PROBE, calls) })),
  );
  const forecasts: PackageForecast[] = [];
  for (const { node, found } of probes) {
    if (!found.ok) return found;
    const error = found.value.first('error');
    if (error === '') forecasts.push({ node, ...readForecast(found.value) });
    else if (line === null && !isResumed) return fail(`${node}: apt has failed: ${error}`);
    else forecasts.push({ node, warnings: [`cannot predict the changes: ${error}`] });
  }
  return ok(forecasts);
}

/** Returns the arguments of each plain call of apt that changes packages. Other commands cannot be simulated. */
export function aptCalls(line: string | null): readonly string[] {
  return (line ?? 'apt upgrade').split(/&&|[;\n]/).flatMap((part) => {
    const [, program, words = ''] =
      /^(?:\w+=\S* +)*(apt|apt-get) ([\w .+:=/~-]+)$/.exec(part.trim()) ?? [];
    if (!/(^| )(install|(full-|dist-)?upgrade|(auto)?remove|purge)( |$)/.test(words)) return [];
    return program === 'apt' && /(^| )upgrade( |$)/.test(words)
      ? `${words} --with-new-pkgs`
      : words;
  });
}

export function readForecast({ all, first }: ProbeOutput): Omit<PackageForecast, 'node'> {
  if (first('asked') === '') return { warnings: [] };
  const changes = all('change').map((line) => {
    const [name = '', from = NONE, to = NONE] = line.split(' ');
    return { name, from, to };
  });
  const names = [...new Set(changes.map(({ name }) => name))];
  const more = names.length > NAMES_MAX ? [`${names.length - NAMES_MAX} more`] : [];
  return {
    summary:
      names.length === 0
        ? 'no new versions'
        : `changes ${listOf([...names.slice(0, NAMES_MAX), ...more])}`,
    warnings: [
      ...changes.flatMap((each) => postgresWarning(each, all('postgres')) ?? []),
      ...changes.flatMap((each) => drbdWarning(each) ?? []),
      ...(first('drbd') === '' ? [] : kernelWarnings(changes)),
    ],
  };
}

function majorOf(version: string): string {
  return /^(?:\d+:)?(\d+)/.exec(version)?.[1] ?? NONE;
}

function postgresWarning(
  { name, from, to }: PackageChange,
  installed: readonly string[],
): string | undefined {
  if (!/^postgresql(-\d+|\d*-server)$/.test(name) || majorOf(from) === majorOf(to))
    return undefined;
  if (to === NONE)
    return `PostgreSQL ${majorOf(from)} would be removed, and its databases could not start`;
  if (from !== NONE)
    return `PostgreSQL ${majorOf(from)} would be replaced by ${majorOf(to)}, which cannot start its databases`;
  return installed.length === 0
    ? undefined
    : `PostgreSQL ${majorOf(to)} would be installed beside ${listOf(installed)}; a database keeps its version until you run crm postgres upgrade`;
}

function drbdWarning({ name, from, to }: PackageChange): string | undefined {
  if (!DRBD_MODULE.test(name) || majorOf(from) === majorOf(to)) return undefined;
  return to === NONE
    ? `${name}, which provides the DRBD module, would be removed`
    : `${name} would change the DRBD module to version ${to}`;
}

/** DKMS builds a module only for a kernel whose headers are installed. */
function kernelWarnings(changes: readonly PackageChange[]): readonly string[] {
  const added = changes.filter(({ to }) => to !== NONE).map(({ name }) => name);
  return added.flatMap((name) => {
    const [kernel, release] = KERNEL.exec(name) ?? [];
    const isProvided = added.some((each) =>
      release === undefined
        ? DRBD_MODULE.test(each)
        : each.endsWith(`headers-${release}`) || each === `drbd-module-${release}`,
    );
    return kernel === undefined || isProvided
      ? []
      : `the DRBD module in use is not part of the kernel, and may be missing for ${name}; the patch then stops before the reboot`;
  });
}
