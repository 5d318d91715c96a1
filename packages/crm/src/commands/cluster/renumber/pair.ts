/** Reaches both nodes, whether the hosts and their files have the old or the new addresses. */
import { lookup } from 'node:dns/promises';
import { fail, ok, type Result } from '@holdfast/base';
import { type ConfNode, type CorosyncConf, findLocalConfNode } from '@holdfast/corosync-conf';
import type { CrmShell } from '../../../core/shell.ts';
import { type ClusterHostAccess, crmOnHost, THIS_HOST } from '../../../host/cluster-hosts.ts';
import { sshOptionsForNode } from '../../../host/ssh/peers.ts';
import { type NodePair, onBothNodes, runScript } from '../../../change/nodes.ts';
import { type AddressMapping, mapAddress, reverseMapping } from './mapping.ts';
import type { NodeStep, StepRequest } from './node-steps.ts';

export type Renumbering = { readonly nodes: NodePair; readonly mapping: AddressMapping };

const CONNECT_MS = 10_000;
/** The step of a command that was killed may still be running. */
const LOCKED = 'umask 077; exec flock -o /run/holdfast-renumber.lock "$@"';

/** Returns the local node and its peer. The caller closes the connection. */
export async function connectPair(
  shell: CrmShell,
  conf: CorosyncConf,
  mapping: AddressMapping,
): Promise<Result<NodePair, string>> {
  const { hostname, addresses } = (await shell.io.host?.([])) ?? { hostname: '', addresses: [] };
  const local = findLocalConfNode(conf, { hostname, addresses: candidates(mapping, addresses) });
  if (!local.ok) return fail(`${conf.file} ${local.fault.what}`);
  const [peer, third] = conf.nodes.filter((each) => each !== local.value);
  if (peer === undefined || third !== undefined)
    return fail(
      `only a pair can be renumbered, but the number of nodes is ${conf.nodes.length}; see crm corosync link`,
    );
  const access = await connectPeer(shell, peer, mapping, addresses);
  if (!access.ok) return access;
  return ok([
    {
      name: local.value.name,
      address: local.value.addresses[0] ?? '',
      isLocal: true,
      access: THIS_HOST,
    },
    { name: peer.name, address: peer.addresses[0] ?? '', isLocal: false, access: access.value },
  ]);
}

function candidates(mapping: AddressMapping, addresses: readonly string[]): readonly string[] {
  const mappings = [mapping, [], reverseMapping(mapping)];
  return [
    ...new Set(mappings.flatMap((each) => addresses.map((address) => mapAddress(each, address)))),
  ];
}

async function connectPeer(
  shell: CrmShell,
  { name, addresses }: ConfNode,
  mapping: AddressMapping,
  own: readonly string[],
): Promise<Result<ClusterHostAccess, string>> {
  const resolved = await Promise.all(
    [...addresses, name].map((each) => lookup(each).catch(() => undefined)),
  );
  const options = { ...sshOptionsForNode(shell.options.root, name), timeoutMs: CONNECT_MS };
  const errors: string[] = [];
  const hosts = candidates(
    mapping,
    resolved.flatMap((each) => each?.address ?? []),
  );
  // The name comes last, because the SSH configuration may have an old address for it.
  for (const host of [...hosts.filter((each) => !own.includes(each)), name]) {
    const connection = (await shell.io.connect?.(host, options)) ?? fail('SSH is not available');
    if (connection.ok) return connection;
    errors.push(connection.fault);
  }
  return fail(
    `both nodes must be up, but ${name} cannot be reached over SSH:\n  ${errors.join('\n  ')}`,
  );
}

export function runStep<Value>(
  { nodes, mapping }: Renumbering,
  step: NodeStep,
): Promise<Result<readonly [Value, Value], string>> {
  return onBothNodes<Value>(nodes, async (node) => {
    const request: StepRequest = { step, node: node.name, mapping };
    const args = crmOnHost(['cluster', 'renumber-step']);
    const output = await runScript(node, LOCKED, { args, input: JSON.stringify(request) });
    if (!output.ok)
      return step === 'inspect'
        ? fail(`${output.fault}\n  Check that both nodes have the same version of Holdfast`)
        : output;
    const answer = JSON.parse(output.value) as Result<Value, string>;
    return answer.ok ? answer : fail(`${node.name}: ${answer.fault}`);
  });
}
