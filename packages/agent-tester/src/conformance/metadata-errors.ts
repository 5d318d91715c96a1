/** Finds errors in an agent's metadata. Each message includes the fix. */
import { parseDuration } from '@holdfast/base';
import type { CheckFindings } from './findings.ts';
import { type AgentMetadata, type AgentMetadataParameter, hasTestedAction } from './metadata.ts';
import type { TestSubject } from './protocol.ts';

/** The actions that every agent must have, with suggested attributes. */
const REQUIRED_ACTIONS: Readonly<Record<string, string>> = {
  start: 'timeout="20s"',
  stop: 'timeout="20s"',
  monitor: 'timeout="20s" interval="10s"',
  'meta-data': 'timeout="5s"',
};

/** Pairs of actions in which the first requires the second. */
const PAIRS: readonly (readonly [string, string])[] = [
  ['promote', 'demote'],
  ['demote', 'promote'],
  ['migrate_to', 'migrate_from'],
  ['migrate_from', 'migrate_to'],
];

const TYPES: ReadonlySet<string> = new Set([
  ...['string', 'integer', 'boolean', 'select', 'time', 'second', 'percentage', 'port', 'numeric'],
]);

export function findMetadataFaults(metadata: AgentMetadata, subject: TestSubject): CheckFindings {
  return {
    faults: [
      ...actionFaults(metadata),
      ...metadata.parameters.flatMap(parameterFaults),
      ...repeatedParameters(metadata),
      ...undescribedParameters(metadata, subject),
    ],
    advice: advice(metadata, subject),
  };
}

function actionFaults(metadata: AgentMetadata): readonly string[] {
  const missing = Object.entries(REQUIRED_ACTIONS)
    .filter(([name]) => !hasTestedAction(metadata, name))
    .map(
      ([name, marks]) =>
        `the metadata does not list the action ${name}: add <action name="${name}" ${marks}/>`,
    );
  const alone = PAIRS.filter(
    ([one, other]) => hasTestedAction(metadata, one) && !hasTestedAction(metadata, other),
  ).map(([one, other]) => `the metadata lists ${one} without ${other}: list both or neither`);
  return [...missing, ...alone, ...timeoutFaults(metadata), ...reloadFaults(metadata)];
}

function timeoutFaults({ actions }: AgentMetadata): readonly string[] {
  const found = actions.flatMap(({ name, timeout }) => {
    if (timeout === undefined) {
      // Callers of `meta-data` apply their own timeout.
      if (name === 'meta-data') return [];
      return [
        `the action ${name} has no timeout in the metadata: add timeout="20s", or a longer timeout if needed`,
      ];
    }
    const read = parseDuration(timeout);
    if (read.ok && read.value > 0) return [];
    return [`the timeout of ${name} in the metadata is "${timeout}": use a duration, such as 20s`];
  });
  return [...new Set(found)];
}

function reloadFaults(metadata: AgentMetadata): readonly string[] {
  const reloadable = metadata.parameters.find(({ isReloadable }) => isReloadable);
  const canReload = hasTestedAction(metadata, 'reload-agent');
  if (reloadable !== undefined && !canReload) {
    return [
      `the parameter ${reloadable.name} is marked as reloadable, but there is no reload-agent action: add the action, or remove reloadable="1"`,
    ];
  }
  return [];
}

function parameterFaults({
  name,
  type,
  initial = '',
  isDescribed,
}: AgentMetadataParameter): readonly string[] {
  if (name === '') return ['a parameter in the metadata has no name: add name="…"'];
  const faults: string[] = [];
  if (!/^[A-Za-z_]\w*$/.test(name)) {
    const better = name.replace(/\W/g, '_');
    faults.push(
      `OCF_RESKEY_${name} is not a valid shell variable name: rename the parameter to ${better}`,
    );
  }
  if (type === undefined)
    faults.push(`the parameter ${name} has no type in the metadata: add <content type="string"/>`);
  else if (!TYPES.has(type))
    faults.push(
      `the parameter ${name} has the type "${type}" in the metadata: use string, integer, boolean or time`,
    );
  else if (!isValueOf(type, initial))
    faults.push(
      `the default of the parameter ${name} is "${initial}", which is not a valid ${type}: correct the default or the type`,
    );
  if (!isDescribed) faults.push(`the parameter ${name} has no description: add a <shortdesc>`);
  return faults;
}

function isValueOf(type: string, value: string): boolean {
  if (value === '') return true;
  if (type === 'integer') return /^\s*[-+]?\d+\s*$/.test(value);
  return (type !== 'time' && type !== 'second') || parseDuration(value).ok;
}

function repeatedParameters({ parameters }: AgentMetadata): readonly string[] {
  const names = parameters.map(({ name }) => name);
  const repeated = names.filter((name, index) => names.indexOf(name) < index);
  return [...new Set(repeated)].map(
    (name) => `the metadata describes the parameter ${name} more than once: keep one description`,
  );
}

/**
 * Finds parameters that the script reads but the metadata does not declare. The `crm` shell rejects such parameters,
 * so they cannot be set.
 */
function undescribedParameters(
  { parameters }: AgentMetadata,
  { script = '' }: TestSubject,
): readonly string[] {
  const known = new Set(parameters.map(({ name }) => name));
  const code = script.replace(/^\s*#.*$/gm, '');
  const read = [...code.matchAll(/\bOCF_RESKEY_(\w+)/g)].map(([, name = '']) => name);
  const isForeign = /^(CRM_meta_|crm_feature_set$|OCF_|pcmk_)/;
  return [...new Set(read)]
    .filter((name) => !known.has(name) && !isForeign.test(name))
    .filter((name) => !isOwnVariable(name, code))
    // By convention, variables of this form hold default values.
    .filter((name) => !/_default$/.test(name))
    .map((name) =>
      WORDS_OF_CLUSTER.test(name)
        ? `the agent reads OCF_RESKEY_${name}, which is never set: the cluster passes it as OCF_RESKEY_CRM_meta_${name}`
        : `the agent reads OCF_RESKEY_${name}, but its metadata has no parameter ${name}: declare it there so that it can be set`,
    );
}

const WORDS_OF_CLUSTER =
  /^(?:migrate_(?:source|target)|notify_\w+|clone|clone_max|on_node|interval)$/;

/** Returns whether the script assigns the variable itself, without using a value from the environment. */
function isOwnVariable(name: string, code: string): boolean {
  const variable = `OCF_RESKEY_${name}`;
  const assigned = [...code.matchAll(new RegExp(`\\b${variable}=([^;\\n]*)`, 'g'))];
  return assigned.length > 0 && assigned.every(([, value = '']) => !value.includes(variable));
}

function advice(metadata: AgentMetadata, { type }: TestSubject): readonly string[] {
  const found = metadata.parameters
    .filter(({ isRequired, initial = '' }) => isRequired && initial !== '')
    .map(
      ({ name, initial = '' }) =>
        `the parameter ${name} is required but has the default "${initial}": remove one of the two`,
    );
  if (type === undefined || metadata.name === type) return found;
  return [
    ...found,
    `the metadata names the agent "${metadata.name}", but the cluster uses its file name, ${type}`,
  ];
}
