/**
 * Two hosts on which the real drbdadm reads real files. A script replaces the kernel: it stores the active
 * configuration, and connects the hosts if their settings are equal. The network 203.0.113.0/24 drops all traffic.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type NodePair, type RecipeNode, runScript } from '#src/change/nodes.js';
import { THIS_HOST } from '#src/host/cluster-hosts.js';
import type { Test } from 'tap';
import { valueOf } from './recipe-facts.js';

/** The interruption test replaces the functions of `THIS_HOST` with those of a node. */
const MACHINE = { ...THIS_HOST };

const DRBD = String.raw`#!/bin/sh
cd "$PAIR"
settings() { grep -E 'secret|-alg|address' "$1.active" | sort -u; }
activate() {
  if [ -e $NODE.refuses ]; then
    rm $NODE.refuses; echo "Command '$(/usr/sbin/drbdadm --dry-run up shop | grep secret)' terminated" >&2; exit 10
  fi
  /usr/sbin/drbdadm --dry-run dump all >$NODE.next && mv $NODE.next $NODE.active || exit
}
state=Connecting role=Secondary peer=hatwo
[ ! -e connected ] || state=Connected
[ -e $NODE.active ] || state=StandAlone
[ $NODE = haone ] || role=Primary peer=haone
case $1 in
  dump | sh-md-dev) exec /usr/sbin/drbdadm "$@" ;;
  --dry-run) [ $2 = adjust ] || exec /usr/sbin/drbdadm "$@" ;;
  show) cat $NODE.active ;;
  cstate) echo $state ;;
  get-gi) cat $NODE.generations ;;
  disconnect) [ $state != Connected ] || echo $role >>disconnections; rm -f connected $NODE.active ;;
  adjust | connect)
    activate
    [ "$(settings haone)" != "$(settings hatwo)" ] || grep -q 203.0.113 $NODE.active || touch connected ;;
  status) cat <<END ;;
[{ "name": "shop", "role": "$role", "devices": [{ "volume": 0, "minor": 93, "disk-state": "UpToDate" }],
  "connections": [{ "name": "$peer", "connection-state": "$state", "peer-role": "Unknown", "peer_devices":
    [{ "volume": 0, "replication-state": "Established", "peer-disk-state": "UpToDate", "out-of-sync": 0 }] }] }]
END
  *) exit 99 ;;
esac
`;

const ENTER = `hostname $NODE && mount --bind "$PAIR/$NODE" /etc/drbd.d || exit
printf "address add %s.$0/24 dev lo\\n" 192.0.2 198.51.100 203.0.113 | ip -batch - && exec "$@"`;

export type LinkPair = {
  /** The second node is the primary. */
  readonly nodes: NodePair;
  /** Has each node's /etc/drbd.d under the node's name. */
  readonly directory: string;
  /** The arguments of all commands. */
  readonly argv: readonly string[];
  readonly read: (path: string) => string;
  /** Runs a script in /etc/drbd.d, on one node after the other. */
  readonly onBoth: (script: string, input?: string) => Promise<void>;
};

export function createLinkPair(t: Test, version: '8.4.11' | '9.2.12'): LinkPair {
  const directory = t.testdir({ bin: {}, disconnections: '' });
  const programs = {
    drbdadm: DRBD,
    drbdsetup: DRBD,
    sleep: '#!/bin/sh\nexec /bin/sleep 0.03\n',
    modinfo: `#!/bin/sh\necho ${version}\n`,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(directory, 'bin', name), text, { mode: 0o755 });
  const argv: string[] = [];
  const createNode = (name: string, number: number): RecipeNode => {
    const outside = (path: string): string => path.replace('/etc/drbd.d', join(directory, name));
    mkdirSync(join(directory, name));
    writeFileSync(outside('/etc/drbd.d/global_common.conf'), 'global { usage-count no; }\n');
    const prefix = [
      ...['env', `PAIR=${directory}`, `NODE=${name}`, `PATH=${directory}/bin:/usr/sbin:/usr/bin`],
      ...['unshare', '--uts', '--mount', '--net', 'sh', '-c', ENTER, String(number)],
    ];
    const access: RecipeNode['access'] = {
      ...MACHINE,
      run: (command, options) => {
        argv.push(...command);
        return MACHINE.run([...prefix, ...command], options);
      },
      readFile: (path) => MACHINE.readFile(outside(path)),
      writeFile: (path, ...rest) => MACHINE.writeFile(outside(path), ...rest),
    };
    return { name, address: `192.0.2.${number}`, isLocal: false, access };
  };
  const nodes = [createNode('haone', 1), createNode('hatwo', 2)] as const;
  return {
    ...{ nodes, directory, argv },
    read: (path) => readFileSync(join(directory, path), 'utf8'),
    onBoth: async (script, input = '') => {
      for (const node of nodes)
        valueOf(await runScript(node, `set -e; cd /etc/drbd.d; ${script}`, { input }));
    },
  };
}
