/** Lists the agents installed on this node and shows their metadata. */
import { fail, ok, type Result } from '@holdfast/base';
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { xmlResult, xmlTextElement } from '../pacemaker-result.ts';
import { toolSuccess } from '../tool.ts';
import {
  type CrmResourceCall,
  crmResourceFailure,
  type CrmResourceVerb,
  isXmlWanted,
} from './verb.ts';

const STANDARDS = ['ocf', 'lsb', 'service', 'systemd', 'stonith'];

export const crmResourceListStandards: CrmResourceVerb = function* (resourceCall) {
  const attributes = { name: 'standards', count: String(STANDARDS.length) };
  return listed(resourceCall, { tag: 'list', itemTag: 'item', attributes }, STANDARDS);
};

export const crmResourceListProviders: CrmResourceVerb = function* (resourceCall, agent) {
  const isMeant = (name: string): boolean => agent === undefined || name.endsWith(`:${agent}`);
  const names = yield* agentNames(resourceCall.call, { class: 'ocf' }, (name) =>
    isMeant(name) ? name.split(':')[1] : undefined,
  );
  if (!names.ok) return names.fault;
  const attributes = agent === undefined ? { standard: 'ocf' } : { for: agent };
  return listed(resourceCall, { tag: 'providers', itemTag: 'provider', attributes }, names.value);
};

/** Lists the agents of a class or provider, such as `ocf`, `ocf:heartbeat` or `stonith`. */
export const crmResourceListAgents: CrmResourceVerb = function* (resourceCall, wanted = '') {
  const [standard = '', provider] = wanted.split(':');
  const ofProvider = provider === undefined ? {} : { provider };
  const names = yield* agentNames(resourceCall.call, { class: standard, ...ofProvider }, (name) =>
    name.split(':').at(-1),
  );
  if (!names.ok) return names.fault;
  const attributes = { standard, ...ofProvider };
  return listed(resourceCall, { tag: 'agents', itemTag: 'agent', attributes }, names.value);
};

type XmlList = {
  readonly tag: string;
  readonly itemTag: string;
  readonly attributes: XmlElement['attributes'];
};

function listed(resourceCall: CrmResourceCall, xml: XmlList, names: readonly string[]): ToolResult {
  if (!isXmlWanted(resourceCall)) return toolSuccess(names.map((name) => `${name}\n`).join(''));
  const items = names.map((name) => xmlTextElement(xml.itemTag, name));
  return xmlResult(resourceCall.call, [newXmlElement(xml.tag, xml.attributes, items)]);
}

function* agentNames(
  call: ToolCall,
  question: { readonly class: string; readonly provider?: string },
  nameOf: (agent: string) => string | undefined,
): ToolSteps<Result<readonly string[], ToolResult>> {
  const answer = yield* ask('agent.list', question);
  if (!answer.ok)
    return fail(crmResourceFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message));
  const names = answer.value.agents.map(nameOf).filter((name) => name !== undefined);
  if (names.length > 0) return ok([...new Set(names)].sort());
  const provider = question.provider === undefined ? '' : ` and provider '${question.provider}'`;
  const sentence = `No agents found for standard '${question.class}'${provider}`;
  return fail(crmResourceFailure(call, CRM_EXIT.error, sentence));
}

export const crmResourceShowMetadata: CrmResourceVerb = function* (resourceCall, agent = '') {
  const { call } = resourceCall;
  const answer = yield* ask('agent.metadata', { agent });
  if (!answer.ok)
    return crmResourceFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
  const { xml } = answer.value;
  if (isXmlWanted(resourceCall)) return xmlResult(call, [xmlTextElement('metadata', xml)]);
  return toolSuccess(xml.endsWith('\n') ? xml : `${xml}\n`);
};
