/** Builds the configuration objects of a recipe, and finds conflicts with the existing configuration. */
import { parseDurationLeniently } from '@holdfast/base';
import {
  isHotStandbyOnly,
  readConfiguration,
  RECOMMENDED_FAILURE_POLICY,
  type XmlElement,
} from '@holdfast/cib';
import {
  cibSectionElements,
  everyResourceElement,
  findCrmObject,
  nvpairValues,
} from '@holdfast/crm-language';
import type { Question } from './answers.ts';

/** The arguments of a `crm configure` command that defines an object. */
export type CrmObject = readonly string[];

/** An action, its timeout in seconds, and further settings such as `interval=10s`. */
type Operation = readonly [action: string, timeoutSeconds: number, ...settings: string[]];

type PrimitiveDefinition = {
  readonly id: string;
  readonly agent: string;
  /** A parameter whose value is undefined is omitted. */
  readonly parameters: Readonly<Record<string, string | undefined>>;
  readonly meta?: Readonly<Record<string, string>>;
  readonly operations: readonly Operation[];
};

export function objectId([, id = '']: CrmObject): string {
  return id;
}

export function primitiveIds(objects: readonly CrmObject[]): readonly string[] {
  return objects.filter(([kind]) => kind === 'primitive').map(objectId);
}

/** Returns the resources that are in no group or clone. */
export function topResourceIds(objects: readonly CrmObject[]): readonly string[] {
  const parents = objects.filter(([kind]) => kind === 'group' || kind === 'clone');
  return [...parents.map(objectId), ...primitiveIds(objects)].filter((id) =>
    parents.every((parent) => !parent.includes(id, 2)),
  );
}

/** An explicit timeout overrides `op_defaults`, so a longer default of the cluster is used instead of the recipe's. */
export function primitiveObject(cib: XmlElement, definition: PrimitiveDefinition): CrmObject {
  const { id, agent, parameters, meta = {}, operations } = definition;
  const assignments = Object.entries(parameters).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${value}`],
  );
  const minimum = defaultTimeoutSeconds(cib);
  return [
    ...['primitive', id, agent],
    ...(assignments.length === 0 ? [] : ['params', ...assignments]),
    ...metaArguments(cib, meta),
    ...operations.flatMap(([action, seconds, ...settings]) => [
      ...['op', action, ...settings.filter((each) => !isAgentSetting(each))],
      `timeout=${Math.max(seconds, minimum)}s`,
      ...settings.filter(isAgentSetting),
    ]),
  ];
}

/** The syntax requires such a setting to follow the operation's own attributes. */
function isAgentSetting(setting: string): boolean {
  return setting.startsWith('OCF_');
}

/** Adds the settings that move and retry a failing resource, except for those that the cluster's defaults contain. */
function metaArguments(cib: XmlElement, meta: Readonly<Record<string, string>>): readonly string[] {
  const defaults = defaultsOf(cib, 'rsc_defaults');
  const missing = Object.entries(RECOMMENDED_FAILURE_POLICY).filter(
    ([name]) => defaults[name] === undefined && meta[name] === undefined,
  );
  const pairs = [...missing, ...Object.entries(meta)];
  return pairs.length === 0 ? [] : ['meta', ...pairs.map((pair) => pair.join('='))];
}

function defaultsOf(
  cib: XmlElement,
  section: 'rsc_defaults' | 'op_defaults',
): Readonly<Record<string, string>> {
  return nvpairValues({ ...cib, children: cibSectionElements(cib, section) }, 'meta_attributes');
}

function defaultTimeoutSeconds(cib: XmlElement): number {
  const { timeout } = defaultsOf(cib, 'op_defaults');
  return Math.ceil((parseDurationLeniently(timeout) ?? 0) / 1000);
}

export function followLinkMeta(cib: XmlElement): Readonly<Record<string, string>> {
  return 'follow-link' in defaultsOf(cib, 'rsc_defaults') ? {} : { 'follow-link': 'true' };
}

/** Without fencing, an address must start although a node that has left the ring may still have it. */
export function addressObject(
  cib: XmlElement,
  id: string,
  ip: string,
  meta: Readonly<Record<string, string>> = {},
): CrmObject {
  const isUnfenced = isHotStandbyOnly(readConfiguration(cib).configuration);
  return primitiveObject(cib, {
    id,
    agent: 'ocf:holdfast:address',
    parameters: { ip, conflict_check: isUnfenced ? '0' : undefined },
    meta: { ...meta, ...followLinkMeta(cib) },
    operations: [['monitor', 20, 'interval=10s']],
  });
}

export function addressId(name: string, index: number): string {
  return index === 0 ? `${name}-address` : `${name}-address-${index + 1}`;
}

export function addressObjects(
  cib: XmlElement,
  name: string,
  addresses: readonly string[],
  meta: Readonly<Record<string, string>> = {},
): readonly CrmObject[] {
  return addresses.map((ip, index) => addressObject(cib, addressId(name, index), ip, meta));
}

/**
 * Returns the resource that constraints name for addresses outside the group of a service, and the group that several of
 * them need. They do not depend on each other, so they start at the same time.
 */
export function addressHolder(
  name: string,
  ids: readonly string[],
): { readonly id: string; readonly objects: readonly CrmObject[] } {
  if (ids.join() === addressId(name, 0)) return { id: addressId(name, 0), objects: [] };
  const id = `${name}-addresses`;
  return { id, objects: [['group', id, ...ids, 'meta', 'ordered=false']] };
}

/**
 * Returns the promotable clone, and the constraints that keep `dependent` with its promoted instance. A server's address
 * stops after the demotion, because the server cannot close its clients' connections without it.
 */
export function promotionObjects(
  primitive: string,
  clone: string,
  dependent: string,
  stops: 'before-demotion' | 'after-demotion' = 'before-demotion',
): readonly CrmObject[] {
  const order = (event: string, kind: string, first: string, then: string): CrmObject => [
    'order',
    `${dependent}-after-${event}`,
    `${kind}:`,
    `${clone}:${first}`,
    `${dependent}:${then}`,
    ...(stops === 'after-demotion' ? ['symmetrical=false'] : []),
  ];
  return [
    ['clone', clone, primitive, 'meta', 'promotable=true', 'notify=true'],
    ['colocation', `${dependent}-with-primary`, 'inf:', dependent, `${clone}:Promoted`],
    order('promotion', 'Mandatory', 'promote', 'start'),
    ...(stops === 'after-demotion' ? [order('demotion', 'Optional', 'demote', 'stop')] : []),
  ];
}

export function findIdConflicts(cib: XmlElement, objects: readonly CrmObject[]): readonly string[] {
  const taken = objects.map(objectId).filter((id) => findCrmObject(cib, id) !== undefined);
  return taken.length === 0
    ? []
    : [`the configuration already contains ${taken.join(', ')}; choose another --name`];
}

/** Returns an error for each of the values, such as a disk or an address, that an existing resource uses. */
export function findValueConflicts(cib: XmlElement, values: readonly string[]): readonly string[] {
  return everyResourceElement(cib).flatMap((resource) => {
    const { id = '', type = '', class: standard } = resource.attributes;
    const parameters = Object.values(nvpairValues(resource, 'instance_attributes'));
    const used = [
      ...parameters.flatMap((value) => [value, ...value.split(/[;,]/)]),
      ...(standard === 'systemd' || standard === 'service' ? [type, `${type}.service`] : []),
    ];
    return [...new Set(values)]
      .filter((value) => used.includes(value))
      .map((value) => `${value} is already used by the resource ${id}; choose another one`);
  });
}

/** Returns the question for `--name`. The user is prompted only if the proposal is not a valid name. */
export function nameQuestion(proposal: string): Question<{ readonly name: string }> {
  const check = (name: string): string | undefined =>
    /^[A-Za-z][\w-]{0,31}$/.test(name) && name !== 'all' && !name.startsWith('minor-')
      ? undefined
      : 'use a letter followed by at most 31 letters, digits, hyphens or underscores; "all" is reserved';
  const question = { option: 'name', text: 'Name of the resources', check } as const;
  return check(proposal) === undefined ? { ...question, proposal, isSettled: true } : question;
}

/** Formats an object in the syntax of `crm configure`, with one line for each operation. */
export function formatObject(args: CrmObject): string {
  const quoted = args.map((arg) => {
    const [, name, value = ''] = /^([\w-]+)=(.*)$/s.exec(arg) ?? [];
    if (name === undefined || /^[\w.:/@-]+$/.test(value)) return arg;
    return `${name}="${value.replace(/[\\"]/g, '\\$&')}"`;
  });
  const startsLine = (arg: string): boolean =>
    args[0] === 'primitive' && ['params', 'meta', 'op'].includes(arg);
  return quoted.map((arg) => (startsLine(arg) ? `\\\n    ${arg}` : arg)).join(' ');
}
