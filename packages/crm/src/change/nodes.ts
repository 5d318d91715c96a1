/** Gives a recipe access to the two nodes, and runs its shell scripts on them. */
import {
  type DistributionFamily,
  distributionFamily,
  fail,
  maskSecretsInMessage,
  ok,
  OS_RELEASE,
  type Result,
} from '@holdfast/base';
import { hideDrbdSecrets } from '@holdfast/drbd';
import {
  type CrmShell,
  reportShellDaemonFault,
  reportShellError,
  SHELL_EXIT_USAGE,
  type ShellExitCode,
} from '../core/shell.ts';
import {
  type ClusterHost,
  type ClusterHostAccess,
  findClusterHosts,
  onClusterHosts,
} from '../host/cluster-hosts.ts';
import { fetchCib } from '../core/cib/change.ts';

export type RecipeNode = ClusterHost & { readonly access: ClusterHostAccess };

export type NodePair = readonly [RecipeNode, RecipeNode];

/** The `key=value` lines that a probe script has printed. A key may occur several times. */
export type ProbeOutput = {
  /** Returns the first value of the key, or an empty string if there is none. */
  readonly first: (key: string) => string;
  /** Returns the values of the key that are not empty. */
  readonly all: (key: string) => readonly string[];
};

type ScriptOptions = {
  readonly args?: readonly string[];
  /** Standard input, which is the only way in which a script may receive a secret. */
  readonly input?: string | Uint8Array;
  readonly timeoutMs?: number;
};

/**
 * sudo and ssh omit /usr/sbin from PATH. The user postgres may be unable to enter the current directory. A change
 * continues if it loses its terminal.
 */
const PRELUDE = 'export PATH="$PATH:/usr/sbin:/sbin" LC_ALL=C; cd /; umask 022; trap "" HUP';
/**
 * `emit KEY` prints each line of its input as a value of KEY. `can USER -r PATH` uses the shell's test, because that of
 * uutils only looks at the mode, and ignores ACLs and supplementary groups.
 */
const PROBE_PRELUDE = `emit() { sed "s/^/$1=/"; }
has() { command -v -- "$1" >/dev/null 2>&1; }
can() { runuser -u "$1" -- sh -c 'test "$@"' sh "$2" "$3"; }
require() { for program; do has "$program" || echo "missing=$program"; done; }`;
export const LIST_ADDRESSES = String.raw`ip -o address | sed -n 's/.* inet6\{0,1\} \([^ /]*\).*/address=\1/p'`;
export const LIST_DISTRIBUTION = `cat ${OS_RELEASE} 2>/dev/null | grep ID | emit os`;
const SCRIPT_TIMEOUT_MS = 5 * 60_000;
const ERROR_LINES_MAX = 10;

/** Runs `act` with one connection to each node, so that the user has to log in only once. */
export async function withNodePair<Value>(
  shell: CrmShell,
  act: (nodes: NodePair) => Promise<Value>,
): Promise<Result<Value, string>> {
  const hosts = await findClusterHosts(shell);
  if (!hosts.ok) return hosts;
  const [first, second, third] = hosts.value;
  if (first === undefined || second === undefined)
    return fail('the cluster has only one node; add the second one with crm cluster join');
  if (third !== undefined)
    return fail(
      `the recipes support two nodes, but the cluster has ${hosts.value.length}; configure the resources as described in docs/operate/recipes.md`,
    );
  if (hosts.value.some(({ isLocal }) => isLocal) && process.geteuid?.() !== 0)
    return fail('this command requires root; run it with sudo');
  return withNode(shell, first, (one) =>
    withNode(shell, second, async (other) => ok(await act([one, other]))),
  );
}

async function withNode<Value>(
  shell: CrmShell,
  host: ClusterHost,
  act: (node: RecipeNode) => Promise<Result<Value, string>>,
): Promise<Result<Value, string>> {
  const [result] = await onClusterHosts(shell, [host], async (access) =>
    ok(await act({ ...host, access })),
  );
  const answer = result?.answer ?? fail('the node is unreachable');
  return answer.ok ? answer.value : fail(`${host.name}: ${answer.fault}`);
}

/** Returns the pair with the named node first. */
export function startingWith([one, other]: NodePair, name: string): NodePair {
  return other.name === name ? [other, one] : [one, other];
}

export function withLocalFirst(nodes: NodePair): NodePair {
  return startingWith(nodes, nodes.find(({ isLocal }) => isLocal)?.name ?? '');
}

/** Runs `act` on both nodes in parallel. Returns the first error, if there is one. */
export async function onBothNodes<Value>(
  [one, other]: NodePair,
  act: (node: RecipeNode) => Promise<Result<Value, string>>,
): Promise<Result<readonly [Value, Value], string>> {
  const [first, second] = await Promise.all([act(one), act(other)]);
  if (!first.ok) return first;
  return second.ok ? ok([first.value, second.value]) : second;
}

/** Runs a shell script as root and returns its output. An exit code other than 0 is an error. */
export async function runScript(
  { name, access }: RecipeNode,
  script: string,
  { args = [], input = '', timeoutMs = SCRIPT_TIMEOUT_MS }: ScriptOptions = {},
): Promise<Result<string, string>> {
  const command = ['sh', '-c', `${PRELUDE}\n${script}`, 'sh', ...args];
  const result = await access.run(command, { input, timeoutMs });
  if (!result.ok) return fail(`${name}: ${result.fault}`);
  const { code, stdout, stderr } = result.value;
  if (code === 0) return ok(stdout.toString('utf8'));
  // If a local command fails without a message, `stderr` contains the text of the whole script instead.
  const output = stderr.includes(PRELUDE) ? stdout.toString('utf8') : stderr;
  const message = maskSecretsInMessage(hideDrbdSecrets(output))
    .trim()
    .split('\n')
    .slice(-ERROR_LINES_MAX)
    .join('\n  ');
  return fail(`${name}: ${message === '' ? `exit code ${code}` : message}`);
}

/** Runs a script that changes nothing and prints `key=value` lines. */
export async function probeNode(
  node: RecipeNode,
  script: string,
  args: readonly string[] = [],
): Promise<Result<ProbeOutput, string>> {
  const output = await runScript(node, `${PROBE_PRELUDE}\n${script}\nexit 0`, { args });
  if (!output.ok) return output;
  const parsed = parseProbeOutput(output.value);
  const missing = parsed.all('missing');
  return missing.length === 0
    ? ok(parsed)
    : fail(`${node.name}: the setup needs programs that are not installed: ${missing.join(', ')}`);
}

/** Returns the distribution of a node whose probe has run `LIST_DISTRIBUTION`. */
export function probedFamily({ all }: Pick<ProbeOutput, 'all'>): DistributionFamily {
  return distributionFamily(all('os').join('\n'));
}

export function parseProbeOutput(text: string): ProbeOutput {
  const lines = text.split('\n');
  const all = (key: string): readonly string[] =>
    lines
      .filter((line) => line.startsWith(`${key}=`))
      .map((line) => line.slice(key.length + 1).trim())
      .filter((value) => value !== '');
  return { all, first: (key) => all(key)[0] ?? '' };
}

/** Connects to both nodes, and requires that the local daemon responds. */
export async function withRecipeNodes(
  shell: CrmShell,
  act: (nodes: NodePair) => Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  const reachable = findHostObstacle(shell) === undefined ? await fetchCib(shell) : undefined;
  return reachable?.ok === false
    ? reportShellDaemonFault(shell, reachable.fault)
    : withPairOfHosts(shell, act);
}

/** Connects to both nodes, whether or not their daemons run. */
export async function withPairOfHosts(
  shell: CrmShell,
  act: (nodes: NodePair) => Promise<ShellExitCode>,
): Promise<ShellExitCode> {
  const obstacle = findHostObstacle(shell);
  if (obstacle !== undefined) return reportShellError(shell, obstacle, SHELL_EXIT_USAGE);
  const result = await withNodePair(shell, act);
  return result.ok ? result.value : reportShellError(shell, result.fault);
}

/** Returns the reason why this shell cannot change the hosts, if there is one. */
export function findHostObstacle({ cibFile, options }: CrmShell): string | undefined {
  return cibFile !== undefined || options.root !== '/'
    ? 'this command acts on the hosts themselves, so it cannot be used with --root or with a copy of the configuration'
    : undefined;
}
