/** Simulates many two-node clusters that share one arbitrator, split simultaneously and merge again. */
import { TestNode } from '@holdfast/arbiter/test/test-node.js';

const HEARTBEAT_MS = 20_000;

type Pair = { readonly nodes: readonly [TestNode, TestNode]; ringSeq: number };

export class BenchmarkedPairs {
  readonly #pairs: readonly Pair[];

  private constructor(pairs: readonly Pair[]) {
    this.#pairs = pairs;
  }

  /**
   * Connects `count` clusters. If `certificateOf` is given, each cluster uses TLS with the certificate that it
   * returns.
   */
  static async connect(
    port: number,
    count: number,
    certificateOf?: (cluster: string) => string,
  ): Promise<BenchmarkedPairs> {
    const pairs: Pair[] = [];
    for (let index = 0; index < count; index++) {
      const cluster = `pair${index}`;
      const pem = certificateOf?.(cluster);
      const open = async (nodeId: number): Promise<TestNode> => {
        const node = await TestNode.connect(port);
        await node.preinit(cluster);
        if (pem !== undefined) await node.secure(pem);
        node.introduce(nodeId, HEARTBEAT_MS);
        await node.receive('init-reply');
        node.acknowledgeVotes();
        return node;
      };
      pairs.push({ nodes: [await open(1), await open(2)], ringSeq: 5 });
    }
    return new BenchmarkedPairs(pairs);
  }

  /**
   * Splits the clusters one at a time. Returns, for each, the milliseconds from the last membership report until node
   * 1 has the vote.
   */
  async splitOneByOne(): Promise<readonly number[]> {
    const times: number[] = [];
    for (const pair of this.#pairs) times.push(await split(pair));
    return times;
  }

  /** Splits all clusters at once and returns the milliseconds until every cluster has a decision. */
  async splitAll(): Promise<number> {
    return Math.max(...(await Promise.all(this.#pairs.map(split))));
  }

  async heal(): Promise<void> {
    await Promise.all(this.#pairs.map(merge));
  }

  close(): void {
    for (const { nodes } of this.#pairs) for (const { socket } of nodes) socket.destroy();
  }
}

async function merge(pair: Pair): Promise<void> {
  pair.ringSeq += 4;
  for (const node of pair.nodes) node.tellRing(pair.ringSeq, [1, 2]);
  await Promise.all(pair.nodes.map((node) => node.untilVote('ack', pair.ringSeq)));
}

async function split(pair: Pair): Promise<number> {
  const [one, two] = pair.nodes;
  pair.ringSeq += 4;
  two.tellRing(pair.ringSeq, [2]);
  const startedMs = performance.now();
  one.tellRing(pair.ringSeq, [1]);
  await one.untilVote('ack', pair.ringSeq);
  return performance.now() - startedMs;
}
