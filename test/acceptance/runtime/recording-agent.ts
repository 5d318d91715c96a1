/**
 * The agent `ocf:test:rec` logs every call with its process attributes and its whole environment. The parameters
 * `on_start`, `on_stop`, `on_monitor` and so on contain shell code that runs before the corresponding action.
 */
import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestNode } from '@holdfast/harness/node.js';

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
  printf '.cwd=%s\\0.stdin=%s\\0.fds=' "$(pwd)" "$(readlink /proc/$$/fd/0)"
  # The shell lists its descriptors itself, because a command substitution would add those of its own pipe.
  # The descriptor that reads the directory is closed again before the test.
  for fd in /proc/$$/fd/*; do [ ! -L "$fd" ] || printf '%s ' "\${fd##*/}"; done
  printf '\\0'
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

/** Installs the agent on a node, and creates the directory for its call logs. */
export function installRecordingAgent(node: TestNode): void {
  node.write('usr/lib/ocf/resource.d/test/rec', RECORDING_AGENT, 0o755);
  mkdirSync(join(node.root, 'rec'));
  chmodSync(join(node.root, 'rec'), 0o1777);
}

/** Returns the calls that the agent has logged for a resource on a node. */
export function recordedCalls(node: TestNode, id: string): readonly AgentCall[] {
  return readAgentCalls(join(node.root, 'rec', `${id}.calls`));
}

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
