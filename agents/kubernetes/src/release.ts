/** Reconciles the Kubernetes Nodes with the cluster's fencing. */
import { describeFailedCommand, fail, ok, type Result, type Warning } from '@holdfast/agent';
import type { Api, ApiFault } from './api.ts';
import {
  type Change,
  decide,
  type Decision,
  type Host,
  interruptWatch,
  observeNode,
  openWatch,
  type Problem,
  rememberFence,
} from './decision.ts';
import type { Memory } from './memory.ts';
import { matchNodeNames } from './node-names.ts';
import { changeNode, listNodes, readNode } from './node-objects.ts';
import type { KubernetesContext } from './parameters.ts';

export type Reconciliation = {
  readonly context: KubernetesContext;
  readonly memory: Memory;
  readonly api: Api;
  readonly nodeMap: ReadonlyMap<string, string>;
};

/** `isSettled` is false if the next monitor must look again. */
type Finding = { readonly isSettled: boolean; readonly warnings: readonly Warning[] };

const IDLE_MS = 30_000;
/** How long every monitor reads the Nodes after a membership change, to learn new boot IDs. */
const ATTENTIVE_MS = 60_000;
const DAEMON_MS = 3000;
/** Enough for all three changes and a few conflicts with the node controller. */
const STEPS_MAX = 8;

/** Reads the hosts from the daemon, and remembers their fencing. */
export async function trackHosts(
  context: KubernetesContext,
  memory: Memory,
): Promise<Result<readonly Host[], string>> {
  const ran = await context.run(['stonith_admin', '--stopped-hosts'], { timeoutMs: DAEMON_MS });
  if (ran.code !== 0)
    return fail(`stonith_admin --stopped-hosts failed: ${describeFailedCommand(ran)}`);
  const hosts = (JSON.parse(ran.stdout) as readonly Host[]).map((host): Host =>
    host.stoppedBy?.method === 'watchdog' && !context.parameters.trust_watchdog
      ? { node: host.node, isMember: host.isMember }
      : host,
  );
  for (const host of hosts)
    memory.nodes.set(host.node, rememberFence(memory.nodes.get(host.node) ?? {}, host));
  if (memory.hosts?.text !== ran.stdout) {
    memory.hosts = { text: ran.stdout, changedAtMs: context.monotonicNow() };
    memory.nodeCheck = undefined;
  }
  return ok(hosts);
}

export function interruptWatches({ nodes }: Memory): void {
  for (const [name, node] of nodes) nodes.set(name, interruptWatch(node));
}

export async function reconcileNodes(
  run: Reconciliation,
  hosts: readonly Host[],
): Promise<readonly Warning[]> {
  const { context, memory } = run;
  const nowMs = context.monotonicNow();
  if (memory.nodeCheck !== undefined && nowMs < memory.nodeCheck.dueAtMs)
    return memory.nodeCheck.warnings;
  const results = await reconcileAll(run, hosts);
  const findings = results.flatMap((each) => (each.ok ? [each.value] : []));
  const [fault] = results.flatMap((each) => (each.ok ? [] : [each.fault]));
  if (fault !== undefined) {
    interruptWatches(memory);
    findings.push({ isSettled: false, warnings: [apiWarning(context, fault)] });
  }
  const isIdle =
    findings.every(({ isSettled }) => isSettled) &&
    nowMs - (memory.hosts?.changedAtMs ?? nowMs) > ATTENTIVE_MS;
  const warnings = findings.flatMap((each) => each.warnings);
  memory.nodeCheck = { dueAtMs: isIdle ? nowMs + IDLE_MS : 0, warnings };
  return warnings;
}

async function reconcileAll(
  run: Reconciliation,
  hosts: readonly Host[],
): Promise<readonly Result<Finding, ApiFault>[]> {
  const nodes = await listNodes(run.api);
  if (!nodes.ok) return [nodes];
  const names = matchNodeNames(
    hosts.map(({ node }) => node),
    nodes.value.map(({ name }) => name),
    run.nodeMap,
  );
  // A taint must be lifted even if its node has since been removed from the cluster or from node_map.
  const orphans = nodes.value.filter(
    ({ name, hasRelease }) => hasRelease && ![...names.values()].includes(name),
  );
  return Promise.all([
    ...hosts.map(async (host) => {
      const name = names.get(host.node);
      if (name !== undefined) return reconcileNode(run, host, name);
      const message = `no single Kubernetes node matches ${host.node}, so its Pods would not be released; join it to Kubernetes, or set node_map`;
      return ok({ isSettled: true, warnings: [{ code: 'unknown-node', message }] });
    }),
    ...orphans.map(({ name }) =>
      reconcileNode({ ...run, memory: { nodes: new Map() } }, { node: name, isMember: true }, name),
    ),
  ]);
}

/** Reads the Node again after every change, so that each step rests on evidence that is newer than the one before. */
async function reconcileNode(
  { context, memory, api }: Reconciliation,
  host: Host,
  name: string,
): Promise<Result<Finding, ApiFault>> {
  let last: Change | undefined;
  for (let step = 0; step < STEPS_MAX; step += 1) {
    const before = memory.nodes.get(host.node) ?? {};
    const fence = openWatch(before)?.fence.id;
    const reading = await readNode(
      api,
      name,
      ({ taint, isReady }) =>
        fence !== undefined && (taint === 'none' || isReady || last === 'taint'),
    );
    if (!reading.ok) return reading;
    const { facts } = reading.value;
    const known = observeNode(before, facts, context.monotonicNow());
    memory.nodes.set(host.node, known);
    const decision = decide(host, known, facts, context.monotonicNow());
    if (!isChange(decision)) {
      const isSettled =
        [fence, facts.release].every((each) => each === undefined) && decision === 'none';
      return ok({ isSettled, warnings: nodeWarnings(decision, host.node, name) });
    }
    last = decision;
    const changed = await changeNode(api, reading.value, decision, { fence, nowMs: context.now() });
    if (changed.ok) context.log('notice', `Kubernetes node ${name}: ${CHANGES[decision]}`);
    else if (changed.fault.status !== 409) return changed;
  }
  return ok({ isSettled: false, warnings: [] });
}

const CHANGES: Readonly<Record<Change, string>> = {
  taint: 'added the out-of-service taint, because the node was fenced',
  'mark-not-ready': 'set Ready to False, which releases its Pods and volumes',
  lift: 'ended the release of its Pods',
};

function isChange(decision: Decision): decision is Change {
  return decision in CHANGES;
}

function nodeWarnings(
  decision: Exclude<Decision, Change>,
  host: string,
  name: string,
): readonly Warning[] {
  if (decision === 'none' || decision === 'wait') return [];
  const reasons: Record<Problem, string> = {
    'not-ready': `check the kubelet and the Pod network on ${host}; its Pods are released only if it is fenced`,
    'not-fenced': `its Pods are not released, because ${host} may still be running them; if it is off, run: crm fence confirm ${host}`,
    'kubelet-listening': `its kubelet is running but has not reached the API since ${host} was fenced; repair the kubelet, or stop it to release the Pods`,
  };
  const code = decision === 'not-ready' ? 'node-not-ready' : 'pods-not-released';
  return [{ code, message: `Kubernetes node ${name} is not ready: ${reasons[decision]}` }];
}

function apiWarning({ parameters }: KubernetesContext, { status, message }: ApiFault): Warning {
  const text = `cannot release the Pods of a fenced node: ${message}`;
  return status === 401 || status === 403 || status === 422
    ? {
        code: 'credential-rejected',
        message: `${text}; check the credential in ${parameters.kubeconfig}`,
      }
    : { code: 'api-unavailable', message: text };
}
