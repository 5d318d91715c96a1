/** Validates a resource's parameters against its agent's metadata. */
import { maskSecretValue, SECRET_MASK } from '@holdfast/base';
import { childElements, parseBoolean, type XmlElement } from '@holdfast/cib';
import { nvpairsOf, suggestShellWord } from '@holdfast/crm-language';
import { FENCING_PARAMETERS, supportsFenceStatus, TRUST_EXIT_CODE } from '@holdfast/fencing';
import type { ShellAgentMetadata, ShellAgentParameter } from '../agents.ts';

/** Parameters that the cluster reads for every fence device, regardless of the agent. */
const FENCER_PARAMETERS: readonly string[] = FENCING_PARAMETERS.map(({ name }) => name);

/** Tracing parameters such as `trace_ra`, which are valid for every agent. */
const ANYBODYS = /^trace_(ra|dir|file)$/;
/** Parameters that the fencer supplies for each fencing operation. */
const FILLED_IN = /^(action|plug|port|nodename)$/;

/** The agent and its parameters. Fence agents treat dashes and underscores in names as equivalent. */
type Known = {
  readonly agent: string;
  readonly isFence: boolean;
  readonly parameters: readonly ShellAgentParameter[];
};

/**
 * Returns errors for unknown parameters, invalid values and, unless `isPartial` is set, missing required parameters.
 */
export function checkResourceParameters(
  resource: XmlElement,
  metadata: ShellAgentMetadata,
  isPartial: boolean,
): readonly string[] {
  const { parameters, name: agent } = metadata;
  const known: Known = { agent, isFence: agent.startsWith('stonith:'), parameters };
  const pairs = nvpairsOf(resource, 'instance_attributes');
  const faults = pairs.flatMap(({ attributes: { name, value = '' } }) => {
    const fault = name === undefined ? undefined : checkParameter(known, name, value);
    return fault === undefined ? [] : [fault];
  });
  const isIndirect =
    pairs.some(({ attributes }) => attributes['name'] === undefined) ||
    childElements(resource, 'instance_attributes').some(
      (set) => set.attributes['id-ref'] !== undefined,
    );
  if (isPartial || isIndirect) return faults;
  const given = pairs.map(({ attributes }) => spell(known, attributes['name'] ?? ''));
  return [
    ...faults,
    ...(known.isFence ? checkProof(metadata, pairs) : []),
    ...missing(known, given).map((name) => `${agent} requires the parameter ${name}`),
  ];
}

/**
 * Checks that a fence agent can confirm that a node is off. This requires a status action, unless the user chooses to
 * trust the agent's exit code.
 */
function checkProof(
  { name, actions }: ShellAgentMetadata,
  pairs: readonly XmlElement[],
): readonly string[] {
  const trust = pairs.find(({ attributes }) => attributes['name'] === TRUST_EXIT_CODE);
  const isTrusted = parseBoolean(trust?.attributes['value']) === true;
  const canTell = actions.length === 0 || actions.some((action) => action['name'] === 'status');
  if (isTrusted && canTell && actions.length > 0)
    return [
      `${name} can report whether a node is off, which is more reliable than the agent's exit code; remove ${TRUST_EXIT_CODE}`,
    ];
  if (isTrusted || canTell || !supportsFenceStatus({ agent: name.replace(/^stonith:/, '') }))
    return [];
  return [
    `${name} cannot report whether a node is off, so fencing cannot be confirmed; if a successful exit code guarantees that the node is off, add ${TRUST_EXIT_CODE}=true`,
  ];
}

/** The actions that the cluster runs for every resource, whether or not the metadata lists them. */
const BASIC_ACTIONS: readonly string[] = ['start', 'stop', 'monitor'];

/** Returns warnings about operations, and parameters of operations, that the agent does not know. */
export function operationWarnings(
  ops: readonly XmlElement[],
  { name: agent, actions, parameters }: ShellAgentMetadata,
): readonly string[] {
  const known = [...BASIC_ACTIONS, ...actions.map((action) => action['name'] ?? '')];
  const isParameter = ({ name = '', value }: XmlElement['attributes']): boolean =>
    /^(OCF_|$)/.test(name) ||
    ANYBODYS.test(name) ||
    (name === 'depth' && value === '0') ||
    parameters.some((each) => each.name === name);
  return ops.flatMap((op) => {
    const { name = '' } = op.attributes;
    if (actions.length > 0 && !known.includes(name)) {
      const hint = name === 'defaults' ? ' Use op_defaults.' : suggestShellWord(name, known);
      return [`${agent} has no action "${name}", so this operation has no effect.${hint}`];
    }
    return nvpairsOf(op, 'instance_attributes')
      .filter(({ attributes }) => !isParameter(attributes))
      .map(({ attributes: { name: parameter = '' } }) =>
        parameter === 'depth'
          ? `op ${name}: agents ignore depth; use OCF_CHECK_LEVEL`
          : `op ${name}: ${parameter} is neither an operation attribute nor a parameter of ${agent}`,
      );
  });
}

function spell({ isFence }: Known, name: string): string {
  return isFence ? name.replaceAll('-', '_') : name;
}

function checkParameter(known: Known, name: string, value: string): string | undefined {
  const parameter = known.parameters.find((each) => spell(known, each.name) === spell(known, name));
  if (parameter !== undefined) {
    const expected = expectedParameterValue(known, parameter, value);
    // The type of a value that is hidden from the user cannot be checked.
    return expected === undefined || value.includes(SECRET_MASK)
      ? undefined
      : `${name}="${maskSecretValue(name, value)}": expected ${expected}`;
  }
  const isFencers = known.isFence && FENCER_PARAMETERS.includes(name);
  if (isFencers || ANYBODYS.test(name)) return undefined;
  const names = known.parameters.map((each) => each.name);
  const all = known.isFence ? [...names, ...FENCER_PARAMETERS] : names;
  return `${known.agent} has no parameter ${name}.${suggestShellWord(name, all)}`;
}

/**
 * Returns a description of the expected value, or undefined if the value is valid. The agent's own default is always
 * valid.
 */
function expectedParameterValue(
  known: Known,
  parameter: ShellAgentParameter,
  value: string,
): string | undefined {
  if (value === (parameter.fallback ?? '') || isMistyped(parameter)) return undefined;
  // If an agent declares one type incorrectly, its other types are usually wrong too.
  if (known.parameters.some(isMistyped)) return undefined;
  return expectedOfType(known, parameter, value);
}

/** Returns true if the parameter's default contradicts its declared type, which means that the type is wrong. */
function isMistyped({ type, choices, fallback = '' }: ShellAgentParameter): boolean {
  switch (type) {
    case 'integer':
      return fallback !== '' && !isNumber(fallback) && !isDuration(fallback);
    case 'boolean':
      return fallback !== '' && parseBoolean(fallback) === undefined;
    case 'select':
      return fallback !== '' && choices.length > 0 && !choices.includes(fallback);
    default:
      return false;
  }
}

function isNumber(text: string): boolean {
  return /^[+-]?\d+$/.test(text);
}

function isDuration(text: string): boolean {
  return /^\d+\s*[a-z]+$/i.test(text);
}

function expectedOfType(
  { agent }: Known,
  { type, choices, fallback = '' }: ShellAgentParameter,
  value: string,
): string | undefined {
  switch (type) {
    case 'second': {
      // Fence agents that are not shipped with Holdfast exit immediately if a time value includes a unit.
      const isOnlySeconds = /^stonith:fence_(?!holdfast_)/.test(agent);
      return isOnlySeconds && !isNumber(value) ? 'a whole number' : undefined;
    }
    case 'integer':
      if (isNumber(value)) return undefined;
      // Some agents declare a duration as an integer, such as `dampen=5s` in ocf:pacemaker:ping.
      if (!isDuration(fallback)) return 'a whole number';
      return isDuration(value) ? undefined : `a duration such as ${fallback}`;
    case 'boolean':
      return parseBoolean(value) === undefined ? 'true or false' : undefined;
    case 'select':
      return choices.length === 0 || choices.includes(value)
        ? undefined
        : `one of ${choices.join(', ')}`;
    default:
      return undefined;
  }
}

/** Returns the required parameters that have no default and are not set under their current or any deprecated name. */
function missing(known: Known, given: readonly string[]): readonly string[] {
  return known.parameters
    .filter(({ isRequired, fallback = '' }) => isRequired && fallback === '')
    .filter(({ name, oldNames }) =>
      [name, ...oldNames].every((each) => !given.includes(spell(known, each))),
    )
    .map(({ name }) => name)
    .filter((name) => !(known.isFence && FILLED_IN.test(name)));
}
