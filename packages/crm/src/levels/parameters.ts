/** A resource's parameters against what its agent says it takes. */
import { maskSecretValue } from '@holdfast/base';
import { childElements, parseBoolean, type XmlElement } from '@holdfast/cib';
import { nvpairsOf } from '../draft/cib-objects.ts';
import { suggestShellWord } from '../language/cursor.ts';
import { FENCING_PARAMETERS, supportsFenceStatus, TRUST_EXIT_CODE } from '@holdfast/fencing';
import type { ShellAgentMetadata, ShellAgentParameter } from '../shell/agents.ts';

/** Parameters that the cluster reads of every fence device, whatever the agent. */
const FENCER_PARAMETERS: readonly string[] = FENCING_PARAMETERS.map(({ name }) => name);

/** Parameters that the cluster puts there whatever the agent (`trace_ra`), or reads itself. */
const ANYBODYS = /^trace_(ra|dir|file)$/;
/** What the fencer fills in for each fence. */
const FILLED_IN = /^(action|plug|port|nodename)$/;

/** The agent, and how names are compared: fence agents take dashes for underscores. */
type Known = {
  readonly agent: string;
  readonly isFence: boolean;
  readonly parameters: readonly ShellAgentParameter[];
};

/** Unknown parameters, values the agent cannot read, and (unless `isPartial`) what it requires. */
export function checkResourceParameters(
  resource: XmlElement,
  metadata: ShellAgentMetadata,
  isPartial: boolean,
): readonly string[] {
  const { parameters, name: agent } = metadata;
  const id = resource.attributes['id'] ?? '';
  const known: Known = { agent, isFence: agent.startsWith('stonith:'), parameters };
  const pairs = nvpairsOf(resource, 'instance_attributes');
  const faults = pairs.flatMap(({ attributes: { name, value = '' } }) => {
    const fault = name === undefined ? undefined : checkParameter(known, name, value);
    return fault === undefined ? [] : [`${id}: ${fault}`];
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
    ...(known.isFence ? checkProof(metadata, pairs) : []).map((fault) => `${id}: ${fault}`),
    ...missing(known, given).map((name) => `${id}: ${agent} requires the parameter ${name}`),
  ];
}

/** Only a status proves a node off, unless somebody vouches for the agent's exit code. */
function checkProof(
  { name, actions }: ShellAgentMetadata,
  pairs: readonly XmlElement[],
): readonly string[] {
  const trust = pairs.find(({ attributes }) => attributes['name'] === TRUST_EXIT_CODE);
  const isTrusted = parseBoolean(trust?.attributes['value']) === true;
  const canTell = actions.length === 0 || actions.some((action) => action['name'] === 'status');
  if (isTrusted && canTell && actions.length > 0)
    return [
      `${name} can report whether a node is off, which is more reliable than its exit code; remove ${TRUST_EXIT_CODE}`,
    ];
  if (isTrusted || canTell || !supportsFenceStatus({ agent: name.replace(/^stonith:/, '') }))
    return [];
  return [
    `${name} cannot report whether a node is off, so fencing cannot be confirmed; if its success guarantees that the node is off, add ${TRUST_EXIT_CODE}=true`,
  ];
}

function spell({ isFence }: Known, name: string): string {
  return isFence ? name.replaceAll('-', '_') : name;
}

function checkParameter(known: Known, name: string, value: string): string | undefined {
  const parameter = known.parameters.find((each) => spell(known, each.name) === spell(known, name));
  if (parameter !== undefined) {
    const expected = expectedParameterValue(known, parameter, value);
    return expected === undefined
      ? undefined
      : `${name}="${maskSecretValue(name, value)}": expected ${expected}`;
  }
  const isFencers = known.isFence && FENCER_PARAMETERS.includes(name);
  if (isFencers || ANYBODYS.test(name)) return undefined;
  const names = known.parameters.map((each) => each.name);
  const all = known.isFence ? [...names, ...FENCER_PARAMETERS] : names;
  return `${known.agent} has no parameter ${name}.${suggestShellWord(name, all)}`;
}

/** Undefined where the agent can read the value. Its own default always is such a value. */
function expectedParameterValue(
  known: Known,
  parameter: ShellAgentParameter,
  value: string,
): string | undefined {
  if (value === (parameter.fallback ?? '') || isMistyped(parameter)) return undefined;
  // An agent that is careless about one type has usually copied it to all.
  if (known.parameters.some(isMistyped)) return undefined;
  return expectedOfType(known, parameter, value);
}

/** Does its default contradict its type? Then the type is a mistake of the agent's author. */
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
      // Fence agents that did not come with this program end at once where a time has a unit.
      const isOnlySeconds = /^stonith:fence_(?!holdfast_)/.test(agent);
      return isOnlySeconds && !isNumber(value) ? 'a whole number' : undefined;
    }
    case 'integer':
      if (isNumber(value)) return undefined;
      // Some agents call a time an integer: `dampen=5s` of ocf:pacemaker:ping.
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

/** Required without a default, and given neither by its name nor by an old one. */
function missing(known: Known, given: readonly string[]): readonly string[] {
  return known.parameters
    .filter(({ isRequired, fallback = '' }) => isRequired && fallback === '')
    .filter(({ name, oldNames }) =>
      [name, ...oldNames].every((each) => !given.includes(spell(known, each))),
    )
    .map(({ name }) => name)
    .filter((name) => !(known.isFence && FILLED_IN.test(name)));
}
