/**
 * Serves client requests. Queries are answered directly from the node's state; changes are multicast in the agreed
 * order.
 */
import { fail, formatAgentName, instant, nodeName, ok, type Result } from '@holdfast/base';
import {
  firstChild,
  formatCib,
  formatCibVersion,
  formatXml,
  newXmlElement,
  type XmlElement,
} from '@holdfast/cib';
import type { Caller, Handler, MethodName, Methods, RpcFault } from '@holdfast/ipc';
import { readNodeMachine, readNodeShutdown } from '@holdfast/node';
import { type Runners, unitsAtBoot } from '@holdfast/runners';
import {
  type ApiAccess,
  apiAccessOf,
  apiSizeRefusal,
  isRestrictedCaller,
} from './access/access.ts';
import { parseApiChange } from './configuration/changes.ts';
import {
  changeApiConfiguration,
  replaceApiConfiguration,
  requestApiChange,
  setApiNodeAttribute,
} from './configuration/commits.ts';
import { apiAttributes, attributeRequestOf } from './attributes.ts';
import { apiCibHistory, apiCibVersion, seeLostConfigurations } from './configuration/versions.ts';
import {
  apiAlertTest,
  apiResourceLog,
  apiDcWait,
  apiUnitWarnings,
  visibleClusterStatus,
} from './diagnostics.ts';
import { apiNodeDevices, apiNodeServing } from './status/node-facts.ts';
import { apiNodeStatistics } from './status/node-statistics.ts';
import { examineMembers } from '../members/preflight.ts';
import { recordTransientOverride } from '../readiness/transient-overrides.ts';
import { apiDepartureCost, apiReadiness } from './status/readiness.ts';
import { apiArmWatchdog } from './watchdog.ts';
import { PATCH_ANSWERS } from './patch.ts';
import { REHEARSAL_ANSWERS } from './rehearsal.ts';
import { apiDecision } from './decisions.ts';
import { verifyChange } from './configuration/check-changes.ts';
import { composeCib } from './configuration/cib-document.ts';
import { directOperation } from './resource-run.ts';
import { readDaemonStatus } from './status/cluster-status.ts';
import { apiFindings } from './status/findings.ts';
import { outcome } from './errors.ts';
import { PrivateParameters } from './access/private-parameters.ts';
import { apiQuorumDevice, reloadCorosyncConf } from './quorum.ts';
import { apiFenceHistory, apiFenceRace, apiFencingStatus, serveFenceDrill } from './fencing.ts';
import { maskMetadataSecrets, redactApiAnswer } from './access/secrets.ts';
import { apiRefusals, recordRefusal } from './configuration/rejected-changes.ts';
import { checkInline, type RequestChecker } from './request-checks.ts';
import { readLogPart } from './log-part.ts';
import { WEB_ANSWERS } from '../web/answers.ts';
import type { WebService } from '../web/service.ts';
import type { NodeDriver } from '../node/driver.ts';
import { changeApiTicket } from './tickets.ts';
import { apiNodeCommand, apiResourceFiles } from './files.ts';
import { apiOutages } from '../outages/recorder.ts';
import { apiServices } from './status/services.ts';

type ApiParts = {
  readonly world: NodeDriver;
  readonly runners: Runners;
  readonly version: string;
  readonly logPath: string;
  readonly web: WebService;
  /** Restricted users have their own thread, so that they cannot delay root or an agent. */
  readonly checkers: Readonly<Record<'full' | 'restricted', RequestChecker>>;
};

/** `ApiParts` plus the context of one request. */
type CallParts = ApiParts & {
  readonly caller: Caller;
  readonly access: ApiAccess;
  readonly privateParameters: PrivateParameters;
  readonly checkInThread: RequestChecker;
  /** Runs in the worker thread if the caller has ACL rules, and inline otherwise. */
  readonly checkAccess: RequestChecker;
  /** The node's state when the request arrived. */
  readonly reading: ReturnType<typeof readNodeMachine>;
};

/** Maximum length of the agent output that is returned. If the output is longer, only its end is kept. */
const OUTPUT_MAX = 65_536;

const NOT_SEALED =
  'cluster traffic is not encrypted (secauth: off), so the secret would be readable on the network';

type Outcome<Name extends MethodName> = Result<Methods[Name]['result'], RpcFault>;
type Reply<Name extends MethodName> = Outcome<Name> | Promise<Outcome<Name>>;
type Answers = {
  readonly [Name in MethodName]: (parts: CallParts, params: Methods[Name]['params']) => Reply<Name>;
};

const ANSWERS: Answers = {
  'cib.query': async ({ access, reading, checkAccess }, { section, withoutStatus = false }) => {
    const whole = composeCib(reading, !withoutStatus);
    const root = (await checkAccess('visibleCib', access, whole)) ?? newXmlElement('cib');
    const shown = section === undefined ? root : (findSection(root, section) ?? root);
    return ok({
      xml: (shown === root ? formatCib : formatXml)(shown),
      version: formatCibVersion(reading.cib.version),
    });
  },
  'cib.history': async ({ world, access, reading }, { isRead }) => {
    if (isRead === true) seeLostConfigurations(world, access);
    return apiCibHistory(await world.parts.disk.currentVersions(), reading.root, access);
  },
  'cib.version': async (parts, { name, isRead }) => {
    if (isRead === true) seeLostConfigurations(parts.world, parts.access);
    return apiCibVersion(await parts.world.parts.disk.currentVersions(), name, parts);
  },
  'cib.confirm': (parts, { user }) => requestApiChange(parts, { kind: 'confirm-changes', user }),
  'cib.replace': replaceApiConfiguration,
  'cib.refusals': ({ world, access }) => ok({ refusals: apiRefusals(world.parts.node, access) }),
  'cib.refused': async ({ world }, { code, reasons, ...about }) => {
    await recordRefusal(world, about, code, reasons);
    return ok({ outcome: 'recorded' });
  },
  'cib.verify': async (parts, texts) => {
    const edited = parseApiChange(texts);
    const faults = edited.ok ? await verifyChange(parts, edited.value) : edited;
    return faults.ok ? ok({ faults: faults.value }) : faults;
  },
  'cib.change': (parts, { before, after, ...about }) => {
    const edited = parseApiChange({ before, after });
    return edited.ok ? changeApiConfiguration(parts, edited.value, about) : edited;
  },
  'node.devices': async ({ world }) => ok(await apiNodeDevices(world)),
  'node.serving': async ({ world }) => ok(await apiNodeServing(world)),
  'node.statistics': ({ world, access }) => ok(apiNodeStatistics(world, access)),
  'node.attribute': setApiNodeAttribute,
  'attribute.update': async ({ world, ...viewer }, params) => {
    const update = await attributeRequestOf(world.parts.node, params, viewer);
    if (!update.ok) return update;
    await recordTransientOverride(world, params);
    return outcome(await world.request({ kind: 'update-attributes', update: update.value }));
  },
  'attribute.query': async ({ world, ...viewer }, { name }) =>
    ok({ attributes: await apiAttributes(world.parts.node, name, viewer) }),
  'attribute.refresh': async ({ world }) =>
    outcome(await world.request({ kind: 'update-attributes', update: { kind: 'refresh' } })),
  'resource.cleanup': (parts, { resource, node, operation, intervalMs = 0, onlyFailed }) =>
    requestApiChange(parts, {
      kind: 'cleanup',
      resource,
      node: node === undefined ? undefined : nodeName(node),
      operation: operation === undefined ? undefined : { task: operation, intervalMs },
      isOnlyFailed: onlyFailed,
    }),
  'resource.fail': async ({ world }, { resource, node }) =>
    outcome(await world.request({ kind: 'fail-resource', resource, node: nodeName(node) })),
  'resource.secret': async ({ world }, { resource, parameter, value, membersOnly }) => {
    const { sealing } = await world.parts.ring.status();
    if (sealing.cipher === 'off') return fail({ code: 'unsupported', message: NOT_SEALED });
    const about = { resource, parameter, value, isForMembers: membersOnly };
    return outcome(await world.request({ kind: 'write-secret', ...about }));
  },
  'resource.run': async ({ world, runners, reading }, params) => {
    const { self } = world.parts.confFile.configured;
    const op = directOperation(reading.cib, self, params);
    if (!op.ok) return op;
    const { rc, reason, output, warnings = [] } = await runners.runDirectly(op.value);
    const messages = warnings.length === 0 ? {} : { warnings: warnings.map((w) => w.message) };
    return ok({ rc, reason, output: output.slice(-OUTPUT_MAX), ...messages });
  },
  'ticket.change': changeApiTicket,
  'resource.log': apiResourceLog,
  'cluster.waiting': apiDcWait,
  'resource.preflight': ({ world }, params) => examineMembers(world, params),
  'resource.files': apiResourceFiles,
  'node.command': apiNodeCommand,
  'agent.units': apiUnitWarnings,
  'alert.test': apiAlertTest,
  'fence.request': async (parts, { node, action }) =>
    outcome(await parts.world.request({ kind: 'fence', node: nodeName(node), action })),
  'fence.drill': (parts, params) => serveFenceDrill(parts.world, params),
  'watchdog.arm': apiArmWatchdog,
  'fence.status': ({ world }) => ok(apiFencingStatus(world.parts.node)),
  'fence.race': ({ world }) => ok(apiFenceRace(world)),
  'fence.confirm': async (parts, { node, user }) =>
    outcome(await parts.world.request({ kind: 'confirm-fenced', node: nodeName(node), by: user })),
  'fence.cleanup': async ({ world }, { node }) =>
    outcome(
      await world.request({
        kind: 'clear-fence-history',
        node: node === undefined ? undefined : nodeName(node),
      }),
    ),
  'fence.history': ({ world }) => ok({ entries: apiFenceHistory(world.parts.node) }),
  'cluster.status': async (parts) =>
    ok(await visibleClusterStatus(parts, (await readDaemonStatus(parts)).cluster)),
  'cluster.findings': apiFindings,
  'cluster.outages': apiOutages,
  'cluster.services': apiServices,
  'cluster.readiness': async (parts, { waitMs }) => ok(await apiReadiness(parts, waitMs)),
  'node.forecast': apiDepartureCost,
  'cluster.stop': async ({ world }, { shutdown }) => {
    const left = outcome(await world.request({ kind: 'stop', shutdown }));
    const record = world.parts.node.controller.clusterShutdown?.record;
    return left.ok && record ? ok({ ...left.value, active: record.active }) : left;
  },
  'cluster.stopping': ({ world }) => {
    const { waits, escalatesInMs } = readNodeShutdown(world.parts.node, instant(world.now()));
    return ok({ waitsFor: waits, escalatesInMs: escalatesInMs ?? null });
  },
  'quorum.device': ({ world, reading }) => ok({ device: apiQuorumDevice(world, reading.quorum) }),
  'quorum.unblock': async ({ world }) => outcome(await world.askQuorum({ kind: 'unblock' })),
  'quorum.expect': async ({ world }, { votes }) =>
    outcome(await world.askQuorum({ kind: 'expect', votes })),
  'corosync.reload': ({ world }, { dry }) => reloadCorosyncConf(world, dry),
  'agent.boot': () => ok({ units: unitsAtBoot() }),
  'agent.list': async ({ runners }, { class: standard, provider }) =>
    ok({ agents: await runners.listAgents(standard, provider) }),
  'agent.broken': async ({ runners }) => ok({ broken: await runners.brokenAgents() }),
  'agent.metadata': async ({ runners, access }, { agent }) => {
    const answer = await runners.queryMetadata(agent);
    if (!answer.ok) return fail({ code: 'not-ready', message: answer.fault });
    const xml = answer.value;
    if (xml !== undefined)
      return ok({ xml: access.kind === 'full' ? xml : maskMetadataSecrets(xml) });
    return fail({
      code: 'unknown-agent',
      message: `this node has no agent ${agent}; crm ra list shows the available agents`,
    });
  },
  'decision.list': async ({ world }) => ok({ decisions: await world.parts.disk.decisions.list() }),
  'decision.query': (parts, { number }) =>
    apiDecision(parts.world.parts.disk.decisions, number, parts),
  'cluster.watch': async ({ world }, { revision, waitMs }) =>
    ok({ revision: await world.changes.next(revision, waitMs) }),
  'log.read': ({ logPath }, params) => readLogPart(logPath, params),
  ...WEB_ANSWERS,
  ...REHEARSAL_ANSWERS,
  ...PATCH_ANSWERS,
  explain: async (parts, { subject }) => ok({ lines: await explain(parts, subject) }),
};

/** Methods that already mask the secrets in the XML that they return. */
const SECRETS_MASKED: ReadonlySet<MethodName> = new Set<MethodName>([
  'cib.query',
  'cib.version',
  'decision.query',
  'agent.metadata',
]);

export function apiHandler(
  parts: ApiParts,
  privateParameters = new PrivateParameters(parts.runners),
): Handler {
  return async (method, params, caller) => {
    if (isRestrictedCaller(caller))
      await privateParameters.load(readNodeMachine(parts.world.parts.node).root);
    const reading = readNodeMachine(parts.world.parts.node);
    const access = apiAccessOf(caller, reading, privateParameters);
    const checkInThread = parts.checkers[access.kind === 'full' ? 'full' : 'restricted'];
    const checkAccess = access.kind === 'rules' ? checkInThread : checkInline;
    const { cib, root } = reading;
    const refusal =
      (access.kind === 'full'
        ? undefined
        : await checkAccess('accessRefusal', access, method, { cib, root })) ??
      apiSizeRefusal(access, reading.root, params);
    if (refusal !== undefined) return fail(refusal);
    const answer = await ANSWERS[method](
      { ...parts, caller, access, reading, privateParameters, checkInThread, checkAccess },
      withCallerName(params, caller),
    );
    if (access.kind === 'full' || SECRETS_MASKED.has(method)) return answer;
    return answer.ok
      ? ok(redactApiAnswer(answer.value, reading.root, access.privateNames))
      : fail(redactApiAnswer(answer.fault, reading.root, access.privateNames));
  };
}

/** Replaces the user name claimed by the client with the user who is identified by the socket. */
function withCallerName<Params>(params: Params, { user }: Caller): Params {
  const hasUser = typeof params === 'object' && params !== null && 'user' in params;
  return user === undefined || !hasUser ? params : { ...params, user: user.name };
}

function findSection(root: XmlElement, section: string): XmlElement | undefined {
  return firstChild(root, section) ?? firstChild(firstChild(root, 'configuration'), section);
}

async function explain(
  { access, reading, checkAccess }: CallParts,
  subject: string,
): Promise<readonly string[]> {
  const { fences, quorum, activity } = reading;
  const cib = await checkAccess('visibleModel', access, { cib: reading.cib, root: reading.root });
  const lines: string[] = [];
  if (!quorum.quorate)
    lines.push(
      `this partition has no quorum (${quorum.totalVotes} of ${quorum.needed} votes needed)`,
    );
  for (const node of cib.status.nodes) {
    for (const { resource, agent, ops } of node.history) {
      if (resource !== subject && node.name !== subject) continue;
      for (const op of ops) {
        lines.push(
          `${node.name}: ${resource} (${formatAgentName(agent)}) ${op.operationKey}: exit code ${op.rc}${op.exitReason === '' ? '' : `, ${op.exitReason}`}`,
        );
      }
    }
  }
  for (const fence of fences.filter(({ target }) => target === subject)) {
    lines.push(`fencing of ${fence.target} by ${fence.origin}: ${fence.state}: ${fence.detail}`);
  }
  return lines.length > 0
    ? lines
    : [`nothing has been recorded about ${subject}; the cluster is ${activity}`];
}
