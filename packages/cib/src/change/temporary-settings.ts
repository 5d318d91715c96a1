/**
 * A command such as `crm resource restart` overrides a resource's meta-attributes for a limited time. A comment in that
 * set names the command's process, so that the daemons can remove the set as soon as the process is lost.
 */
import { everyElement, firstChild } from '../xml/walk.ts';
import type { XmlElement, XmlNode } from '../xml/xml.ts';

export type SettingOwner = {
  readonly node: string;
  readonly bootId: string;
  /** The inode of the PID namespace in which `pid` is valid. */
  readonly namespace: string;
  readonly pid: number;
  readonly startTime: string;
};

export type TemporarySetting = {
  readonly set: XmlElement;
  readonly owner: SettingOwner;
  readonly stopsResource: boolean;
};

const OWNER = /^ held by process (\d+) on (\S+) \((\d+) (\d+) ([\da-f-]+)\) $/;

export function settingOwnerComment(owner: SettingOwner): XmlNode {
  const { node, bootId, namespace, pid, startTime } = owner;
  // An XML comment must not contain two consecutive hyphens.
  const name = node.replaceAll('--', '-%');
  const text = ` held by process ${pid} on ${name} (${startTime} ${namespace} ${bootId}) `;
  return { kind: 'comment', text };
}

export function findTemporarySettings(cib: XmlElement): readonly TemporarySetting[] {
  const resources = firstChild(firstChild(cib, 'configuration') ?? cib, 'resources');
  return [...(resources === undefined ? [] : everyElement(resources))]
    .filter(({ name }) => name === 'meta_attributes')
    .flatMap((set) => {
      const [owner] = set.children.flatMap(readOwner);
      const stopsResource = set.children.some(
        (each) => each.kind === 'element' && each.attributes['name'] === 'target-role',
      );
      return owner === undefined ? [] : { set, owner, stopsResource };
    });
}

function readOwner(child: XmlNode): readonly SettingOwner[] {
  const found = child.kind === 'comment' ? OWNER.exec(child.text) : null;
  if (found === null) return [];
  const [, pid, name = '', startTime = '', namespace = '', bootId = ''] = found;
  return [{ node: name.replaceAll('-%', '--'), bootId, namespace, pid: Number(pid), startTime }];
}

export function withoutTemporarySettings(
  cib: XmlElement,
  settings: readonly TemporarySetting[],
): XmlElement {
  const prune = (element: XmlElement): XmlElement => {
    const children = element.children
      .filter((child) => !settings.some(({ set }) => set === child))
      .map((child) => (child.kind === 'element' ? prune(child) : child));
    const isSame = element.children.every((child, index) => child === children[index]);
    return isSame ? element : { ...element, children };
  };
  return prune(cib);
}
