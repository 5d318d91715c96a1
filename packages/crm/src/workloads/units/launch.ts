/** Finds out what a unit or a command starts, and which files it uses. */
import { ok, quadletAdvice, type Result, runsCompose } from '@holdfast/base';
import { splitCommandLine } from '@holdfast/crm-language';
import { probeNode, type ProbeOutput, type RecipeNode } from '../../change/nodes.ts';
import type { ServiceProgram } from './program.ts';

export type LaunchFacts = {
  readonly node: string;
  /** The unit's own name, which differs from an alias. Empty for a command. */
  readonly id: string;
  readonly runsCompose: boolean;
  /** How to keep the unit from starting at boot, if `systemctl disable` cannot do that. */
  readonly bootAdvice: string | undefined;
  readonly hasDynamicUser: boolean;
  /** The units that systemd starts together with this one. */
  readonly needs: readonly string[];
  readonly stateDirectories: readonly string[];
  /** The command lines, and the shell scripts that they name. */
  readonly commands: string;
  /** The files that the running unit has open for writing. */
  readonly openFiles: readonly string[];
};

/** Prints each shell script among the arguments. */
const READ_SCRIPTS = String.raw`for word; do
  [ -f "$word" ] || word=$(command -v -- "$word") || continue
  [ -f "$word" ] && [ -s "$word" ] || continue
  case $word in *.sh) ;; *) head -c 80 -- "$word" | head -n 1 | grep -qaE '^#!.*sh( |$)' || continue ;; esac
  { head -c 65536 -- "$word"; echo; } | emit text
done`;

const INSPECT_UNIT = String.raw`require systemctl
unit=$1
value() { systemctl show --property="$1" --value -- "$unit"; }
systemctl show --property=Id,SourcePath,DynamicUser,StateDirectory,Requires,Wants,BindsTo,WantedBy,RequiredBy -- "$unit"
case $unit in *.timer) systemctl show --property=DynamicUser,StateDirectory -- "$(value Unit)" 2>/dev/null ;; esac
group=$(value ControlGroup)
[ -z "$group" ] || for pid in $(cat "/sys/fs/cgroup$group/cgroup.procs" "/sys/fs/cgroup/unified$group/cgroup.procs" 2>/dev/null); do
  find "/proc/$pid/fd" -type l -perm -u=w -lname '/*' -printf '%l\n' 2>/dev/null
done | sort -u | head -n 1000 | emit open
set -f
commands=$(value ExecStartPre,ExecStart,ExecStartPost | sed 's/.* argv\[\]=//; s/ ; ignore_errors=.*//')
printf '%s\n' "$commands" | emit text
cd -- "$(value WorkingDirectory | sed 's/^[-!]//')" 2>/dev/null
set -- $commands
${READ_SCRIPTS}`;

const INSPECT_COMMAND = String.raw`printf '%s\n' "$*" | emit text
set -f
set -- "$1" $*
${READ_SCRIPTS}`;

export async function inspectLaunch(
  node: RecipeNode,
  program: ServiceProgram,
): Promise<Result<LaunchFacts, string>> {
  const args = program.kind === 'unit' ? ok([program.unit]) : splitCommandLine(program.command);
  if (!args.ok) return args;
  const output = await probeNode(
    node,
    program.kind === 'unit' ? INSPECT_UNIT : INSPECT_COMMAND,
    args.value,
  );
  return output.ok ? ok(readLaunchFacts(node.name, output.value)) : output;
}

export function readLaunchFacts(node: string, { first, all }: ProbeOutput): LaunchFacts {
  const words = (...keys: readonly string[]): readonly string[] =>
    keys.flatMap(all).flatMap((line) => line.split(' '));
  const startsAtBoot = words('WantedBy', 'RequiredBy').some((unit) => unit.endsWith('.target'));
  return {
    node,
    id: first('Id'),
    runsCompose: runsCompose(all('text').join('\n')),
    bootAdvice: startsAtBoot ? quadletAdvice(first('SourcePath')) : undefined,
    hasDynamicUser: first('DynamicUser') === 'yes',
    needs: words('Requires', 'Wants', 'BindsTo'),
    stateDirectories: words('StateDirectory')
      .filter((each) => each !== '')
      .map((each) => `/var/lib/${each}`),
    commands: all('text')
      .filter((line) => !/^\s*#/.test(line))
      .join('\n'),
    openFiles: all('open'),
  };
}

/** `later` describes the programs that the cluster starts after this one. */
export function findLaunchErrors(
  name: string,
  facts: LaunchFacts,
  later: readonly LaunchFacts[],
): readonly string[] {
  const { node, id, bootAdvice, needs } = facts;
  if (facts.runsCompose)
    return [
      `${name} starts a Compose project, whose containers the cluster could neither monitor nor keep off the other node; use --compose FILE instead of --service`,
    ];
  return [
    ...(bootAdvice === undefined
      ? []
      : [`${node}: Quadlet starts ${name} at every boot; ${bootAdvice}`]),
    ...later
      .filter((other) => id !== '' && other.id === id)
      .map(() => `${name} is listed twice; remove one --service`),
    ...later
      .filter((other) => needs.includes(other.id) && !other.needs.includes(id))
      .map((other) => `${name} depends on ${other.id}; put --service ${other.id} before it`),
  ];
}
