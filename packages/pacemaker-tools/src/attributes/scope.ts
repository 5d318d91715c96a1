/** Determines the section, node, set and name that a crm_attribute call refers to (C5.6). */
import { compilePosixRegex, searchPattern } from '@holdfast/cib';
import type { ToolCall } from '../call.ts';
import type { CrmAttributeSection } from './nv-places.ts';
import type { ToolOptions, OptionTable } from '../options.ts';
import { OUTPUT_OPTIONS } from '../output.ts';

export const ATTRIBUTE_WAIT_OPTION = {
  spelled: '-W --wait',
  value: 'WHOM',
  help: 'a change always waits until the cluster has received it',
} as const;

/** The options of crm_attribute. Legacy spellings are listed after the current ones. */
export const CRM_ATTRIBUTE_OPTIONS = {
  name: { spelled: '-n --name --attr-name', value: 'NAME', help: 'attribute or option name' },
  pattern: { spelled: '-P --pattern', value: 'REGEX', help: 'select all matching attributes' },
  promotion: {
    spelled: '-p --promotion',
    value: '[RESOURCE]',
    help: "select a resource's promotion score (default: the calling agent's resource)",
  },
  id: { spelled: '-i --id --attr-id', value: 'ID', help: 'select the nvpair with this XML ID' },
  set: { spelled: '-s --set-name', value: 'SET', help: 'use only this attribute set' },
  query: { spelled: '-G --query --get-value', help: 'show the value (default)' },
  update: { spelled: '-v --update --attr-value', value: 'VALUE', help: 'set the value' },
  delete: { spelled: '-D --delete --delete-attr', help: 'delete the attribute' },
  default: {
    spelled: '-d --default',
    value: 'VALUE',
    help: 'value to show if the attribute is not set',
  },
  node: { spelled: '-N --node -U --node-uname --uname', value: 'NODE', help: "a node's attribute" },
  lifetime: {
    spelled: '-l --lifetime',
    value: 'LIFETIME',
    help: 'reboot (until the node leaves the cluster) or forever',
  },
  type: {
    spelled: '-t --type',
    value: 'SECTION',
    help: 'crm_config, nodes, status, rsc_defaults or op_defaults',
  },
  utilization: { spelled: '-z --utilization', help: "a node's capacity" },
  quiet: { spelled: '-q --quiet -Q', help: 'print only the value' },
  wait: ATTRIBUTE_WAIT_OPTION,
  ...OUTPUT_OPTIONS,
} as const satisfies OptionTable;

export type CrmAttributeOptions = Pick<
  ToolOptions<keyof typeof CRM_ATTRIBUTE_OPTIONS>,
  'has' | 'text' | 'last'
>;

const SECTIONS: Readonly<Record<string, CrmAttributeSection>> = {
  crm_config: 'crm_config',
  rsc_defaults: 'rsc_defaults',
  op_defaults: 'op_defaults',
  nodes: 'nodes',
  forever: 'nodes',
  status: 'status',
  reboot: 'status',
};

/** Returns the value of `--type` or `--lifetime`. They are one setting, so the later one counts. */
export function writtenSection(options: CrmAttributeOptions): string | undefined {
  return options
    .text(options.last('type', 'lifetime') ?? 'type')
    ?.replace(/^(reboot|forever)$/i, (word) => word.toLowerCase());
}

/** Returns the section of an attribute that always belongs to a node, or an error. It is permanent by default. */
export function nodeAttributeSection(
  call: ToolCall,
  options: CrmAttributeOptions,
): ReturnType<typeof crmAttributeSection> {
  const written = writtenSection(options) ?? 'forever';
  const section = SECTIONS[written];
  if (section === 'status' || section === 'nodes') return section;
  const fault = `--lifetime must be reboot or forever, not "${written}"`;
  if (written !== '' && !/^(for|perm)/.test(written)) return { fault };
  call.warn?.(`${fault}; assuming forever`);
  return 'nodes';
}

/** Returns the CIB section that the options select, or an error (C5.6.2). */
export function crmAttributeSection(
  options: CrmAttributeOptions,
): CrmAttributeSection | { readonly fault: string } {
  const written = writtenSection(options);
  if (written === undefined && options.has('promotion')) return 'status';
  if (written !== undefined)
    return (
      SECTIONS[written] ?? {
        fault: `unknown section ${written}; valid sections are ${Object.keys(SECTIONS).join(', ')}`,
      }
    );
  return options.has('node') || options.has('utilization') ? 'nodes' : 'crm_config';
}

/** Returns the name of the promotion score attribute, or undefined if no resource is specified (C5.6.3). */
export function promotionName(
  { environment }: ToolCall,
  options: CrmAttributeOptions,
): string | undefined {
  const resource = options.text('promotion') ?? environment['OCF_RESOURCE_INSTANCE'];
  return resource === undefined || resource === '' ? undefined : `master-${resource}`;
}

/** Returns a filter for attribute names, or undefined if `pattern` is not a valid regular expression. */
export function nameFilter(pattern: string): ((name: string) => boolean) | undefined {
  const compiled = compilePosixRegex(pattern);
  return compiled && ((name) => searchPattern(compiled, name) !== undefined);
}

/** Warns about a name that is probably the result of a quoting error or an unset variable. */
export function warnAboutAttributeName(call: ToolCall, name: string | undefined): void {
  if (name !== undefined && /^$|\s/.test(name))
    call.warn?.(`the name "${name}" is empty or contains a space; check the quoting`);
}
