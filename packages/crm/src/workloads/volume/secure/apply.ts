/**
 * Switches both ends of a replication link to new settings.
 *
 * DRBD compares the secret and the algorithms only when it connects, so they can change under an open connection. If
 * the nodes differ at the next connection, they stay apart. The new files are therefore staged first, and one script
 * per node, which outlives crm, then replaces the file and updates the kernel. If one fails, both are rolled back.
 * The script uses `adjust`, because with DRBD 8.4 `drbdadm net-options` ignores the options in the file.
 *
 * DRBD 8.4 starts to use a new `ping-int` only after its next ping, and a busy link has none. Promoting a primary
 * sends one and changes nothing else. Only a primary's device can be opened, and an open one cannot be demoted.
 *
 * New addresses need a new connection. The standby closes the old one and thereby marks its own disk as outdated, so
 * the primary has no reason to call the fence-peer handler. The new connection shows each node that its peer has
 * switched too. Without it, each node returns to its old file by itself.
 */
import { randomUUID } from 'node:crypto';
import { posix } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { type NodePair, type RecipeNode, runScript, startingWith } from '../../../change/nodes.ts';
import type { LinkChange } from './plan.ts';
import { withoutSignals } from '../../../change/interruption.ts';

/** DRBD tries to connect every 10 s by default. */
export const CONNECT_SECONDS = 45;

/** Output is collected in a variable, because a write to a closed SSH channel would make DRBD's programs fail. */
const FUNCTIONS = `trap '' INT HUP PIPE TERM
resource=$1 file=$2 new=$3 old=$4 activation=$5 restricted=$6; shift 6
die() { echo "$*" >&2; exit 1; }
connected() { drbdadm cstate "$resource" 2>/dev/null | grep -Eq '^(Connected|Sync|PausedSync|Verify)'; }
switch_to() {
  case $activation in
    none) update=dump ;;
    options) update=adjust ;;
    *) update=adjust; connected || drbdadm disconnect "$resource" 2>/dev/null ;;
  esac
  mv -f -- "$1" "$file" && sync -- "\${file%/*}" && drbdadm $update "$resource" >/dev/null || return
  [ "$activation" != options ] || send_ping >/dev/null 2>&1 || true
} 2>&1
send_ping() {
  device=$(drbdadm sh-dev "$resource" | head -n 1)
  grep -q '^version: 8' /proc/drbd && {
    drbdadm role "$resource" | head -n 1 | grep -q ^Primary/ && drbdsetup primary "$device"
  } <"$device"
}
await_connection() {
  for second in $(seq ${CONNECT_SECONDS}); do
    if connected && sleep 1 && connected; then return; fi
    # A node stops connecting if it has met its peer's old secret.
    [ "$second" != 5 ] || drbdadm connect "$resource" >/dev/null 2>&1
    sleep 1
  done
  echo "$resource did not connect within ${CONNECT_SECONDS} s; check the network, the firewall and the kernel log"
  false
}
exec 9<"\${file%/*}"
flock --wait 5 9 || die 'another command is changing the files of DRBD'`;

const SWITCH = `${FUNCTIONS}
cmp -s -- "$old" "$file" || die "$file has changed since the plan was made"
chmod --reference="$file" -- "$old" || exit
[ "$restricted" = true ] || { chown --reference="$file" -- "$new" && chmod --reference="$file" -- "$new"; } || exit
own=$(cksum <"$new")
case $activation in
  lead) error=$(drbdadm disconnect "$resource" 2>&1) || ! connected || die "$error" ;;
  follow)
    for attempt in $(seq 100); do connected || break; sleep 0.1; done
    ! connected || die 'the standby has not disconnected' ;;
esac
if error=$(switch_to "$new" && case $activation in lead | follow) await_connection ;; esac); then
  [ $# = 0 ] || chmod o= -- "$@" "$old"
  [ "$activation" != reconnect ] || await_connection >/dev/null
  exit 0
fi
[ -e "$new" ] || [ "$(cksum <"$file")" = "$own" ] || die "$error; $file was edited meanwhile, and is kept"
again=$(switch_to "$old") || die "$error; the previous settings could not be restored either: $again"
die "$error; the previous settings were restored"`;

/** The input is the new text, so that only this run's own change is rolled back. */
const ROLL_BACK = `${FUNCTIONS}
[ -e "$old" ] && cmp -s - "$file" || exit 0
error=$(switch_to "$old") || die "$error"`;

type End = {
  readonly node: RecipeNode;
  readonly change: LinkChange;
  /** The paths of the new and the old text. An `include` pattern does not match them, because they are hidden. */
  readonly staged: readonly [string, string];
};

/** Returns the errors. */
export function applyLinkChanges(
  nodes: NodePair,
  resource: string,
  changes: readonly LinkChange[],
): Promise<readonly string[]> {
  const ends = changes.map((change): End => {
    const stem = `${posix.dirname(change.file.path)}/.holdfast-${randomUUID()}`;
    return {
      node: startingWith(nodes, change.node)[0],
      change,
      staged: [`${stem}.new`, `${stem}.old`],
    };
  });
  return withoutSignals(() => stageAndSwitch(ends, resource));
}

async function stageAndSwitch(ends: readonly End[], resource: string): Promise<readonly string[]> {
  try {
    const errors = errorsOf(await Promise.all(ends.map(stage)));
    return errors.length > 0 ? errors : await switchEnds(ends, resource);
  } finally {
    await Promise.all(
      ends.map(({ node, staged }) =>
        runScript(node, 'flock "${1%/*}" rm -f -- "$@"', { args: staged }),
      ),
    );
  }
}

async function stage({ node, change, staged }: End): Promise<Result<unknown, string>> {
  const first = await node.access.writeFile(staged[0], change.text, 0o600);
  const written = first.ok
    ? await node.access.writeFile(staged[1], change.file.text, 0o600)
    : first;
  return written.ok ? ok(undefined) : fail(`${node.name}: ${written.fault}`);
}

async function switchEnds(ends: readonly End[], resource: string): Promise<readonly string[]> {
  const run = async (script: string): Promise<readonly string[]> =>
    errorsOf(
      await Promise.all(
        ends.map(({ node, staged, change }) =>
          runScript(node, script, {
            args: [
              ...[resource, change.file.path, ...staged],
              ...[change.activation, String(change.isRestricted), ...change.exposedFiles],
            ],
            input: script === ROLL_BACK ? change.text : '',
          }),
        ),
      ),
    );
  const errors = await run(SWITCH);
  const decidesItself = ends.some(({ change }) => change.activation === 'lead');
  return errors.length === 0 || decidesItself ? errors : [...errors, ...(await run(ROLL_BACK))];
}

function errorsOf(results: readonly Result<unknown, string>[]): readonly string[] {
  return results.flatMap((each) => (each.ok ? [] : [each.fault]));
}
