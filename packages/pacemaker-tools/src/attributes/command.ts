/** The implementation of crm_attribute, shared with the commands that are aliases for it (C5.6). */
import { fail, ok, type Result } from '@holdfast/base';
import { effectiveOptionItems, expandCibIncrement, type XmlElement } from '@holdfast/cib';
import {
  type CrmAttributeOptions,
  crmAttributeSection,
  nameFilter,
  promotionName,
  warnAboutAttributeName,
} from './scope.ts';
import type { ToolCall, ToolCib, ToolResult, ToolSteps } from '../call.ts';
import { changeToolCib } from '../cib/change-cib.ts';
import { cibFileOf, readToolCib } from '../cib/source.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { findKnownNode, targetNodeName } from '../nodes.ts';
import {
  addCrmAttributePair,
  changeCrmAttributePairs,
  type CrmAttributePair,
  type CrmAttributePlace,
  crmAttributePlace,
  type CrmAttributeSection,
  findCrmAttributePairs,
  unifyCrmAttributeName,
} from './nv-places.ts';
import { showCrmAttributes } from './show-attributes.ts';
import { toolFailure, toolSuccess } from '../tool.ts';
import { changeTransient, transientNames, transientValue } from './transient.ts';

/** The attributes that a call refers to, as determined from its arguments. */
type Subject = {
  readonly section: CrmAttributeSection;
  /** The attribute name, or undefined for any name. */
  readonly name: string | undefined;
  readonly isWanted: (name: string) => boolean;
};

/** The name and section that an alias of crm_attribute implies. */
type Preset = { readonly name?: string; readonly section?: ReturnType<typeof crmAttributeSection> };

export function* runCrmAttributeCommand(
  call: ToolCall,
  options: CrmAttributeOptions,
  given: Preset = {},
): ToolSteps<ToolResult> {
  const written = options.text('name');
  if (given.name !== undefined && written !== undefined && written !== given.name) {
    const sentence = `this command uses the attribute ${given.name}; for ${written}, use crm_attribute`;
    return toolFailure(call, CRM_EXIT.usage, sentence);
  }
  const subject = subjectOf(call, options, given);
  if (!subject.ok) return toolFailure(call, CRM_EXIT.usage, subject.fault);
  switch (options.last('query', 'update', 'delete')) {
    case 'update':
      return yield* change(call, options, subject.value, options.text('update') ?? '');
    case 'delete':
      return yield* change(call, options, subject.value, null);
    case 'query':
    case undefined:
      return yield* query(call, options, subject.value);
  }
}

function subjectOf(
  call: ToolCall,
  options: CrmAttributeOptions,
  given: Preset,
): Result<Subject, string> {
  const section = given.section ?? crmAttributeSection(options);
  if (typeof section !== 'string') return fail(section.fault);
  const pattern = options.text('pattern');
  if (pattern !== undefined) {
    const isWanted = nameFilter(pattern);
    if (isWanted === undefined) return fail(`${pattern} is not a valid regular expression`);
    return ok({ section, name: undefined, isWanted });
  }
  const isPromotion = options.has('promotion');
  const name = given.name ?? (isPromotion ? promotionName(call, options) : options.text('name'));
  if (isPromotion && name === undefined)
    return fail(
      '-p/--promotion must be called from an OCF resource agent or with a resource ID specified',
    );
  return ok({ section, name, isWanted: (each) => name === undefined || each === name });
}

function placeIn(
  call: ToolCall,
  options: CrmAttributeOptions,
  { section }: Subject,
  { cib }: ToolCib,
): Result<CrmAttributePlace & { readonly nodeName: string }, ToolResult> {
  const isOfNode = ['nodes', 'status'].includes(section);
  const name = isOfNode ? targetNodeName(call, options.text('node')) : '';
  const node = isOfNode ? findKnownNode(cib, name) : undefined;
  if (isOfNode && node === undefined)
    return fail(toolFailure(call, CRM_EXIT.noSuch, `Could not map name=${name} to a UUID`));
  const isUtilization = options.has('utilization');
  // As in Pacemaker, the ID alone selects the pair to delete.
  const isById = options.has('id') && options.last('query', 'update', 'delete') === 'delete';
  const set = isById ? undefined : options.text('set');
  const place = crmAttributePlace({ section, node, isUtilization, set });
  return ok({ ...place, nodeName: node?.name ?? '' });
}

function* query(
  call: ToolCall,
  options: CrmAttributeOptions,
  subject: Subject,
): ToolSteps<ToolResult> {
  const read = yield* readToolCib(call);
  if (!read.ok) return read.fault;
  const place = placeIn(call, options, subject, read.value);
  if (!place.ok) return place.fault;
  const found = isLiveStatus(call, subject)
    ? liveValues(read.value, place.value.nodeName, subject)
    : storedValues(rootOf(read.value, subject), place.value, options, subject);
  return showCrmAttributes(call, options, subject, found);
}

/**
 * Returns the matching stored values. An option with several names is found under any of them and shown under the
 * requested name.
 */
function storedValues(
  root: XmlElement,
  place: CrmAttributePlace,
  options: CrmAttributeOptions,
  subject: Subject,
): readonly CrmAttributePair[] {
  const { name } = subject;
  if (name === undefined) return findCrmAttributePairs(root, place, wantedPair(options, subject));
  const all = findCrmAttributePairs(root, place, wantedPair(options, { isWanted: () => true }));
  const found = effectiveOptionItems(all, { setTag: place.setTag, name }, (pair) => pair.name);
  return found.map((pair) => ({ ...pair, name }));
}

/**
 * Returns the XML to search. The full document is built only for the status section of a CIB file, because the
 * configuration is already available as XML.
 */
function rootOf({ root, configuration }: ToolCib, { section }: Subject): XmlElement {
  if (section === 'status' || configuration === undefined) return root;
  return { kind: 'element', name: 'cib', attributes: {}, children: [configuration] };
}

function isLiveStatus(call: ToolCall, { section }: Subject): boolean {
  return section === 'status' && cibFileOf(call) === undefined;
}

function liveValues(
  { cib }: ToolCib,
  node: string,
  { name, isWanted }: Subject,
): readonly Pick<CrmAttributePair, 'name' | 'value'>[] {
  const names = name === undefined ? transientNames(cib).filter(isWanted) : [name];
  return names.flatMap((each) => {
    const value = transientValue(cib, node, each);
    return value === undefined ? [] : [{ name: each, value }];
  });
}

function wantedPair(
  options: CrmAttributeOptions,
  { isWanted }: Pick<Subject, 'isWanted'>,
): (pair: { readonly id: string; readonly name: string }) => boolean {
  const id = options.text('id');
  return (pair) => isWanted(pair.name) && (id === undefined || pair.id === id);
}

function* change(
  call: ToolCall,
  options: CrmAttributeOptions,
  subject: Subject,
  value: string | null,
): ToolSteps<ToolResult> {
  const { name } = subject;
  warnAboutAttributeName(call, name);
  if (!isSelected(call, options, subject))
    return toolFailure(
      call,
      CRM_EXIT.usage,
      'specify the attribute with --name NAME (optionally with -i)',
    );
  if (isLiveStatus(call, subject)) {
    const read = yield* readToolCib(call);
    if (!read.ok) return read.fault;
    const place = placeIn(call, options, subject, read.value);
    if (!place.ok) return place.fault;
    const update = {
      ...(name === undefined ? { pattern: options.text('pattern') ?? '' } : { name }),
      node: place.value.nodeName,
      value,
    };
    const isUtilization = options.has('utilization');
    return yield* changeTransient(call, isUtilization ? { ...update, isUtilization } : update);
  }
  const changed = yield* changeToolCib(call, (stored, cib) => {
    const place = placeIn(call, options, subject, cib);
    if (!place.ok) return place;
    warnAboutNode(call, options, subject, cib);
    const root = name === undefined ? stored : unifyCrmAttributeName(stored, place.value, name);
    const pairs = findCrmAttributePairs(root, place.value, wantedPair(options, subject));
    if (pairs.length > 1 && name !== undefined) return fail(severalMatch(call, name, pairs));
    if (value === null)
      return ok([changeCrmAttributePairs(root, pairs, null), deletedText(subject, options, pairs)]);
    warnIfUnmatched(call, subject, pairs);
    const isSame =
      pairs.length > 0 &&
      pairs.every((each) => each.value === expandCibIncrement('value', value, each.value));
    if (isSame) return ok([root, '']);
    const next =
      pairs.length === 0 && name !== undefined
        ? addCrmAttributePair(root, place.value, { id: options.text('id'), name, value })
        : changeCrmAttributePairs(root, pairs, value);
    return ok([next, '']);
  });
  return changed.ok ? toolSuccess(changed.value) : changed.fault;
}

/** Returns true if the call specifies which attributes to change. */
function isSelected(call: ToolCall, { has }: CrmAttributeOptions, subject: Subject): boolean {
  if (subject.name !== undefined) return true;
  if (subject.section !== 'status') return false;
  return has('pattern') || (has('id') && !isLiveStatus(call, subject));
}

function warnAboutNode(
  call: ToolCall,
  options: CrmAttributeOptions,
  { section }: Subject,
  { cib }: ToolCib,
): void {
  const node = options.text('node');
  if (node !== undefined && findKnownNode(cib, targetNodeName(call, node)) === undefined)
    call.warn?.(`there is no node ${node}; ${section} applies to all nodes, so omit --node`);
}

function warnIfUnmatched(
  call: ToolCall,
  { name }: Subject,
  pairs: readonly CrmAttributePair[],
): void {
  if (name === undefined && pairs.length === 0)
    call.warn?.('no attribute matches, so nothing was changed');
}

function severalMatch(
  call: ToolCall,
  name: string,
  pairs: readonly CrmAttributePair[],
): ToolResult {
  const lines = pairs.map(({ id, value }) => `  Value: ${value} \t(id=${id})\n`).join('');
  const stdout = `Multiple attributes match name=${name}\n${lines}`;
  return {
    ...toolFailure(
      call,
      CRM_EXIT.multiple,
      'several attributes match; choose one with --id or --set-name',
    ),
    stdout,
  };
}

function deletedText(
  { section }: Subject,
  options: CrmAttributeOptions,
  pairs: readonly CrmAttributePair[],
): string {
  const what = section === 'crm_config' ? 'option' : 'attribute';
  const set = options.text('set');
  const inSet = set === undefined ? '' : ` set=${set}`;
  return pairs
    .map(({ id, name }) => `Deleted ${section} ${what}: id=${id}${inSet} name=${name}\n`)
    .join('');
}
