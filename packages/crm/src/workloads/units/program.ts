/** Checks that both nodes can run the service, which is either a systemd unit or a command. */
import { ok, parseDurationLeniently, type Result } from '@holdfast/base';
import { splitCommandLine } from '@holdfast/crm-language';
import { probeNode, type ProbeOutput, type RecipeNode } from '../../change/nodes.ts';

export type ServiceProgram =
  | { readonly kind: 'unit'; readonly unit: string }
  | { readonly kind: 'command'; readonly command: string; readonly user: string };

export type ProgramFacts = {
  readonly node: string;
  /** Whether the unit is loadable, or whether the user may execute the program. */
  readonly isPresent: boolean;
  readonly user: string;
  /** The user's numeric IDs as `UID:GID`, or an empty string if there is no such user. */
  readonly owner: string;
  readonly isEnabled: boolean;
  readonly isActive: boolean;
  /** Enabled or active sockets, timers and paths that start the unit. */
  readonly triggers: readonly string[];
  /** Programs in the unit's `ExecStart` that do not exist on the node. */
  readonly absentPrograms: readonly string[];
  /** The unit's own timeouts, or 0 if they are unknown. A start may have Infinity; an unlimited stop counts as unknown. */
  readonly startSeconds: number;
  readonly stopSeconds: number;
  /** Enabled or active units that run a command's program, with their arguments separated by spaces. */
  readonly rivals: readonly { readonly unit: string; readonly args: string }[];
  /** The unit that a timer triggers. The user, the triggers and the programs above are then those of this unit. */
  readonly job?: {
    readonly unit: string;
    readonly isPresent: boolean;
    readonly isEnabled: boolean;
  };
};

const FIND_OWNER = `echo "user=$user"
if uid=$(id -u -- "$user" 2>/dev/null); then echo "owner=$uid:$(id -g -- "$user")"; fi`;

const INSPECT_UNIT = `require systemctl
properties=$(systemctl show --property=LoadState,ActiveState,UnitFileState,User,TimeoutStartUSec,TimeoutStopUSec -- "$1")
echo "$properties"
systemctl is-enabled -- "$1" 2>/dev/null | emit boot
own=$1
case $own in *.timer)
  job=$(systemctl show --property=Unit --value -- "$own")
  if [ -n "$job" ]; then
    set -- "$job"
    properties=$(systemctl show --property=Id,LoadState,UnitFileState,User -- "$job")
    printf '%s\\n' "$properties" | sed 's/^/Job/'
  fi
esac
for trigger in $(systemctl show --property=TriggeredBy --value -- "$1"); do
  [ "$trigger" != "$own" ] || continue
  if systemctl -q is-active -- "$trigger" || [ "$(systemctl is-enabled -- "$trigger" 2>/dev/null)" = enabled ]; then echo "trigger=$trigger"; fi
done
systemctl show --property=ExecStart --value -- "$1" | sed -n 's/^{ path=\\(\\/[^;]*\\) ;.*/\\1/p' |
while IFS= read -r path; do [ -x "$path" ] || printf 'absent=%s\\n' "$path"; done
user=$(echo "$properties" | sed -n 's/^User=//p')
user=\${user:-root}
${FIND_OWNER}`;

const INSPECT_COMMAND = `user=$2
${FIND_OWNER}
path=$(command -v -- "$1") && [ -f "$path" ] && can "$user" -x "$path" && echo LoadState=loaded
{ systemctl show --property=Id,ExecStart,ActiveState,UnitFileState '*.service' 2>/dev/null; echo; } |
while IFS= read -r line; do
  case $line in
    Id=*) unit=\${line#Id=} ;;
    ActiveState=activ* | UnitFileState=enabled) used=yes ;;
    'ExecStart={ path='*)
      program=\${line#*path=}
      if [ "\${program%% ;*}" -ef "$path" ]; then words=\${line#*'argv[]='}; fi ;;
    '')
      if [ -n "\${used-}" ] && [ -n "\${words-}" ]; then printf 'rival=%s %s\\n' "$unit" "\${words% ; ignore_errors=*}"; fi
      used= words= ;;
  esac
done`;

export function parseServiceProgram(service: string, user: string): ServiceProgram {
  return /^\w[\w:.@\\-]*\.(service|timer)$/.test(service)
    ? { kind: 'unit', unit: service }
    : { kind: 'command', command: service, user };
}

/** Returns the name of the unit, or the first word of the command. */
export function programName(program: ServiceProgram): string {
  if (program.kind === 'unit') return program.unit;
  const args = splitCommandLine(program.command);
  return args.ok ? (args.value[0] ?? '') : '';
}

export async function inspectProgram(
  node: RecipeNode,
  program: ServiceProgram,
): Promise<Result<ProgramFacts, string>> {
  const output = await (program.kind === 'unit'
    ? probeNode(node, INSPECT_UNIT, [program.unit])
    : probeNode(node, INSPECT_COMMAND, [programName(program), program.user]));
  return output.ok ? ok(readProgramFacts(node.name, output.value)) : output;
}

export function readProgramFacts(node: string, { first, all }: ProbeOutput): ProgramFacts {
  // systemd prints a duration as a sum, such as `1min 30s`.
  const seconds = (key: string): number =>
    first(key)
      .split(' ')
      .reduce((sum, part) => sum + Math.ceil((parseDurationLeniently(part) ?? 0) / 1000), 0);
  return {
    node,
    isPresent: first('LoadState') === 'loaded',
    user: first('user'),
    owner: first('owner'),
    // The state of a unit that is generated from an init script is `generated`, even if it is enabled.
    isEnabled: first('UnitFileState') === 'enabled' || first('boot') === 'enabled',
    triggers: all('trigger'),
    absentPrograms: all('absent'),
    isActive: /^(active|activating|reloading)$/.test(first('ActiveState')),
    startSeconds: first('TimeoutStartUSec') === 'infinity' ? Infinity : seconds('TimeoutStartUSec'),
    stopSeconds: seconds('TimeoutStopUSec'),
    rivals: all('rival').map((line) => {
      const [unit = '', , ...args] = line.split(' ');
      return { unit, args: args.join(' ') };
    }),
    ...(first('JobId') !== '' && {
      job: {
        unit: first('JobId'),
        isPresent: first('JobLoadState') === 'loaded',
        isEnabled: first('JobUnitFileState') === 'enabled',
      },
    }),
  };
}

/** `isOnVolume` means that the program is stored on the filesystem that is kept, so that it cannot be checked yet. */
export function findProgramErrors(
  program: ServiceProgram,
  [one, other]: readonly [ProgramFacts, ProgramFacts],
  isOnVolume: boolean,
): readonly string[] {
  const name = programName(program);
  const errors = [one, other].flatMap(({ node, isPresent, user, owner }) => {
    if (owner === '') return [`${node}: there is no user ${user}; create it`];
    if (isPresent || isOnVolume) return [];
    if (program.kind === 'unit') return [`${node}: ${name} is missing or masked; install it`];
    const hint = name.includes('/') ? '' : `, or enter ${name}.service if it is a systemd unit`;
    return [`${node}: ${name} is not a program that ${user} can run; install it${hint}`];
  });
  return errors.length > 0 || one.owner === other.owner
    ? errors
    : [
        `the user ${one.user} has the IDs ${one.owner} on ${one.node} and ${other.owner} on ${other.node}, so it could not use its files after a failover; make the IDs equal with usermod and groupmod`,
      ];
}

/**
 * A command with its own arguments may be a second instance, which has other ports and files. Holdfast's own units run
 * placeholders such as `sleep infinity`.
 */
export function findRivalErrors(
  program: ServiceProgram,
  facts: readonly ProgramFacts[],
): readonly string[] {
  if (program.kind === 'unit') return [];
  const words = splitCommandLine(program.command);
  const own = words.ok ? words.value.slice(1).join(' ') : '';
  return facts.flatMap(({ node, rivals }) =>
    rivals
      .filter(({ unit, args }) => !unit.startsWith('holdfast-') && (own === '' || own === args))
      .map(
        ({ unit }) =>
          `${node}: ${unit} also runs ${programName(program)}, so both would use the same ports and files; enter ${unit} instead of the command, or stop and disable that unit`,
      ),
  );
}

/** Checks what a unit runs and what starts it. Programs in `keptDirectory` cannot be checked until it is mounted. */
export function findUnitErrors(
  { node, triggers, absentPrograms }: ProgramFacts,
  keptDirectory: string | undefined,
): readonly string[] {
  const isOnVolume = (path: string): boolean =>
    keptDirectory !== undefined && path.startsWith(`${keptDirectory}/`);
  return [
    ...absentPrograms
      .filter((path) => !isOnVolume(path))
      .map(
        (path) => `${node}: the unit runs ${path}, which is missing or not executable; install it`,
      ),
    ...triggers.map(
      (unit) =>
        `${node}: ${unit} would start the service outside the cluster's control; run systemctl disable --now ${unit}`,
    ),
  ];
}
