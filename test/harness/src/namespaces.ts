/**
 * Simulated hosts for real nodes, with fault injection. Each host is a network namespace, and each link is a bridge.
 */
import { spawnSync } from 'node:child_process';

export type NamespaceHosts = {
  readonly nodes: number;
  readonly links: number;
  readonly addressOf: (node: number, link: number) => string;
  /** Returns the command prefix that runs a command in the node's network namespace. */
  readonly enter: (node: number) => readonly string[];
  /** Unplugs or reconnects a node's cable on a link. */
  readonly plug: (node: number, link: number, isIn: boolean) => void;
  /** Stops or resumes all forwarding on a link. The nodes keep their carrier. */
  readonly forward: (link: number, isOn: boolean) => void;
  /** Removes the interface from the host. `addInterface` restores it with its address. */
  readonly removeInterface: (node: number, link: number) => void;
  readonly addInterface: (node: number, link: number) => void;
  /** Sets the node's packet filter rules for incoming traffic. An empty list accepts everything. */
  readonly filter: (node: number, rules: readonly string[]) => void;
  readonly close: () => void;
};

function run(command: string, words: readonly string[], input?: string): void {
  const done = spawnSync(command, words, { encoding: 'utf8', input });
  if (done.status === 0) return;
  const why = done.error?.message ?? done.stderr.trim();
  throw new Error(`${command} ${words.join(' ')}: ${why}`);
}

function ip(words: string): void {
  run('ip', words.split(' '));
}

/** Returns the reason why such hosts cannot be created, or undefined if they can. */
export function missingNamespaces(): string | undefined {
  if (process.getuid?.() !== 0) return 'network namespaces need root';
  const name = `hf-ring-${process.pid}-try`;
  if (spawnSync('ip', ['netns', 'add', name]).status !== 0)
    return 'this host does not allow network namespaces to be created';
  spawnSync('ip', ['netns', 'del', name]);
  return undefined;
}

/** Returns the reason why hosts with packet filtering cannot be created, or undefined if they can. */
export function missingPacketFilter(): string | undefined {
  const missing = missingNamespaces();
  if (missing !== undefined) return missing;
  const canFilter = spawnSync('nft', ['--version']).status === 0;
  return canFilter ? undefined : 'nftables is not installed (npm run setup:peers)';
}

let made = 0;

export function createNamespaceHosts(nodes: number, links: number): NamespaceHosts {
  made += 1;
  const prefix = `hf-ring-${process.pid}-${made}`;
  const hub = `${prefix}-hub`;
  const ids = Array.from({ length: nodes }, (_, index) => index + 1);
  const nameOf = (node: number): string => `${prefix}-${node}`;
  const addressOf = (node: number, link: number): string => `10.78.${link}.${node}`;
  const addInterface = (node: number, link: number): void => {
    const port = `p${link}n${node}`;
    ip(`-n ${hub} link add ${port} type veth peer name eth${link} netns ${nameOf(node)}`);
    ip(`-n ${hub} link set ${port} master br${link}`);
    ip(`-n ${hub} link set ${port} up`);
    ip(`-n ${nameOf(node)} addr add ${addressOf(node, link)}/24 dev eth${link}`);
    ip(`-n ${nameOf(node)} link set eth${link} up`);
  };
  const close = (): void => {
    process.off('exit', close);
    for (const name of [hub, ...ids.map(nameOf)]) spawnSync('ip', ['netns', 'del', name]);
  };
  process.on('exit', close);
  try {
    ip(`netns add ${hub}`);
    for (let link = 0; link < links; link += 1) {
      ip(`-n ${hub} link add br${link} type bridge`);
      ip(`-n ${hub} link set br${link} up`);
    }
    for (const node of ids) {
      ip(`netns add ${nameOf(node)}`);
      ip(`-n ${nameOf(node)} link set lo up`);
      for (let link = 0; link < links; link += 1) addInterface(node, link);
    }
  } catch (cause) {
    close();
    throw cause;
  }
  return {
    nodes,
    links,
    addressOf,
    enter: (node) => ['nsenter', `--net=/run/netns/${nameOf(node)}`],
    plug: (node, link, isIn) => {
      ip(`-n ${hub} link set p${link}n${node} ${isIn ? 'up' : 'down'}`);
    },
    forward: (link, isOn) => {
      ip(`-n ${hub} link set br${link} ${isOn ? 'up' : 'down'}`);
    },
    removeInterface: (node, link) => {
      ip(`-n ${nameOf(node)} link del eth${link}`);
    },
    addInterface,
    filter: (node, rules) => {
      const words = ['netns', 'exec', nameOf(node), 'nft', '-f', '-'];
      run('ip', words, rulesText(rules));
    },
    close,
  };
}

/** Returns an nftables script that replaces the whole ruleset atomically. */
function rulesText(rules: readonly string[]): string {
  const lines = ['type filter hook input priority 0; policy accept;', ...rules];
  return `flush ruleset\ntable inet ring {\nchain in {\n${lines.join('\n')}\n}\n}\n`;
}
