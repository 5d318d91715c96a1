/** The CIB sections that a command can be restricted to. */
import { firstChild } from '../xml/walk.ts';
import type { XmlElement } from '../xml/xml.ts';

const IN_CONFIGURATION = [
  'crm_config',
  'nodes',
  'resources',
  'constraints',
  'rsc_defaults',
  'op_defaults',
  'fencing-topology',
  'acls',
  'alerts',
  'tags',
] as const;

const SECTIONS: ReadonlyMap<string, readonly string[]> = new Map<string, readonly string[]>([
  ['cib', []],
  ['all', []],
  ['configuration', ['configuration']],
  ['status', ['status']],
  ['tickets', ['status', 'tickets']],
  ...IN_CONFIGURATION.map((name): [string, string[]] => [name, ['configuration', name]]),
]);

export const SECTION_NAMES: readonly string[] = [...SECTIONS.keys()];

/** Returns the element names that lead from `<cib>` to the section, or undefined if the section is unknown. */
export function sectionSteps(name: string): readonly string[] | undefined {
  return SECTIONS.get(name);
}

/** Returns the section, or undefined if it is unknown or absent from this CIB. */
export function findSection(cib: XmlElement, name: string): XmlElement | undefined {
  const steps = sectionSteps(name);
  if (steps === undefined) return undefined;
  return steps.reduce<XmlElement | undefined>((found, step) => firstChild(found, step), cib);
}
