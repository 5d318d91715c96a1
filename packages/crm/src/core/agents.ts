/** Fetches agent metadata and lists the available agents. */
import { setTimeout as sleep } from 'node:timers/promises';
import {
  fail,
  type Instant,
  instantAfter,
  milliseconds,
  monotonicNow,
  nearestWord,
  ok,
  type Result,
} from '@holdfast/base';
import { childElements, everyElement, firstChild, parseXml, type XmlElement } from '@holdfast/cib';
import type { RpcFault } from '@holdfast/ipc';
import { explainGlueAgent } from './glue-agents.ts';
import { rememberPrivateNames } from './cib/private-parameters.ts';
import { callDaemonFromShell, type CrmShell, printShellInfo } from './shell.ts';

export type ShellAgentParameter = {
  readonly name: string;
  readonly isRequired: boolean;
  /** Former names of the parameter that the agent still accepts. */
  readonly oldNames: readonly string[];
  /** The type that the agent declares: `string`, `integer`, `boolean`, `select`, …. */
  readonly type: string;
  readonly fallback: string | undefined;
  readonly meaning: string;
  /** The agent's long description of the parameter. */
  readonly description: string;
  /** The allowed values of a `select` parameter. */
  readonly choices: readonly string[];
};

export type ShellAgentMetadata = {
  readonly name: string;
  readonly summary: string;
  readonly description: string;
  readonly parameters: readonly ShellAgentParameter[];
  readonly actions: readonly Readonly<Record<string, string>>[];
};

type MetadataAnswer = Promise<Result<ShellAgentMetadata, RpcFault>>;
/** `until` is absent while the query is in progress. */
type RememberedMetadata = { readonly answer: MetadataAnswer; readonly until?: Instant };

/**
 * Cache lifetime. It is long enough to cover loading a large file, but short enough that changes to an agent are
 * picked up while a shell is open.
 */
const REMEMBERED_FOR = milliseconds(10_000);
/** Metadata cache. Each request executes the agent, and a file may use the same agent for all its resources. */
const rememberedByShell = new WeakMap<CrmShell, Map<string, RememberedMetadata>>();

/**
 * Returns the metadata of an agent such as `ocf:heartbeat:IPaddr2`. For an unknown agent, the error suggests a
 * similar one.
 */
export async function fetchAgentMetadata(shell: CrmShell, agent: string): MetadataAnswer {
  const remembered = rememberedByShell.get(shell) ?? new Map<string, RememberedMetadata>();
  rememberedByShell.set(shell, remembered);
  const known = remembered.get(agent);
  if (known !== undefined && monotonicNow() < (known.until ?? Infinity)) return known.answer;
  const answer = askForMetadata(shell, agent);
  remembered.set(agent, { answer });
  const read = await answer.finally(() => remembered.delete(agent));
  if (read.ok)
    remembered.set(agent, { answer, until: instantAfter(monotonicNow(), REMEMBERED_FOR) });
  return read;
}

const AGENT_WAIT_MS_MAX = 120_000;
const AGENT_RETRY_MS = 200;

/** Waits until a daemon that has just started can describe the agent. The next query reports any remaining error. */
export async function awaitAgent(shell: CrmShell, agent: string): Promise<void> {
  const end = monotonicNow() + AGENT_WAIT_MS_MAX;
  for (let tries = 0; monotonicNow() < end; tries += 1) {
    const answer = await fetchAgentMetadata(shell, agent);
    if (answer.ok || answer.fault.code !== 'not-ready') return;
    if (tries === 0) printShellInfo(shell, `waiting for ${agent} to load`);
    await sleep(AGENT_RETRY_MS);
  }
}

/**
 * Returns true if the shell should query the local agents directly. This is the case if the user is root and the
 * daemon is unreachable, for example because it has never been started.
 */
function isForThisHost(answer: Result<unknown, RpcFault>): boolean {
  return !answer.ok && answer.fault.code === 'unreachable' && process.geteuid?.() === 0;
}

/** Local queries run one at a time, because each of them starts processes. */
let lastLocalQuery: Promise<unknown> = Promise.resolve();

async function askForMetadata(shell: CrmShell, agent: string): MetadataAnswer {
  const answer = await callDaemonFromShell(shell, 'agent.metadata', { agent });
  if (answer.ok) {
    rememberPrivateNames(shell, agent, answer.value.xml);
    return readAgentMetadata(agent, answer.value.xml);
  }
  if (answer.fault.code === 'unknown-agent') return explainUnknown(shell, agent);
  if (!isForThisHost(answer)) return answer;
  const local = lastLocalQuery.then(() => askThisHost(shell, agent));
  lastLocalQuery = Promise.allSettled([local]);
  return local;
}

async function askThisHost(shell: CrmShell, agent: string): MetadataAnswer {
  const { readLocalAgentMetadata } = await import('../host/local-agents.ts');
  const xml = await readLocalAgentMetadata(shell.options.root, agent);
  if (!xml.ok) return fail({ code: 'not-ready', message: xml.fault });
  if (xml.value === undefined) return explainUnknown(shell, agent);
  rememberPrivateNames(shell, agent, xml.value);
  return readAgentMetadata(agent, xml.value);
}

async function explainUnknown(shell: CrmShell, agent: string): MetadataAnswer {
  const [standard = ''] = agent.split(':');
  const listed = await fetchAgentNames(shell, standard);
  const message =
    (await whyBroken(shell, agent)) ?? whyUnknown(agent, listed.ok ? listed.value : []);
  return fail({ code: 'unknown-agent', message });
}

/** Returns the reason why the agent's file is unusable, or undefined if no such file is known. */
async function whyBroken(shell: CrmShell, agent: string): Promise<string | undefined> {
  const [standard = '', ...rest] = agent.split(':');
  if (standard !== 'ocf' && standard !== 'stonith') return undefined;
  const type = rest.at(-1) ?? '';
  const broken = await fetchBrokenAgents(shell);
  const own = broken.find(({ path }) => path.split(/[/.]/).includes(type));
  return own === undefined ? undefined : `${agent} cannot be used: ${own.reason} (${own.path})`;
}

function whyUnknown(agent: string, known: readonly string[]): string {
  const [standard = ''] = agent.split(':');
  if (known.includes(agent)) {
    const words = standard === 'stonith' ? '-o metadata' : 'meta-data';
    return `${agent} is installed, but did not provide metadata; run it with "${words}" to see why`;
  }
  const explained = explainGlueAgent(agent);
  if (explained !== undefined) return explained;
  const near = nearestAgent(agent, known);
  const hint =
    near === undefined
      ? `"crm ra list ${standard}" lists the available agents.`
      : `Did you mean ${near}?`;
  return `there is no agent ${agent} on this node. ${hint}`;
}

/**
 * Returns an agent of the same type from another provider, or else the agent with the closest name, preferably from
 * the same provider.
 */
function nearestAgent(agent: string, known: readonly string[]): string | undefined {
  const typeOf = (name: string): string => name.split(':').at(-1) ?? '';
  const type = typeOf(agent);
  const exact = known.find((each) => typeOf(each) === type);
  if (exact !== undefined) return exact;
  const provider = agent.slice(0, agent.length - type.length);
  const siblings = known.filter((each) => each.startsWith(provider));
  const near = nearestWord(type, siblings.map(typeOf));
  return near === undefined ? nearestWord(agent, known) : `${provider}${near}`;
}

/** Returns the full names of all agents of a class (`ocf:heartbeat:IPaddr2`, `systemd:nginx`). */
export async function fetchAgentNames(
  shell: CrmShell,
  standard: string,
  provider?: string,
): Promise<Result<readonly string[], RpcFault>> {
  const params = { class: standard, ...(provider === undefined ? {} : { provider }) };
  const answer = await callDaemonFromShell(shell, 'agent.list', params);
  if (!answer.ok && !isForThisHost(answer)) return answer;
  const agents = answer.ok
    ? answer.value.agents
    : await (await import('../host/local-agents.ts')).listLocalAgents(shell.options.root, params);
  const prefix = provider === undefined ? `${standard}:` : `${standard}:${provider}:`;
  return ok(agents.map((name) => (name.startsWith(`${standard}:`) ? name : `${prefix}${name}`)));
}

export type BrokenShellAgent = { readonly path: string; readonly reason: string };

/** Returns the agent files that could not be loaded, or an empty list if the daemon cannot report them. */
export async function fetchBrokenAgents(shell: CrmShell): Promise<readonly BrokenShellAgent[]> {
  const answer = await callDaemonFromShell(shell, 'agent.broken', {});
  if (answer.ok) return answer.value.broken;
  if (!isForThisHost(answer)) return [];
  const { withLocalAgents } = await import('../host/local-agents.ts');
  return withLocalAgents(shell.options.root, ({ brokenAgents }) => brokenAgents(), { plugins: [] });
}

/** Expands a bare type (`Dummy`) to a full OCF name, preferring the heartbeat provider. */
export async function resolveAgentType(shell: CrmShell, type: string): Promise<string> {
  const known = await fetchAgentNames(shell, 'ocf');
  const usual = `ocf:heartbeat:${type}`;
  if (!known.ok || known.value.includes(usual)) return usual;
  return known.value.find((each) => each.endsWith(`:${type}`)) ?? usual;
}

export function readAgentMetadata(name: string, xml: string): Result<ShellAgentMetadata, RpcFault> {
  const parsed = parseXml(xml.replace(/<!DOCTYPE[^>]*>/, ''));
  if (!parsed.ok) {
    return fail({
      code: 'garbled',
      message: `the metadata of ${name} is not valid XML: ${parsed.fault.what}`,
    });
  }
  const root = parsed.value;
  const parameters = firstChild(root, 'parameters');
  const actions = firstChild(root, 'actions');
  return ok({
    name,
    // Fence agents provide `shortdesc` as an attribute.
    summary: textOf(firstChild(root, 'shortdesc')) || (root.attributes['shortdesc'] ?? ''),
    description: textOf(firstChild(root, 'longdesc')),
    parameters: parameters === undefined ? [] : readParameters(parameters),
    actions:
      actions === undefined
        ? []
        : childElements(actions, 'action').map(({ attributes }) => attributes),
  });
}

/**
 * Reads the parameters with their old names, which are marked in two ways. Fence agents set `deprecated` on the old
 * parameter and `obsoletes` on the new one. In OCF 1.1, an element inside the old parameter names the new one.
 */
function readParameters(parameters: XmlElement): readonly ShellAgentParameter[] {
  const all = childElements(parameters, 'parameter');
  return all.map((parameter) => {
    const { name = '', obsoletes = '' } = parameter.attributes;
    const replaced = all.filter((each) => replacementOf(each) === name);
    const oldNames = [
      ...obsoletes.split(/[\s,]+/).filter((each) => each !== ''),
      ...replaced.map(({ attributes }) => attributes['name'] ?? ''),
    ];
    return { ...readParameter(parameter), oldNames };
  });
}

function replacementOf(parameter: XmlElement): string | undefined {
  return firstChild(firstChild(parameter, 'deprecated'), 'replaced-with')?.attributes['name'];
}

function isYes(text: string | undefined): boolean {
  return /^(1|true|yes)$/i.test(text ?? '');
}

function readParameter(parameter: XmlElement): Omit<ShellAgentParameter, 'oldNames'> {
  const content = firstChild(parameter, 'content');
  const { name = '', required, deprecated } = parameter.attributes;
  const isDeprecated = isYes(deprecated) || firstChild(parameter, 'deprecated') !== undefined;
  return {
    name,
    isRequired: isYes(required) && !isDeprecated,
    type: content?.attributes['type'] ?? 'string',
    fallback: content?.attributes['default'],
    meaning: textOf(firstChild(parameter, 'shortdesc')),
    description: textOf(firstChild(parameter, 'longdesc')),
    choices: [...everyElement(parameter)]
      .filter((each) => each.name === 'option' && each.attributes['value'] !== undefined)
      .map((each) => each.attributes['value'] ?? ''),
  };
}

function textOf(found: XmlElement | undefined): string {
  const texts =
    found?.children.flatMap((child) => (child.kind === 'text' ? [child.text] : [])) ?? [];
  return texts.join('').trim().replace(/\s+\n/g, '\n');
}
