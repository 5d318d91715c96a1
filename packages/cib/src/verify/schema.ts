/** Finds XML that Holdfast can read but that Pacemaker's schema rejects. It is usually the result of a typing error. */
import { ownValue } from '@holdfast/base';
import { cibElementId } from '../change/element-id.ts';
import type { CibFault } from '../fault.ts';
import { everyElement, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';
import { unknownAttributes, verifyAttributeNames } from './attribute-names.ts';

const NEEDS_ID =
  /^(nvpair|(meta|instance)_attributes|utilization|cluster_property_set|op|rule|(date_)?expression|resource_set|rsc_(location|colocation|order|ticket)|tag|(obj|resource)_ref|alert|recipient|acl_(role|permission))$/;

const REQUIRED: Readonly<Record<string, readonly string[]>> = {
  op: ['name', 'interval'],
  node: ['id', 'uname'],
  recipient: ['value'],
  expression: ['attribute', 'operation'],
  rsc_location: ['node', 'score'],
};

/** Holdfast reads any other attribute of an `<op>` as an option, so `verifyAttributeNames` skips that element. */
const OPERATION_ATTRIBUTE =
  /^(id|id-ref|name|interval|description|start-delay|interval-origin|timeout|enabled|record-pending|role|on-fail)$/;

const ROLES = 'Stopped Started Promoted Unpromoted Master Slave';
const ACTIONS = 'start promote demote stop';
const BOOLEAN = 'true false 1 0';

/** The valid values, by attribute or by element and attribute. The schema is case-sensitive. */
const CHOICES: Readonly<Record<string, string>> = {
  ...{ role: ROLES, 'rsc-role': ROLES, 'with-rsc-role': ROLES },
  ...{ action: ACTIONS, 'first-action': ACTIONS, 'then-action': ACTIONS },
  ...{ symmetrical: BOOLEAN, sequential: BOOLEAN, 'require-all': BOOLEAN },
  class: 'ocf lsb heartbeat stonith upstart service systemd nagios',
  'resource-discovery': 'always never exclusive',
  'loss-policy': 'stop demote fence freeze',
  'on-fail': 'ignore block demote stop restart standby fence restart-container',
  'rsc_order kind': 'Optional Mandatory Serialize',
  'node type': 'member ping remote',
  'expression type': 'string integer number version',
  'expression operation': 'lt gt lte gte eq ne defined not_defined',
};

/** Returns warnings for the most common violations. This is not a complete validation. */
export function verifyCibSchema(cib: XmlElement): readonly CibFault[] {
  const configuration = firstChild(cib, 'configuration');
  if (configuration === undefined) return [];
  const elements = [...everyElement(configuration)];
  const ids = new Set(elements.map(({ attributes }) => attributes['id']));
  return [
    ...unknownAttributes(cib),
    ...verifyAttributeNames(cib),
    ...['crm_config', 'nodes', 'resources', 'constraints']
      .filter((name) => firstChild(configuration, name) === undefined)
      .map((name) => warning(configuration, '', `the section <${name}>, even if it is empty`)),
    ...elements.flatMap(missingAttributes),
    ...elements.flatMap((element) =>
      Object.keys(element.attributes).flatMap((name) => {
        const expected = expectedChoice(element, name) ?? expectedForm(element, name, ids);
        return expected === undefined ? [] : [warning(element, name, expected)];
      }),
    ),
  ];
}

function missingAttributes(element: XmlElement): readonly CibFault[] {
  const { name, attributes } = element;
  if (attributes['id-ref'] !== undefined) return [];
  const others = firstChild(element, 'rule') === undefined ? ownValue(REQUIRED, name) : [];
  return [...(NEEDS_ID.test(name) ? ['id'] : []), ...(others ?? [])]
    .filter((each) => attributes[each] === undefined)
    .map((each) => warning(element, '', `the attribute ${each}`));
}

function expectedChoice({ name, attributes }: XmlElement, attribute: string): string | undefined {
  if (name === 'op' && !OPERATION_ATTRIBUTE.test(attribute))
    return 'other options of an operation in <meta_attributes>; check the spelling';
  const choices = (
    ownValue(CHOICES, `${name} ${attribute}`) ?? ownValue(CHOICES, attribute)
  )?.split(' ');
  if (choices === undefined || choices.includes(attributes[attribute] ?? '')) return undefined;
  return `one of ${choices.join(', ')}`;
}

function expectedForm(
  { name, attributes }: XmlElement,
  attribute: string,
  ids: ReadonlySet<string | undefined>,
): string | undefined {
  const value = attributes[attribute] ?? '';
  if (attribute === 'id' && NEEDS_ID.test(name) && (value === '' || cibElementId(value) !== value))
    return 'an ID of letters, digits and "_.-" that begins with a letter';
  if (attribute === 'score' && !/^[+-]?(\d+|INFINITY)$/.test(value))
    return 'an integer or INFINITY';
  if (attribute === 'reference' && !ids.has(value)) return 'the ID of an existing element';
  const hasAgent = ['class', 'provider', 'type'].some((each) => each in attributes);
  return attribute === 'template' && hasAgent ? 'either a template or an agent' : undefined;
}

function warning({ name, attributes }: XmlElement, attribute: string, expected: string): CibFault {
  const { id = '', [attribute]: value = '' } = attributes;
  const what = `Pacemaker's schema requires ${expected}`;
  return { severity: 'warning', element: id === '' ? name : id, attribute, value, what };
}
