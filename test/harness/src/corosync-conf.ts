/** Generates the corosync.conf of a test cluster. */

export type ConfOptions = {
  readonly clusterName?: string;
  readonly transport?: 'udpu' | 'knet';
  readonly tokenMs?: number;
  /** Additional lines for the `totem` section. */
  readonly totem?: string;
  /** Additional lines for the `quorum` section. Default: `two_node: 1` if there are two nodes. */
  readonly quorum?: string;
};

/** Returns the text of corosync.conf. Node IDs start at 1 and follow the order of `names`. */
export function corosyncConf(
  names: readonly string[],
  addressOf: (nodeId: number) => string,
  options: ConfOptions = {},
): string {
  const { clusterName = 't', transport = 'udpu', tokenMs = 1000, totem = '' } = options;
  const { quorum = names.length === 2 ? '  two_node: 1\n' : '' } = options;
  const nodes = names.map(
    (name, index) => `  node {
    ring0_addr: ${addressOf(index + 1)}
    name: ${name}
    nodeid: ${index + 1}
  }
`,
  );
  return `totem {
  version: 2
  cluster_name: ${clusterName}
  transport: ${transport}
  token: ${tokenMs}
${totem}}
nodelist {
${nodes.join('')}}
quorum {
  provider: corosync_votequorum
${quorum}}
`;
}
