/** Lists the agents installed on this node and shows their metadata. */
import { ask, type ToolCall, type ToolResult, type ToolSteps } from '../call.ts';
import { CRM_EXIT, toolExitCodeOfFault } from '../exit-codes.ts';
import { toolSuccess } from '../tool.ts';
import { crmResourceFailure, type CrmResourceVerb } from './verb.ts';

const STANDARDS = ['ocf', 'lsb', 'service', 'systemd', 'stonith'];

export const crmResourceListStandards: CrmResourceVerb = function* () {
  return toolSuccess(STANDARDS.map((name) => `${name}\n`).join(''));
};

export const crmResourceListProviders: CrmResourceVerb = function* ({ call }, agent) {
  const isMeant = (name: string): boolean => agent === undefined || name.endsWith(`:${agent}`);
  return yield* listNames(call, { class: 'ocf' }, (name) =>
    isMeant(name) ? name.split(':')[1] : undefined,
  );
};

/** Lists the agents of a class or provider, such as `ocf`, `ocf:heartbeat` or `stonith`. */
export const crmResourceListAgents: CrmResourceVerb = function* ({ call }, wanted = '') {
  const [standard = '', provider] = wanted.split(':');
  const question = { class: standard, ...(provider === undefined ? {} : { provider }) };
  return yield* listNames(call, question, (name) => name.split(':').at(-1));
};

function* listNames(
  call: ToolCall,
  question: { readonly class: string; readonly provider?: string },
  nameOf: (agent: string) => string | undefined,
): ToolSteps<ToolResult> {
  const answer = yield* ask('agent.list', question);
  if (!answer.ok)
    return crmResourceFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
  const names = answer.value.agents.map(nameOf).filter((name) => name !== undefined);
  const provider = question.provider === undefined ? '' : ` and provider '${question.provider}'`;
  if (names.length === 0)
    return crmResourceFailure(
      call,
      CRM_EXIT.error,
      `No agents found for standard '${question.class}'${provider}`,
    );
  return toolSuccess(
    [...new Set(names)]
      .sort()
      .map((name) => `${name}\n`)
      .join(''),
  );
}

export const crmResourceShowMetadata: CrmResourceVerb = function* ({ call }, agent = '') {
  const answer = yield* ask('agent.metadata', { agent });
  if (!answer.ok)
    return crmResourceFailure(call, toolExitCodeOfFault(answer.fault), answer.fault.message);
  const { xml } = answer.value;
  return toolSuccess(xml.endsWith('\n') ? xml : `${xml}\n`);
};
