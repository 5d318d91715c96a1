/** Reads alerts, the programs that are notified of cluster events. */
import { ownValue } from '@holdfast/base';
import type { CibAlert, AlertRecipient, AlertSelection } from '../model/model.ts';
import { attributeFault, type ReadContext } from './context.ts';
import { readNvSets } from './nvsets.ts';
import { childElements, firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

export function readAlerts(
  context: ReadContext,
  section: XmlElement | undefined,
): readonly CibAlert[] {
  if (section === undefined) return [];
  return childElements(section, 'alert').flatMap((alert) => {
    const { id = '', path = '' } = alert.attributes;
    if (path === '') {
      const what = 'is missing: an alert needs a program to call';
      context.faults.push(attributeFault(alert, 'path', what));
      return [];
    }
    const recipients = childElements(alert, 'recipient').map((recipient): AlertRecipient => ({
      id: recipient.attributes['id'] ?? '',
      value: recipient.attributes['value'] ?? '',
      ...readSets(context, recipient),
    }));
    const select = readSelection(firstChild(alert, 'select'));
    return [{ id, path, select, recipients, ...readSets(context, alert) }];
  });
}

function readSets(context: ReadContext, element: XmlElement): Pick<CibAlert, 'meta' | 'instance'> {
  return {
    meta: readNvSets(context, element, 'meta_attributes'),
    instance: readNvSets(context, element, 'instance_attributes'),
  };
}

/** The default selection. Attribute events must be selected explicitly (C7.2). */
const USUAL: AlertSelection = { kinds: ['node', 'fencing', 'resource'], attributes: [] };

function readSelection(select: XmlElement | undefined): AlertSelection {
  if (select === undefined || childElements(select).length === 0) return USUAL;
  const kinds = childElements(select).flatMap(({ name }) => {
    const kind = ownValue(KINDS, name);
    return kind === undefined ? [] : [kind];
  });
  const names = childElements(select, 'select_attributes').flatMap((chosen) =>
    childElements(chosen, 'attribute').map(({ attributes }) => attributes['name'] ?? ''),
  );
  return { kinds, attributes: names };
}

const KINDS: Readonly<Record<string, AlertSelection['kinds'][number]>> = {
  select_nodes: 'node',
  select_fencing: 'fencing',
  select_resources: 'resource',
  select_attributes: 'attribute',
};
