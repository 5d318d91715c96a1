/**
 * The agent `ocf:test:rec` logs every call with its process attributes and its whole environment. The parameters
 * `on_start`, `on_stop`, `on_monitor` and so on contain shell code that runs before the corresponding action.
 */
import { readFileSync } from 'node:fs';

export type AgentCall = {
  readonly action: string;
  readonly process: Readonly<Record<string, string>>;
  readonly env: Readonly<Record<string, string>>;
};

/** The agent appends its calls to `$HOLDFAST_ROOT/rec/INSTANCE.calls`, with a NUL byte after each item. */
export const RECORDING_AGENT = `#!/bin/sh
state=$HOLDFAST_ROOT/rec/\${OCF_RESOURCE_INSTANCE:-none}
read -r stat < /proc/$$/stat
numbers() { shift 1; echo "ppid=$1 pgid=$2 sid=$3 nice=\${16}"; }
{
  printf '=%s\\0' "$1"
  for fact in pid=$$ uid=$(id -u) umask=$(umask) $(numbers \${stat##*) }); do printf '.%s\\0' "$fact"; done
  printf '.cwd=%s\\0.stdin=%s\\0.fds=%s\\0' "$(pwd)" "$(readlink /proc/$$/fd/0)" "$(ls /proc/$$/fd | tr '\\n' ' ')"
  printf '.arguments=%s\\0' "$*"
  env -0
  printf '.is-whole=1\\0'
} >> "$state.calls"
eval "hook=\\$OCF_RESKEY_on_\${1%%-*}"
eval "$hook"
case $1 in
  meta-data) cat <<'END'
<?xml version="1.0"?>
<resource-agent name="rec" version="1.0">
<version>1.1</version>
<longdesc lang="en">Writes down how it is called.</longdesc><shortdesc lang="en">Recording agent</shortdesc>
<parameters>
<parameter name="p1" unique="1"><longdesc lang="en">x</longdesc><shortdesc lang="en">x</shortdesc><content type="string"/></parameter>
<parameter name="p2" reloadable="1"><longdesc lang="en">x</longdesc><shortdesc lang="en">x</shortdesc><content type="string"/></parameter>
<parameter name="password"><longdesc lang="en">x</longdesc><shortdesc lang="en">x</shortdesc><content type="string"/></parameter>
</parameters>
<actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/><action name="monitor" timeout="20s" interval="10s"/><action name="reload-agent" timeout="20s"/><action name="promote" timeout="20s"/><action name="demote" timeout="20s"/><action name="notify" timeout="20s"/><action name="meta-data" timeout="5s"/></actions>
</resource-agent>
END
  ;;
  start) : > "$state" ;;
  stop) rm -f "$state" "$state.promoted" ;;
  promote) : > "$state.promoted" ;;
  demote) rm -f "$state.promoted" ;;
  monitor) [ ! -e "$state.promoted" ] || exit 8; [ -e "$state" ] || exit 7 ;;
  notify|reload|reload-agent|validate-all) ;;
  *) exit 3 ;;
esac
exit 0
`;

/** Returns the logged calls in order, omitting any whose record is incomplete. */
export function readAgentCalls(path: string): readonly AgentCall[] {
  let text: string;
  try {
    text = readFileSync(path, 'utf8');
  } catch {
    return [];
  }
  const calls = text
    .split(/(?:^|\0)=/)
    .slice(1)
    .map(readCall);
  return calls.filter(({ process }) => process['is-whole'] === '1');
}

function readCall(text: string): AgentCall {
  const [action = '', ...items] = text.split('\0');
  const pairs = items.filter((item) => item !== '').map(pairOf);
  const facts = pairs.filter(([name]) => name.startsWith('.'));
  return {
    action,
    process: Object.fromEntries(facts.map(([name, value]) => [name.slice(1), value])),
    env: Object.fromEntries(pairs.filter(([name]) => !name.startsWith('.'))),
  };
}

function pairOf(item: string): readonly [string, string] {
  const at = item.indexOf('=');
  return [item.slice(0, at), item.slice(at + 1)];
}
