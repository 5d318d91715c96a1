/** `crm_resource --validate` and `stonith_admin --validate`: let an agent check parameters that are not configured. */
import { type AgentName, fail, formatAgentName, OCF, ok, type Result } from '@holdfast/base';
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import type { RpcResourceRunEnd } from '@holdfast/ipc';
import { historyExitCodeText } from '@holdfast/status';
import { ask, type ToolCall, type ToolResult, type ToolSteps } from './call.ts';
import { CRM_EXIT } from './exit-codes.ts';
import type { GivenOption } from './options.ts';
import { xmlResult, xmlTextElement } from './pacemaker-result.ts';
import { toolFailure } from './tool.ts';

type Options<Name extends string> = {
  readonly given: readonly GivenOption[];
  readonly words: readonly string[];
  readonly text: (name: Name | 'agent' | 'output') => string | undefined;
};

type Parameters = Readonly<Record<string, string>>;

/** Returns the arguments of the form NAME=VALUE, which override a resource's parameters for one call of its agent. */
export function parameterOverrides(words: readonly string[]): Parameters {
  const pairs = words.map((word) => /^([^=]+)=(.*)$/s.exec(word)).filter((pair) => pair !== null);
  return Object.fromEntries(pairs.map(([, name = '', value = '']) => [name, value]));
}

/** Returns the parameters in the caller's `OCF_RESKEY_*` variables, which only an OCF agent reads. */
export function environmentParameters({ environment }: ToolCall, agent: AgentName): Parameters {
  if (agent.class !== 'ocf') return {};
  const pairs = Object.entries(environment).flatMap(([variable, value]) => {
    const name = /^OCF_RESKEY_(?!CRM_meta_|crm_feature_set$)(.+)/.exec(variable)?.[1];
    return name === undefined || value === undefined ? [] : [[name, value] as const];
  });
  return Object.fromEntries(pairs);
}

/** Returns the parameters of `--option` and `--env-option`. */
function* parametersOf(
  call: ToolCall,
  given: readonly GivenOption[],
): ToolSteps<Result<Parameters, ToolResult>> {
  const pairs: (readonly [string, string])[] = [];
  for (const { name, value = '' } of given) {
    if (name === 'option') {
      const at = value.indexOf('=');
      if (at < 1)
        return fail(toolFailure(call, CRM_EXIT.usage, `--option must be NAME=VALUE, not ${value}`));
      pairs.push([value.slice(0, at), value.slice(at + 1)]);
    } else if (name === 'envOption') {
      const variable = `OCF_RESKEY_${value}`;
      const found = yield* ask('environment.read', { name: variable });
      if (found === undefined)
        return fail(toolFailure(call, CRM_EXIT.usage, `the variable ${variable} is not set`));
      pairs.push([value, found]);
    }
  }
  return ok(Object.fromEntries(pairs));
}

export function* stonithAdminValidate(
  call: ToolCall,
  options: Options<never>,
): ToolSteps<ToolResult> {
  const type = options.text('agent');
  if (type === undefined)
    return toolFailure(call, CRM_EXIT.usage, 'specify the agent with --agent');
  const parameters = yield* parametersOf(call, options.given);
  if (!parameters.ok) return parameters.fault;
  const agent = { class: 'stonith', provider: '', type };
  const end = yield* ask('agent.validate', { agent, parameters: parameters.value });
  const isValid = end.rc === OCF.ok;
  const code = isValid ? CRM_EXIT.ok : CRM_EXIT.error;
  if (options.text('output') === 'xml') {
    const attributes = { agent: type, valid: String(isValid) };
    return xmlResult(call, [newXmlElement('validate', attributes, commandElements(end))], { code });
  }
  if (options.given.some(({ name }) => name === 'quiet')) return { code, stdout: '', stderr: '' };
  const stdout = `Validation of ${type} ${isValid ? 'succeeded' : 'failed'}\n`;
  return { code, stdout, stderr: outputOf(end) };
}

export function* crmResourceValidateAgent(
  call: ToolCall,
  options: Options<'class' | 'provider' | 'validate'>,
): ToolSteps<ToolResult> {
  const agent = {
    class: options.text('class') ?? '',
    provider: options.text('provider') ?? '',
    type: options.text('agent') ?? '',
  };
  if (
    agent.class === '' ||
    agent.type === '' ||
    (agent.class === 'ocf') !== (agent.provider !== '')
  ) {
    const sentence = 'specify --class and --agent, and --provider only for the class ocf';
    return toolFailure(call, CRM_EXIT.usage, sentence);
  }
  const given = yield* parametersOf(call, options.given);
  if (!given.ok) return given.fault;
  const level = options.text('validate');
  const overrides = parameterOverrides(options.words);
  const depth = level === undefined ? {} : { OCF_CHECK_LEVEL: level };
  const parameters = {
    ...environmentParameters(call, agent),
    ...given.value,
    ...overrides,
    ...depth,
  };
  const end = yield* ask('agent.validate', { agent, parameters });
  return agentActionResult(
    call,
    { action: 'validate', agent, overrides, end },
    options.text('output') === 'xml',
  );
}

type AgentAction = {
  /** The name of the option, such as `force-check`. */
  readonly action: string;
  readonly agent: AgentName;
  readonly resource?: string;
  readonly overrides: Parameters;
  readonly end: RpcResourceRunEnd;
};

/** Reports the result of an agent that `crm_resource` has called directly. The exit code is the agent's. */
export function agentActionResult(
  call: ToolCall,
  { action, agent, resource, overrides, end }: AgentAction,
  isXml: boolean,
): ToolResult {
  const { rc, reason } = end;
  const message = historyExitCodeText(rc);
  if (!isXml) {
    const what = `${action}${resource === undefined ? '' : ` for ${resource}`} (${formatAgentName(agent)})`;
    const stdout = `Operation ${what} returned ${rc} (${message}${reason === '' ? '' : `: ${reason}`})\n`;
    return { code: rc, stdout, stderr: outputOf({ ...end, reason: '' }) };
  }
  const attributes = {
    ...{ action, class: agent.class, type: agent.type },
    ...(resource === undefined ? {} : { rsc: resource }),
    ...(agent.provider === '' ? {} : { provider: agent.provider }),
  };
  const status = newXmlElement('agent-status', {
    ...{ code: String(rc), message, execution_code: '0', execution_message: 'complete' },
    ...(reason === '' ? {} : { reason }),
  });
  const overridden = Object.entries(overrides).map(([name, value]) =>
    newXmlElement('override', {
      ...(resource === undefined ? {} : { rsc: resource }),
      name,
      value,
    }),
  );
  const children = [newXmlElement('overrides', {}, overridden), status, ...commandElements(end)];
  return xmlResult(call, [newXmlElement('resource-agent-action', attributes, children)], {
    code: rc,
  });
}

/** Returns the agent's output, or the reason for its failure if it printed nothing. */
function outputOf({ output, reason }: RpcResourceRunEnd): string {
  const text = (output.trim() === '' ? reason : output).trimEnd();
  return text === '' ? '' : `${text}\n`;
}

function commandElements(end: RpcResourceRunEnd): readonly XmlElement[] {
  const text = outputOf(end);
  if (text === '') return [];
  const output = xmlTextElement('output', text, { source: 'stderr' });
  return [newXmlElement('command', { code: String(end.rc) }, [output])];
}
