/** The shell scripts of one node. Only `crm` starts Node.js, which would add about 60 ms to every DRBD command. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { quoteShellWord } from '@holdfast/base';
import { drbdCommandDirectory, drbdPaths } from './paths.ts';

export const BOOT_SCRIPT = 'simulated-drbd-boot';
const SECTOR_BYTES = 512;

function nodeProgram(file: string): string {
  return `${quoteShellWord(process.execPath)} ${quoteShellWord(fileURLToPath(new URL(file, import.meta.url)))}`;
}

/** Waits up to 20 s while the node's process is starting. Fails at once if the process is gone or is a zombie. */
const WAIT_FOR_PROCESS = `is_running() {
  read -r pid <"$run/pid" && read -r stat <"/proc/$pid/stat" && [ "\${stat#*') Z '}" = "$stat" ]
} 2>/dev/null
tries=0
while is_running && [ "$tries" -lt 400 ]; do
  [ -e "$run/status.json" ] && tries=ready && break
  tries=$((tries + 1))
  sleep 0.05
done
[ "$tries" = ready ] || { echo "\${0##*/}: the simulated DRBD of this node is not running" >&2; exit 20; }`;

/**
 * The client side of the protocol that requests.ts describes. A move of the volume runs dozens of commands, so the
 * client avoids starting programs: it polls briefly before it calls `sleep`, and the server removes its files.
 */
const SEND_REQUEST = `client="$run/client-$$"
[ -p "$client.response" ] || mkfifo "$client.response" || exit 20
printf '%s\\n' "\${0##*/}" "$@" >"$client.request"
exec 3<>"$client.response" 4<"$client.response"
echo "client-$$" 1<>"$run/requests"
tries=0
while [ -e "$client.request" ] && [ "$tries" -lt 500 ]; do tries=$((tries + 1)); done
while [ -e "$client.request" ] && is_running; do sleep 0.002; done
exec 3>&-
while IFS= read -r line <&4; do
  case $line in
    1*) printf '%s\\n' "\${line#?}" ;;
    2*) printf '%s\\n' "\${line#?}" >&2 ;;
    =*) exit "\${line#?}" ;;
  esac
done
echo "\${0##*/}: the simulated DRBD of this node is not running" >&2
exit 20`;

/** Returns the content of each script by name. */
export function lookAlikeScripts(
  root: string,
  name: string,
  sizeBytes: number,
): Readonly<Record<string, string>> {
  const script = (body: string): string => `#!/bin/sh
# Part of the simulated DRBD, a test device. Do not use it for production data.
run=${quoteShellWord(resolve(drbdPaths(root).run))}
${body}
`;
  const command = script(`${WAIT_FOR_PROCESS}\n${SEND_REQUEST}`);
  const setPath = `export PATH=${quoteShellWord(resolve(drbdCommandDirectory(root)))}:"$PATH"`;
  return {
    drbdadm: command,
    drbdsetup: command,
    uname: script(`[ "$*" = -n ] && echo ${quoteShellWord(name)} && exit\ncommand -p uname "$@"`),
    cat: script(`case $* in
  /proc/drbd)
    set -- "$run/proc"
    [ -r "$1" ] && while IFS= read -r line; do printf '%s\\n' "$line"; done <"$1" && exit ;;
  /sys/block/drbd0/size) echo ${sizeBytes / SECTOR_BYTES} && exit ;;
esac
command -p cat "$@"`),
    crm: script(`exec ${nodeProgram('./crm-main.js')} ${quoteShellWord(resolve(root))} "$@"`),
    [BOOT_SCRIPT]: script(`rm -rf "$run" && mkdir -p "$run" && mkfifo "$run/requests" || exit
${nodeProgram('./node-main.js')} "$1" &
echo $! >"$run/pid"
shift
${setPath}
exec "$@"`),
  };
}
