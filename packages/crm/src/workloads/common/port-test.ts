/**
 * Tests a replication port in both directions, before a recipe stops or erases anything.
 *
 * No data is sent, because DRBD gives up its connection if it receives an invalid handshake. The client closes first,
 * so that no socket in TIME_WAIT makes the port look used to the next plan.
 */
import { describeBlockedPort } from '@holdfast/base/connections';
import { type NodePair, type ProbeOutput, probeNode, type RecipeNode } from '../../change/nodes.ts';

export type PortTest = {
  /** The name of the program that needs the port. */
  readonly user: string;
  readonly port: number;
  /** The address of each node, in the order of the nodes. */
  readonly addresses: readonly [string, string];
  /** Set if the first node already runs the program, which could not open its port while the test has it. */
  readonly runsOnFirst?: boolean;
  /** Set if the caller has its own check for other programs on the port. */
  readonly mayBeInUse?: boolean;
  /** Set if the program connects in whichever direction is open, as DRBD does. */
  readonly needsOneDirection?: boolean;
};

/** A test that could not be completed proves nothing, so it results in a warning. */
export type PortFindings = {
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
};

type Side = {
  readonly node: RecipeNode;
  readonly address: string;
  /** The PID of the test's listener, or an empty string if it has none. */
  readonly pid: string;
  /** The reason why there is no listener, such as `EADDRINUSE`. */
  readonly error: string;
};

export const NO_PORT_FINDINGS: PortFindings = { errors: [], warnings: [] };

const CONNECT_MS = 5000;
/** The listener exits by itself if crm is interrupted. */
const LISTEN_MS = 60_000;
const LEFT_ALONE = 'left alone';

const LISTENER = `const [host, port] = process.argv.slice(1);
setTimeout(process.exit, ${LISTEN_MS}).unref();
require('net').createServer((socket) => socket.on('error', () => {}).resume())
  .on('error', ({ code }) => console.log('error=' + code))
  .listen({ host, port }, () => console.log('pid=' + process.pid));`;

/** Like DRBD, the client uses the node's replication address as its source, which a firewall may examine. */
const CLIENT = `const [host, port, localAddress] = process.argv.slice(1);
const end = (result) => { console.log('result=' + result); process.exit(); };
require('net').connect({ host, port, localAddress, timeout: ${CONNECT_MS} }, () => end('connected'))
  .on('timeout', () => end('ETIMEDOUT')).on('error', ({ code }) => end(code));`;

const FIND_NODE = `for node in "$1" /usr/lib/holdfast/runtime/bin/node node; do has "$node" && break; done; shift`;
const LISTEN = `${FIND_NODE}\n{ "$node" -e "$@" </dev/null 2>&1 & } | head -n 1`;
const CONNECT = `${FIND_NODE}\n"$node" -e "$@"`;

export async function testPort(nodes: NodePair, test: PortTest): Promise<PortFindings> {
  const [one, other] = await Promise.all([listen(nodes, 0, test), listen(nodes, 1, test)]);
  const unusable = [one, other].flatMap((side) => findListenError(side, test) ?? []);
  const results: readonly string[] =
    unusable.length > 0
      ? []
      : await Promise.all([connect(other, one, test), connect(one, other, test)]);
  const hasListened = await Promise.all([one, other].map(stopListener));
  if (unusable.length > 0) return { errors: unusable, warnings: [] };
  const findings = (
    [
      [other, one],
      [one, other],
    ] as const
  ).map(([from, to], index) =>
    judge(
      { from, to, result: results[index] ?? '', hasListened: hasListened[index] === true },
      test,
    ),
  );
  const errors = findings.flatMap((each) => each.errors);
  const warnings = findings.flatMap((each) => each.warnings);
  return test.needsOneDirection === true && results.includes('connected')
    ? { errors: [], warnings: [...errors, ...warnings] }
    : { errors, warnings };
}

async function listen(nodes: NodePair, index: 0 | 1, test: PortTest): Promise<Side> {
  const side = { node: nodes[index], address: test.addresses[index] };
  if (index === 0 && test.runsOnFirst === true) return { ...side, pid: '', error: LEFT_ALONE };
  const first = await runNode(side.node, LISTEN, [LISTENER, side.address, `${test.port}`]);
  return { ...side, pid: first('pid'), error: first('error') };
}

async function connect(from: Side, to: Side, { port }: PortTest): Promise<string> {
  const first = await runNode(from.node, CONNECT, [CLIENT, to.address, `${port}`, from.address]);
  return first('result');
}

/** Returns true if the test's listener, or another program, has had the port until now. */
async function stopListener({ node, pid, error }: Side): Promise<boolean> {
  if (pid === '') return error === 'EADDRINUSE';
  const output = await probeNode(node, 'kill "$1" && echo stopped=yes', [pid]);
  return output.ok && output.value.first('stopped') !== '';
}

async function runNode(
  node: RecipeNode,
  script: string,
  args: readonly string[],
): Promise<ProbeOutput['first']> {
  const output = await probeNode(node, script, [process.execPath, ...args]);
  return output.ok ? output.value.first : () => '';
}

function findListenError(
  { node, address, error }: Side,
  { user, port, mayBeInUse }: PortTest,
): string | undefined {
  if (error === 'EADDRNOTAVAIL')
    return `${node.name}: ${user} needs the address ${address}, but no interface has it; configure it there`;
  return error === 'EADDRINUSE' && mayBeInUse !== true
    ? `${node.name}: ${user} needs TCP port ${port} of ${address}, but another program uses it; stop the program that ss -tanp 'sport = :${port}' shows`
    : undefined;
}

type Attempt = {
  readonly from: Side;
  readonly to: Side;
  readonly result: string;
  readonly hasListened: boolean;
};

function judge({ from, to, result, hasListened }: Attempt, { user, port }: PortTest): PortFindings {
  if (result === 'connected') return NO_PORT_FINDINGS;
  const [source, target] = [from.node.name, to.node.name];
  const place = `TCP port ${port} of ${target} (${to.address})`;
  const reason = describeBlockedPort(result, { hasListener: hasListened, timeoutMs: CONNECT_MS });
  if (result === 'ECONNREFUSED' && to.error === LEFT_ALONE) return NO_PORT_FINDINGS;
  if (reason === undefined)
    return {
      errors: [],
      warnings: [
        `${source}: ${place} could not be tested; check that it is open, because ${user} needs it`,
      ],
    };
  return {
    errors: [
      `${source}: cannot connect from ${from.address} to ${place}, which ${user} needs: ${reason}; allow this port in the firewalls of both nodes and of the network between them`,
    ],
    warnings: [],
  };
}
