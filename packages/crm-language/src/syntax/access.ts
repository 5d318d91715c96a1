/** Parses the ACL commands: `role`, `acl_target`, `acl_group` and the legacy `user`. */
import { newXmlElement, type XmlElement } from '@holdfast/cib';
import {
  type WordCursor,
  isAtEnd,
  isKeywordNext,
  CommandSyntaxError,
  nextWord,
  parseObjectId,
  parseShellId,
  parseShellLabel,
  parseShellOption,
} from './cursor.ts';
import type { ParsedCrmObject } from './parsed.ts';

const RIGHTS: readonly string[] = ['read', 'write', 'deny'];

export function parseAclRole(place: WordCursor): ParsedCrmObject {
  const id = parseObjectId(place, 'the id of the role');
  const attributes: Record<string, string> = { id };
  const description = parseShellOption(place, 'description');
  if (description !== undefined) attributes['description'] = description;
  const permissions: XmlElement[] = [];
  while (!isAtEnd(place)) permissions.push(...takePermissions(place));
  if (permissions.length === 0) throw new CommandSyntaxError('expected read, write or deny');
  return { kind: 'acl', element: newXmlElement('acl_role', attributes, permissions) };
}

/** Parses one right with its targets. The CIB allows one target in a permission, so each target gets its own. */
function takePermissions(place: WordCursor): readonly XmlElement[] {
  const kind = nextWord(place, RIGHTS.join(', ')).toLowerCase();
  if (!RIGHTS.includes(kind))
    throw new CommandSyntaxError(`expected ${RIGHTS.join(', ')}, found "${kind}"`);
  const attributes: Record<string, string> = { kind };
  const id = parseShellLabel(place);
  const description = parseShellOption(place, 'description');
  if (description !== undefined) attributes['description'] = description;
  const parts: Target[] = [];
  while (!isAtEnd(place) && !isKeywordNext(place, ...RIGHTS))
    parts.push(permissionTarget(nextWord(place, 'the target of the permission')));
  return targetsOf(parts, kind).map((target, index) =>
    newXmlElement('acl_permission', {
      ...attributes,
      ...(index === 0 && id !== undefined && { id }),
      ...target,
    }),
  );
}

type Target = Readonly<Record<string, string>>;

/** Attaches `attr:` to the element types, and orders the targets as crmsh does: those with a type come last. */
function targetsOf(parts: readonly Target[], kind: string): readonly Target[] {
  const attributes = parts.filter((part) => 'attribute' in part);
  const types = parts.filter((part) => 'object-type' in part);
  const others = parts.filter((part) => !attributes.includes(part) && !types.includes(part));
  if (attributes.length > 0 && types.length === 0)
    throw new CommandSyntaxError('attr: applies only to type:, as in type:primitive attr:id');
  if (parts.length === 0)
    throw new CommandSyntaxError(`expected a target after "${kind}", such as ref:ID or xpath:PATH`);
  const narrowed = types.flatMap((type) => attributes.map((each) => ({ ...type, ...each })));
  return [...others, ...(attributes.length === 0 ? types : narrowed)];
}

function permissionTarget(word: string): Target {
  const [, prefix = '', rest = ''] = /^([a-z]+):(.+)$/s.exec(word) ?? [];
  switch (prefix) {
    case 'xpath':
      return { xpath: rest };
    case 'ref':
    case 'reference':
      return { reference: rest };
    case 'type':
    case 'tag':
      return { 'object-type': rest };
    case 'attr':
    case 'attribute':
      return { attribute: rest };
    default: {
      const xpath = aclShortcutXpath(word);
      if (xpath === undefined)
        throw new CommandSyntaxError(`"${word}" is not a valid permission target`);
      return { xpath };
    }
  }
}

/**
 * Expands a shortcut such as `meta:web:target-role` to its XPath, or returns undefined if the word is not a shortcut.
 */
export function aclShortcutXpath(word: string): string | undefined {
  const [name = '', a, b] = word.split(':');
  const pair = (attribute: string | undefined): string =>
    attribute === undefined ? '' : `/nvpair[@name='${attribute}']`;
  switch (name) {
    case 'cib':
      return '/cib';
    case 'status':
      return '/cib/status';
    case 'node':
      return a === undefined ? '//nodes/node' : `//nodes/node[@uname='${a}']`;
    case 'nodeattr':
      return `//nodes/node/instance_attributes${pair(a)}`;
    case 'nodeutil':
      return a === undefined
        ? '//nodes/node/utilization'
        : `//nodes/node/utilization[@uname='${a}']`;
    case 'property':
      return `//crm_config/cluster_property_set${pair(a)}`;
    default:
      return a === undefined ? undefined : resourceXpath(name, a, pair(b));
  }
}

function resourceXpath(name: string, resource: string, pair: string): string | undefined {
  switch (name) {
    case 'meta':
      return `//primitive[@id='${resource}']/meta_attributes${pair}`;
    case 'params':
      return `//primitive[@id='${resource}']/instance_attributes${pair}`;
    case 'utilization':
      return `//primitive[@id='${resource}']/utilization`;
    case 'location':
      return `//rsc_location[@id='cli-prefer-${resource}' and @rsc='${resource}']`;
    default:
      return undefined;
  }
}

export function parseAclTarget(
  place: WordCursor,
  name: 'acl_target' | 'acl_group',
): ParsedCrmObject {
  // Account names such as ann@example.com are not valid XML IDs, which the schema does not require here.
  const id = parseShellOption(place, 'id') ?? nextWord(place, 'a user or group');
  if (!/^[\p{L}\p{N}_][\p{L}\p{N}._@$\\-]*$/u.test(id))
    throw new CommandSyntaxError(`expected a user or group, found "${id}"`);
  const roles: XmlElement[] = [];
  while (!isAtEnd(place)) roles.push(newXmlElement('role', { id: parseShellId(place, 'a role') }));
  if (roles.length === 0) throw new CommandSyntaxError('expected at least one role');
  return { kind: 'acl', element: newXmlElement(name, { id }, roles) };
}

/** Parses the legacy `user` command, which assigns roles with `role:`. */
export function parseAclUser(place: WordCursor): ParsedCrmObject {
  const id = parseObjectId(place, 'a user');
  const children: XmlElement[] = [];
  while (!isAtEnd(place)) {
    const word = nextWord(place, 'role:NAME');
    const [, role] = /^role:(.+)$/.exec(word) ?? [];
    if (role === undefined) throw new CommandSyntaxError(`expected role:NAME, found "${word}"`);
    children.push(newXmlElement('role_ref', { id: role }));
  }
  if (children.length === 0) throw new CommandSyntaxError('expected role:NAME');
  return { kind: 'acl', element: newXmlElement('acl_user', { id }, children) };
}
