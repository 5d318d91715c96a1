/** Implements `cluster health`, which queries every node and compares the responses. */
import { hostname } from 'node:os';
import { fail, ok, type Result } from '@holdfast/base';
import type { StatusWithFindings } from '@holdfast/crm-status';
import { newFinding } from '@holdfast/findings';
import { withAcceptance } from '@holdfast/findings/producers';
import { type ClusterHost, findClusterHosts } from '../../../host/cluster-hosts.ts';
import { readStatusWithFindings } from '../../../core/status.ts';
import {
  type CrmShell,
  SHELL_EXIT_FAILED,
  SHELL_EXIT_OK,
  type ShellExitCode,
} from '../../../core/shell.ts';
import { collectHealthFacts, type NodeHealthFacts } from './facts.ts';
import { compareNodes, healthFindings, withEachChangeOnce } from './findings.ts';
import { repeatTests } from './repeat-tests.ts';
import { healthText } from './text.ts';
import { runOnMember } from '../../../host/member-command.ts';

type Asked = { readonly facts: NodeHealthFacts; readonly offsetMs: number };

/** Runs the health check. If `isLocal` is set, only this node is checked. */
export async function checkClusterHealth(
  shell: CrmShell,
  { isJson, isLocal, listsAll }: Readonly<Record<'isJson' | 'isLocal' | 'listsAll', boolean>>,
): Promise<ShellExitCode> {
  const hosts = await findClusterHosts(shell);
  const known = hosts.ok ? hosts.value : [];
  const self = known.find((host) => host.isLocal)?.name ?? hostname();
  const others = isLocal ? [] : known.filter((host) => !host.isLocal);
  const answers = await Promise.all(
    others.map(async (host) => ({ host, answer: await askNode(shell, host) })),
  );
  const asked = answers.flatMap(({ answer }) => (answer.ok ? [answer.value] : []));
  const peers = asked.map(({ facts }) => facts);
  const { examined, findings: untested } = await repeatTests(shell, peers);
  const { found, failover, findings: listed } = await readOwnStatus(shell, self);
  const nodes = [{ ...(await collectHealthFacts(shell, self, listed)), examined }, ...peers];
  const all = [
    ...untested,
    ...(hosts.ok ? [] : [newFinding('conf-unreadable', hosts.fault)]),
    ...answers.flatMap(({ host, answer }) =>
      answer.ok
        ? []
        : newFinding('ssh-failed', `could not be queried: ${answer.fault}`, { node: host.name }),
    ),
    ...compareNodes(
      nodes,
      Object.fromEntries(asked.map(({ facts, offsetMs }) => [facts.node, offsetMs])),
    ).filter(({ code }) => code !== 'no-watchdog' || found?.options.isHotStandbyOnly !== true),
  ];
  const accepted = found === undefined ? all : withAcceptance(found, all);
  const printsJson = isJson || shell.options.isJson;
  const findings = healthFindings(printsJson || listsAll ? accepted : withEachChangeOnce(accepted));
  if (printsJson) shell.io.out(`${JSON.stringify({ findings, nodes, failover }, undefined, 2)}\n`);
  else
    shell.io.out(
      healthText(
        findings,
        nodes.map(({ node }) => node),
        listsAll,
      ),
    );
  const isWell = findings.every(({ severity }) => severity === 'note');
  return isWell ? SHELL_EXIT_OK : SHELL_EXIT_FAILED;
}

/** A status that cannot be read must not pass for an empty list of findings. */
async function readOwnStatus(shell: CrmShell, node: string): Promise<Partial<StatusWithFindings>> {
  const read = await readStatusWithFindings(shell);
  if (read.ok) return read.value;
  const text = `the status could not be read: ${read.fault.message}`;
  return { findings: [newFinding('daemon-unreachable', text, { node })] };
}

/**
 * Queries a node's health data. The node reads its clock at some point between the request and the response, so only a
 * reading outside that interval counts as an offset.
 */
async function askNode(shell: CrmShell, host: ClusterHost): Promise<Result<Asked, string>> {
  const words = ['--json', 'cluster', 'health', '--local'];
  const askedAt = shell.io.now();
  const end = await runOnMember(shell, host, { words });
  const answeredAt = shell.io.now();
  if (!end.ok) return end;
  try {
    const answer = JSON.parse(end.value.stdout.toString('utf8')) as {
      readonly nodes: readonly NodeHealthFacts[];
    };
    const [facts] = answer.nodes;
    if (facts === undefined) return fail('the node returned no health data');
    const ahead = Math.max(0, facts.nowMs - answeredAt);
    return ok({
      facts: { ...facts, node: host.name },
      offsetMs: ahead || -Math.max(0, askedAt - facts.nowMs),
    });
  } catch {
    return fail(
      `crm on that node returned no valid result (${end.value.stderr.trim().split('\n')[0] ?? ''})`,
    );
  }
}
