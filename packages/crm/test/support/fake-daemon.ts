/** A fake daemon without a cluster. It stores one CIB, provides a few agents, and responds on a real socket. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fail, ok, type Result } from '@holdfast/base';
import {
  applyCibChange,
  changeChild,
  cibChangeBetween,
  describeCibChangeConflict,
  newXmlElement,
  emptyCib,
  firstChild,
  formatXml,
  parseXml,
  setNodeAttribute,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import {
  type AttributeRecord,
  type CibVersionRecord,
  type ClusterStatus,
  type FenceRace,
  type FenceRecord,
  type FencingStatus,
  type MethodName,
  type Methods,
  type RpcFault,
  serve,
  type RpcStopProgress,
} from '@holdfast/ipc';
import type { Test } from 'tap';
import { nodeName } from '@holdfast/base';
import { isMissingFenceMeans, newCibFaults, verifyCibWithFencing } from '@holdfast/fencing';
import { metadata, PARAMETERS, SHOP_METADATA, SLOW_METADATA } from './fake-agents.ts';
import { findingsOf, READY } from './fake-findings.ts';
import { PAIR_STATUS } from './pair-status.js';

/** An agent that is installed but provides no metadata. */
const MUTE = 'stonith:fence_mute';

export type FakeDaemon = {
  /** The successive responses to `rehearsal.follow`. */
  rehearsal?: Methods['rehearsal.follow']['result'][];
  /** The number of metadata queries that fail before the agents have loaded. */
  loadingQueries?: number;
  readonly path: string;
  cib: XmlElement;
  epoch: number;
  isDurable: boolean;
  /** If undefined, the findings are derived from the other fields. */
  findings?: Methods['cluster.findings']['result']['findings'];
  failover?: Methods['cluster.readiness']['result'];
  preflight?: Result<Methods['resource.preflight']['result'], RpcFault>;
  cost?: Methods['node.forecast']['result'];
  /** Whether the ring is encrypted, so that it can distribute secrets. */
  takesSecrets: boolean;
  /** Whether to behave like release 0.1.0, which does not support cleaning up only failed resources. */
  isOld: boolean;
  /** Whether a change is waiting for confirmation. */
  isUnconfirmed: boolean;
  /** Earlier configurations, newest first. */
  versions: readonly { readonly record: CibVersionRecord; readonly cib: XmlElement }[];
  /** Stored decisions, newest first. */
  decisions: readonly Methods['decision.query']['result'][];
  /** Called before a change is checked, so that a test can simulate a concurrent change. */
  beforeReplace: () => void;
  /** Returns the reason why the request fails. */
  armWatchdog?: (params: Methods['watchdog.arm']['params']) => string | undefined;
  readonly asked: { readonly method: string; readonly params: unknown }[];
  refusals: Methods['cib.refusals']['result']['refusals'];
  arbitrator?: Methods['quorum.device']['result']['device'];
  fences: FenceRecord[];
  fencing: FencingStatus;
  race: FenceRace;
  /** Successive responses that report what a stopping node is waiting for. */
  stopping: RpcStopProgress[];
  /** Duration of `cluster.stop` in milliseconds. */
  stopMs: number;
  status: ClusterStatus;
  attributes: readonly AttributeRecord[];
  brokenAgents: readonly { readonly path: string; readonly reason: string }[];
  reload: Methods['corosync.reload']['result'];
};

export function withNodes(cib: XmlElement, ...names: readonly string[]): XmlElement {
  const nodes = names.map((uname, index) =>
    newXmlElement('node', { id: String(index + 1), uname }),
  );
  return changeChild(cib, 'configuration', (configuration) =>
    changeChild(configuration, 'nodes', (section) => withChildren(section, nodes)),
  );
}

/** Returns `cib` with its status section replaced by `xml`. */
export function withStatus(cib: XmlElement, xml: string): XmlElement {
  const parsed = parseXml(xml);
  if (!parsed.ok) throw new Error(parsed.fault.what);
  const status = parsed.value;
  return changeChild(cib, 'status', () => status);
}

type Outcome<Name extends MethodName> = Result<Methods[Name]['result'], RpcFault>;
type Reply<Name extends MethodName> = Outcome<Name> | Promise<Outcome<Name>>;
type Answers = {
  readonly [Name in MethodName]?: (params: Methods[Name]['params']) => Reply<Name>;
};

export async function fakeDaemon(
  t: Pick<Test, 'teardown'>,
  cib: XmlElement = withNodes(emptyCib(), 'haone', 'hatwo'),
): Promise<FakeDaemon> {
  const directory = await mkdtemp(join(tmpdir(), 'holdfast-crm-'));
  const daemon: FakeDaemon = {
    path: join(directory, 'a.sock'),
    cib,
    epoch: 1,
    isDurable: true,
    takesSecrets: false,
    isOld: false,
    isUnconfirmed: false,
    versions: [],
    decisions: [],
    beforeReplace: () => undefined,
    asked: [],
    refusals: [],
    fences: [],
    fencing: { targets: [], paths: [] },
    race: { cuts: [], notes: [] },
    stopping: [],
    stopMs: 0,
    status: PAIR_STATUS,
    attributes: [],
    brokenAgents: [],
    reload: { outcome: '', changes: [], warnings: [] },
  };
  const answers = answersOf(daemon);
  const server = await serve({
    path: daemon.path,
    handler: (method, params) => {
      daemon.asked.push({ method, params });
      const unknown = fail({
        code: 'unknown-method',
        message: `There is no method ${method}.`,
      } as const);
      return Promise.resolve(answers[method]?.(params) ?? unknown);
    },
  });
  t.teardown(async () => {
    await server.close();
    await rm(directory, { recursive: true, force: true });
  });
  return daemon;
}

function changedConfiguration(
  cib: XmlElement,
  { before, after }: Methods['cib.verify']['params'],
): Result<XmlElement, RpcFault> {
  const [from, to] = [parseXml(before), parseXml(after)];
  const current = firstChild(cib, 'configuration');
  if (!from.ok || current === undefined) throw new Error('no configuration');
  if (!to.ok) return fail({ code: 'invalid', message: `not XML: ${to.fault.what}` });
  const changed = applyCibChange(current, cibChangeBetween(from.value, to.value));
  if (changed.ok) return changed;
  return fail({ code: 'stale', message: describeCibChangeConflict(changed.fault) });
}

function answersOf(daemon: FakeDaemon): Answers {
  let hasLeft = false;
  const version = (): string => `0.${String(daemon.epoch)}.0`;
  const accept = (): Result<Methods['cib.replace']['result'], RpcFault> => {
    daemon.epoch += 1;
    const storedOn = daemon.isDurable ? ['haone', 'hatwo'] : ['haone'];
    return ok({ version: version(), storedOn, durable: daemon.isDurable, warnings: [] });
  };
  const put = (configuration: XmlElement): ReturnType<typeof accept> => {
    const next = changeChild(daemon.cib, 'configuration', () => configuration);
    const wrong = verifyCibWithFencing(next).filter(
      (fault) => fault.severity === 'error' && !isMissingFenceMeans(fault),
    );
    if (wrong[0] !== undefined) return fail({ code: 'invalid', message: wrong[0].what });
    daemon.cib = next;
    return accept();
  };
  return {
    'cib.query': () => ok({ xml: formatXml(daemon.cib), version: version() }),
    'resource.preflight': () => daemon.preflight ?? ok({ records: [], unanswered: [] }),
    'cib.confirm': () => {
      if (daemon.isUnconfirmed) return accept();
      return ok({ version: version(), storedOn: [], durable: true, warnings: [] });
    },
    'cib.history': () => ok({ versions: daemon.versions.map(({ record }) => record) }),
    'cib.refusals': () => ok({ refusals: daemon.refusals }),
    'cib.refused': () => ok({ outcome: 'recorded' }),
    'cib.version': ({ name }) => {
      const found = daemon.versions.find(({ record }) => record.name === name);
      return found === undefined
        ? fail({ code: 'invalid', message: `this node has no version "${name}"` })
        : ok({ name, xml: formatXml(found.cib) });
    },
    'cib.replace': ({ base, xml }) => {
      daemon.beforeReplace();
      if (base !== version())
        return fail({ code: 'stale', message: `the configuration is now ${version()}` });
      const parsed = parseXml(xml);
      return parsed.ok ? put(parsed.value) : fail({ code: 'invalid', message: parsed.fault.what });
    },
    'cib.change': (texts) => {
      daemon.beforeReplace();
      const changed = changedConfiguration(daemon.cib, texts);
      return changed.ok ? put(changed.value) : changed;
    },
    'cib.verify': (texts) => {
      const changed = changedConfiguration(daemon.cib, texts);
      if (!changed.ok) return changed;
      const next = changeChild(daemon.cib, 'configuration', () => changed.value);
      return ok({ faults: newCibFaults(daemon.cib, next) });
    },
    'node.attribute': ({ node, name, value, lifetime }) => {
      const nodes = firstChild(firstChild(daemon.cib, 'configuration'), 'nodes');
      const entry = nodes?.children.find(
        (child) => child.kind === 'element' && child.attributes['uname'] === node,
      );
      if (entry?.kind !== 'element')
        return fail({ code: 'unknown-node', message: `there is no node ${node}` });
      const id = entry.attributes['id'] ?? '';
      if (lifetime === 'forever')
        daemon.cib = setNodeAttribute(daemon.cib, { node: nodeName(node), id, name, value });
      return accept();
    },
    'attribute.update': () => ok({ outcome: 'done' }),
    'attribute.query': () => ok({ attributes: daemon.attributes }),
    'attribute.refresh': () => ok({ outcome: 'done' }),
    'resource.cleanup': ({ onlyFailed }) =>
      daemon.isOld && onlyFailed !== undefined
        ? fail({ code: 'invalid', message: 'it must NOT have additional properties (onlyFailed)' })
        : accept(),
    'ticket.change': () => ok({ warnings: [] }),
    'resource.fail': () => ok({ outcome: 'done' }),
    'resource.secret': () =>
      daemon.takesSecrets
        ? ok({ outcome: '' })
        : fail({ code: 'unsupported', message: 'nothing is sealed' }),
    'resource.log': () => ok({ parts: [] }),
    'rehearsal.plan': () => ok({ rounds: [] }),
    'watchdog.arm': (params) => {
      const message = daemon.armWatchdog?.(params);
      return message === undefined
        ? ok({ outcome: 'armed', wasArmed: true })
        : fail({ code: 'failed', message });
    },
    'rehearsal.start': () => ok({ id: daemon.rehearsal === undefined ? null : 'rehearsal' }),
    'rehearsal.follow': () => ok(daemon.rehearsal?.shift() ?? { steps: [], result: null }),
    'alert.test': () => ok({ results: [] }),
    'resource.run': () => ok({ rc: 0, reason: '', output: '' }),
    'fence.request': ({ node, action }) => ok({ outcome: `${action} of ${node} succeeded` }),
    'fence.confirm': ({ node }) => ok({ outcome: `${node} is taken for off` }),
    'fence.drill': ({ node, device = 'every device', really }) =>
      ok({ outcome: `${node} by ${device}: ${really ? 'cycled' : 'asked'}` }),
    'fence.status': () => ok(daemon.fencing),
    'cluster.readiness': () => ok(daemon.failover ?? READY),
    'cluster.findings': () => ok({ findings: daemon.findings ?? findingsOf(daemon) }),
    'node.forecast': () => ok(daemon.cost ?? { losesQuorum: false, lost: [], causes: [] }),
    'node.devices': () => ok({ watchdog: null, sbd: [], drbd: [] }),
    'node.statistics': () =>
      ok({ members: [], decisions: {}, lastFailover: null, replicaLags: [] }),
    'node.serving': () => ok({ isViewValid: true, leaving: [] }),
    'fence.race': () => ok(daemon.race),
    'fence.history': () => ok({ entries: daemon.fences }),
    'cluster.status': () =>
      hasLeft ? fail({ code: 'unreachable', message: 'it has ended' }) : ok(daemon.status),
    'quorum.device': () => ok({ device: daemon.arbitrator ?? null }),
    'quorum.unblock': () => ok({ outcome: 'waiting for absent nodes is over' }),
    'quorum.expect': ({ votes }) => ok({ outcome: `expected votes are ${votes}` }),
    'corosync.reload': ({ dry }) =>
      ok({ ...daemon.reload, outcome: dry ? 'nothing was changed' : 'reloaded' }),
    'cluster.stop': async () => {
      await setTimeout(daemon.stopMs);
      hasLeft = true;
      return ok({ outcome: 'left the cluster' });
    },
    'cluster.stopping': () => ok(daemon.stopping.shift() ?? { waitsFor: [], escalatesInMs: null }),
    'cluster.waiting': () => ok({ dc: 'haone', wait: null }),
    'agent.units': () =>
      ok({
        warnings: [
          { node: 'hatwo', resource: 'k', code: 'unit-enabled', message: 'it starts at boot' },
        ],
      }),
    'agent.boot': () => ok({ units: ['cron.service', 'two-node-ha-k8s-failover.service'] }),
    'agent.list': ({ class: standard = '' }) =>
      ok({
        agents: [...Object.keys(PARAMETERS), MUTE].filter((name) =>
          name.startsWith(`${standard}:`),
        ),
      }),
    'agent.broken': () => ok({ broken: daemon.brokenAgents }),
    'agent.metadata': ({ agent }) => {
      daemon.loadingQueries = (daemon.loadingQueries ?? 0) - 1;
      if (daemon.loadingQueries >= 0) return fail({ code: 'not-ready', message: 'still loading' });
      if (agent === 'stonith:fence-sbd') return ok({ xml: metadata(agent, ['devices']) });
      if (agent === 'ocf:test:shop') return ok({ xml: SHOP_METADATA });
      if (agent === 'ocf:test:slow') return ok({ xml: SLOW_METADATA });
      const parameters = PARAMETERS[agent];
      if (parameters !== undefined) return ok({ xml: metadata(agent, parameters) });
      return fail({ code: 'unknown-agent', message: `there is no agent ${agent}` });
    },
    'decision.list': () => ok({ decisions: daemon.decisions.map(({ decision }) => decision) }),
    'decision.query': ({ number }) => {
      const found = daemon.decisions.find(({ decision }) => decision.number === number);
      return found === undefined
        ? fail({ code: 'invalid', message: `this node has no decision ${number}` })
        : ok(found);
    },
    explain: ({ subject }) => ok({ lines: [`${subject} is where it is because it was there`] }),
  };
}
