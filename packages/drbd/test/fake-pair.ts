/**
 * Simulates two nodes with a replicated disk. The output is modeled on the documented output of DRBD 8.4 and 9. The
 * behavior (generations, split brain, discarded data) follows the DRBD user's guide.
 */
import type { DrbdCommandEnd } from '@holdfast/drbd';

export type FakeDrbdVersion = 8 | 9;
type Link = 'Connected' | 'Connecting' | 'StandAlone';

type Node = {
  readonly name: string;
  isUp: boolean;
  role: 'Primary' | 'Secondary';
  disk: string;
  link: Link;
  /** True if the last `connect` used `--discard-my-data`. */
  discards: boolean;
  generations: readonly [current: number, base: number, older: number, oldest: number];
  writes: readonly string[];
  unsyncedKib: number;
  /** True if a process has the device open. */
  isBusy: boolean;
  /** The causes for which I/O is suspended. */
  suspended: readonly ('user' | 'fencing')[];
};

export type FakeDrbdPairOptions = {
  readonly version?: FakeDrbdVersion;
  readonly nodes?: readonly [string, string];
  readonly isGuarded?: boolean;
};

const FIRST_GENERATION = 0x1000;
const NO_MINOR = "Cannot determine minor device number of device 'r0'\n";
const SIZE_KIB = 65_496;
const KERNEL_CONFIGURATION = `resource r0 {
    _this_host {
\tvolume 0 {
\t    device\t\t\tminor 0;
\t    disk\t\t\t"/dev/lodrbd";
\t}
    }
}
`;

export class FakeDrbdPair {
  readonly commands: string[] = [];
  readonly #version: FakeDrbdVersion;
  readonly #isGuarded: boolean;
  readonly #nodes: readonly [Node, Node];
  #isLinkCut = false;
  #lastGeneration = FIRST_GENERATION;

  constructor(options: FakeDrbdPairOptions = {}) {
    const { version = 8, nodes = ['haone', 'hatwo'], isGuarded = true } = options;
    this.#version = version;
    this.#isGuarded = isGuarded;
    this.#nodes = [newNode(nodes[0]), newNode(nodes[1])];
  }

  node(name: string): Node {
    const found = this.#nodes.find((each) => each.name === name);
    if (found === undefined) throw new Error(`there is no ${name}`);
    return found;
  }

  #peerOf(node: Node): Node {
    return node === this.#nodes[0] ? this.#nodes[1] : this.#nodes[0];
  }

  /** Simulates an application write with fsync on the given node. */
  write(name: string, text: string): void {
    const node = this.node(name);
    if (node.role !== 'Primary') throw new Error(`${name} is no primary`);
    node.writes = [...node.writes, text];
    if (node.link === 'Connected') this.#peerOf(node).writes = node.writes;
    else node.unsyncedKib += 4;
  }

  cutLink(): void {
    this.#isLinkCut = true;
    for (const node of this.#nodes) this.#loseLink(node);
  }

  mendLink(): void {
    this.#isLinkCut = false;
    this.#handshake();
  }

  cutPower(name: string): void {
    const node = this.node(name);
    Object.assign(node, { isUp: false, role: 'Secondary', link: 'StandAlone', discards: false });
    this.#loseLink(this.#peerOf(node));
  }

  /** Runs a command on the given node. Returns undefined if it is not a DRBD command. */
  run(name: string, [program, ...words]: readonly string[]): DrbdCommandEnd | undefined {
    const node = this.node(name);
    if (program === 'uname') return said(`${name}\n`);
    if (program === 'cat' && words[0] === '/proc/drbd') return said(this.#proc(node));
    if (program === 'drbdsetup') return this.#setup(node, words);
    if (program !== 'drbdadm') return undefined;
    const [command = '', ...rest] = words;
    if (command === 'dump') return this.#dump(rest[0] ?? 'all');
    if (command === 'get-gi') return said(`${generationsText(node)}\n`);
    this.commands.push(`${name}: drbdadm ${words.join(' ')}`);
    return this.#change(node, command, rest);
  }

  #change(node: Node, command: string, words: readonly string[]): DrbdCommandEnd {
    switch (command) {
      case 'up':
        Object.assign(node, { isUp: true, link: 'Connecting' });
        break;
      case 'down':
        if (node.role === 'Primary') return refused('(-12) Device is held open by someone');
        Object.assign(node, { isUp: false, link: 'StandAlone' });
        this.#loseLink(this.#peerOf(node));
        break;
      case 'adjust':
      case 'connect':
        node.discards = words.includes('--discard-my-data');
        if (node.link === 'StandAlone') node.link = 'Connecting';
        break;
      case 'disconnect':
        this.#loseLink(this.#peerOf(node));
        this.#loseLink(node);
        node.link = 'StandAlone';
        break;
      case 'secondary':
        if (node.isBusy) return refused('(-12) Device is held open by someone');
        node.role = 'Secondary';
        break;
      case 'primary':
        if (node.disk !== 'UpToDate') return refused('(-2) Need access to UpToDate data');
        if (node.link === 'Connected' && this.#peerOf(node).role === 'Primary')
          return refused('(-1) Multiple primaries not allowed by config');
        node.role = 'Primary';
        if (node.link !== 'Connected') this.#beginGeneration(node);
        break;
      default:
        return refused(`unknown command ${command}`);
    }
    this.#handshake();
    return said('');
  }

  #loseLink(node: Node): void {
    if (node.link !== 'Connected') return;
    node.link = 'Connecting';
    if (node.role === 'Primary') this.#beginGeneration(node);
  }

  #beginGeneration(node: Node): void {
    const [current, base, older, oldest] = node.generations;
    this.#lastGeneration += 0x10;
    node.generations =
      base === 0
        ? [this.#lastGeneration, current, older, oldest]
        : [this.#lastGeneration, base, current, older];
  }

  #handshake(): void {
    const [one, other] = this.#nodes;
    const isPossible = this.#nodes.every(({ isUp, link }) => isUp && link === 'Connecting');
    if (!isPossible || this.#isLinkCut) return;
    const source = this.#sourceOf(one, other);
    if (source === undefined) {
      for (const node of this.#nodes) node.link = 'StandAlone';
      return;
    }
    const { writes } = source;
    const [current, base, older, oldest] = source.generations;
    const generations = base === 0 ? [current, 0, older, oldest] : [current, 0, base, older];
    const equal = { link: 'Connected', disk: 'UpToDate', discards: false, unsyncedKib: 0 };
    for (const node of this.#nodes) Object.assign(node, { ...equal, writes, generations });
  }

  /** Returns the node whose data both have after the resync, or undefined for an unresolved split brain. */
  #sourceOf(one: Node, other: Node): Node | undefined {
    const [current, base] = one.generations;
    const [otherCurrent, otherBase] = other.generations;
    if (current === otherCurrent || base === otherCurrent) return one;
    if (otherBase === current) return other;
    if (one.discards === other.discards) return undefined;
    return one.discards ? other : one;
  }

  #setup(node: Node, words: readonly string[]): DrbdCommandEnd {
    const [command = '', name = ''] = words;
    if (command === 'down' || command === 'secondary') {
      if (command === 'secondary' && name === 'r0' && this.#version === 8)
        return { code: 20, stdout: '', stderr: NO_MINOR };
      if ((name !== 'r0' && name !== '0') || !node.isUp) return said('');
      this.commands.push(`${node.name}: drbdsetup ${words.join(' ')}`);
      return this.#change(node, command, []);
    }
    if (command === 'resume-io') {
      if (name !== '0') return { code: 20, stdout: '', stderr: NO_MINOR };
      node.suspended = [];
      return said('');
    }
    if (command === 'status' && name === 'r0')
      return said(`r0 role:${node.role} suspended:${node.suspended.join() || 'no'}\n`);
    if (command === 'show') return said(node.isUp && name === 'r0' ? KERNEL_CONFIGURATION : '');
    if (!name.startsWith('-'))
      return { code: 10, stdout: '', stderr: `${name}: No such resource\n` };
    if (this.#version === 8)
      return { code: 20, stdout: '', stderr: "drbdsetup: unrecognized option '--json'\n" };
    return said(words[0] === 'status' ? `[\n${node.isUp ? this.#json(node) : ''}]\n` : '');
  }

  #proc(node: Node): string {
    if (this.#version === 9)
      return 'version: 9.1.7 (api:2/proto:110-121)\nTransports (api:18): tcp (9.1.7)\n';
    const head = 'version: 8.4.11 (api:1/proto:86-101)\nsrcversion: 211FB288A383ED945B83420 \n';
    if (!node.isUp) return `${head} 0: cs:Unconfigured\n`;
    const { role, disk, unsyncedKib } = node;
    const connection = node.link === 'Connecting' ? 'WFConnection' : node.link;
    const peer = this.#seenPeer(node);
    return `${head} 0: cs:${connection} ro:${role}/${peer.role} ds:${disk}/${peer.disk} C ${node.suspended.length > 0 ? 's' : 'r'}-----
    ns:0 nr:0 dw:40 dr:2545 al:2 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:${unsyncedKib}
`;
  }

  #json(node: Node): string {
    const peer = this.#seenPeer(node);
    return `${JSON.stringify({
      ...{ name: 'r0', 'node-id': 0, role: node.role, 'write-ordering': 'flush' },
      suspended: node.suspended.length > 0,
      ...Object.fromEntries(node.suspended.map((cause) => [`suspended-${cause}`, true])),
      devices: [
        {
          ...{ volume: 0, minor: 0, 'disk-state': node.disk, client: false, quorum: true },
          ...{ size: SIZE_KIB, read: 0, written: 0, 'al-writes': 0, 'bm-writes': 0 },
        },
      ],
      connections: [
        {
          ...{ 'peer-node-id': 1, name: this.#peerOf(node).name, 'connection-state': node.link },
          ...{ congested: false, 'peer-role': peer.role, 'ap-in-flight': 0, 'rs-in-flight': 0 },
          peer_devices: [
            {
              ...{ volume: 0, 'replication-state': peer.replication },
              ...{ 'peer-disk-state': peer.disk, 'peer-client': false, 'resync-suspended': 'no' },
              ...{ received: 0, sent: 0, 'out-of-sync': node.unsyncedKib, pending: 0, unacked: 0 },
            },
          ],
        },
      ],
    })}\n`;
  }

  #seenPeer(node: Node): {
    readonly role: string;
    readonly disk: string;
    readonly replication: string;
  } {
    if (node.link !== 'Connected') return { role: 'Unknown', disk: 'DUnknown', replication: 'Off' };
    const { role, disk } = this.#peerOf(node);
    return { role, disk, replication: 'Established' };
  }

  #dump(name: string): DrbdCommandEnd {
    if (name !== 'all' && name !== 'r0')
      return {
        code: 1,
        stdout: '',
        stderr: `'${name}' not defined in your config (for this host).\n`,
      };
    const hosts = this.#nodes.map(
      ({ name: host }, at) => `    on ${host} {
        volume 0 {
            device       /dev/drbd0 minor 0;
            disk         /dev/lodrbd;
            meta-disk    internal;
        }
        address          ipv4 10.0.0.${at + 1}:7788;
    }
`,
    );
    const fencing = this.#isGuarded
      ? '    disk {\n        fencing          resource-and-stonith;\n    }\n    handlers { fence-peer /usr/local/bin/fence; }\n'
      : '';
    return said(`# resource r0: not ignored, not stacked
# defined at /etc/drbd.d/r0.res:1
resource r0 {
${hosts.join('')}${fencing}    net { cram-hmac-alg sha256; shared-secret example; verify-alg sha256; ping-int 10; }
    disk { c-min-rate 20M; c-fill-target 1M; }
}
`);
  }
}

function newNode(name: string): Node {
  return {
    name,
    isUp: false,
    role: 'Secondary',
    disk: 'UpToDate',
    link: 'StandAlone',
    discards: false,
    generations: [FIRST_GENERATION, 0, 0, 0],
    writes: [],
    unsyncedKib: 0,
    isBusy: false,
    suspended: [],
  };
}

function generationsText({ generations, role }: Node): string {
  const [current, ...older] = generations;
  const uuid = (value: number): string => value.toString(16).toUpperCase().padStart(16, '0');
  // The lowest bit indicates that the node is primary.
  const uuids = [uuid(current + (role === 'Primary' ? 1 : 0)), ...older.map(uuid)];
  return `${uuids.join(':')}:1:1:0:0:0:0:0`;
}

function said(stdout: string): DrbdCommandEnd {
  return { code: 0, stdout, stderr: '' };
}

function refused(reason: string): DrbdCommandEnd {
  const stderr = `0: State change failed: ${reason}\nCommand 'drbdsetup-84 primary 0' terminated with exit code 17\n`;
  return { code: 17, stdout: '', stderr };
}
