/** Shared code for the crm_resource commands: the call, its options and error results. */
import { childElements, type XmlElement } from '@holdfast/cib';
import { type Cluster, type ClusterResource, everyResourcePart } from '@holdfast/status';
import type { ToolCall, ToolResult, ToolSteps } from '../call.ts';
import { CRM_EXIT, toolExitCodeWords } from '../exit-codes.ts';
import type { ToolOptions, OptionTable } from '../options.ts';
import { OUTPUT_OPTIONS } from '../output.ts';
import { toolFailure } from '../tool.ts';

export const CRM_RESOURCE_SETTINGS = {
  resource: { spelled: '-r --resource', value: 'RESOURCE', help: 'resource ID' },
  node: { spelled: '-N --node -H --host-uname', value: 'NODE', help: 'node name' },
  value: { spelled: '-v --parameter-value', value: 'VALUE', help: 'value for --set-parameter' },
  meta: { spelled: '-m --meta', help: 'use a meta-attribute instead of a parameter' },
  utilization: {
    spelled: '-z --utilization',
    help: 'use a utilization attribute instead of a parameter',
  },
  type: { spelled: '-t --resource-type', value: 'TYPE', help: 'for --delete: primitive, group …' },
  setName: { spelled: '-s --set-name', value: 'ID', help: 'use only this parameter set' },
  pair: { spelled: '-i --nvpair', value: 'ID', help: 'use only the nvpair with this ID' },
  lifetime: {
    spelled: '-u --lifetime',
    value: 'DURATION',
    help: 'lifetime of a move or ban, such as PT1H',
  },
  promoted: { spelled: '--promoted --master', help: 'apply only to the promoted role' },
  expired: { spelled: '-e --expired', help: 'for --clear: remove only expired constraints' },
  operation: {
    spelled: '-n --operation',
    value: 'NAME',
    help: 'for --cleanup: clear only this operation',
  },
  interval: { spelled: '-I --interval', value: 'TIME', help: 'interval of the --operation' },
  timeout: { spelled: '-T --timeout', value: 'TIME', help: 'how long to wait' },
  recursive: {
    spelled: '--recursive',
    help: 'for --constraints and --meta --set-parameter: follow colocations',
  },
  force: {
    spelled: '-f --force',
    help: 'skip safety checks; for --cleanup and --refresh: not the whole group',
  },
  quiet: { spelled: '-Q --quiet', help: 'print only the value' },
  ...OUTPUT_OPTIONS,
} as const satisfies OptionTable;

export type CrmResourceOptions = Pick<
  ToolOptions<keyof typeof CRM_RESOURCE_SETTINGS>,
  'has' | 'text' | 'last' | 'words'
>;

export type CrmResourceCall = {
  readonly call: ToolCall;
  readonly options: CrmResourceOptions;
};

/** A crm_resource command. `value` is the argument of the command's own option, if it takes one. */
export type CrmResourceVerb = (
  resourceCall: CrmResourceCall,
  value: string | undefined,
) => ToolSteps<ToolResult>;

export function isXmlWanted({ options }: CrmResourceCall): boolean {
  return options.text('output') === 'xml';
}

/** Returns a failure in Pacemaker's format: the message, followed by a description of the exit code. */
export function crmResourceFailure(call: ToolCall, code: number, sentence: string): ToolResult {
  const { stderr } = toolFailure(call, code, sentence);
  return {
    code,
    stdout: '',
    stderr: `${stderr}Error performing operation: ${toolExitCodeWords(code)}\n`,
  };
}

export function crmResourceNotFound(
  call: ToolCall,
  what: 'Resource' | 'Node',
  name: string,
): ToolResult {
  return crmResourceFailure(call, CRM_EXIT.noSuch, `${what} '${name}' not found`);
}

/** Returns one instance (`web:0`) or all instances of a configured resource. */
export function findCrmResourceInstances(
  cluster: Cluster,
  name: string,
): readonly ClusterResource[] {
  const exact = cluster.byId.get(name);
  const parts = everyResourcePart(cluster.resources).filter(({ xmlId }) => xmlId === name);
  return parts.length > 0 || exact === undefined ? parts : [exact];
}

const RESOURCES = new Set(['primitive', 'group', 'clone', 'master', 'bundle']);

/**
 * Returns the resource's configuration element preceded by its ancestors, outermost first, or undefined if it is not
 * found.
 */
export function findCrmResourcePath(
  root: XmlElement,
  name: string,
): readonly [...XmlElement[], XmlElement] | undefined {
  const id = name.replace(/:\d+$/, '');
  const search = (element: XmlElement): readonly XmlElement[] | undefined => {
    for (const child of childElements(element)) {
      if (!RESOURCES.has(child.name)) continue;
      if (child.attributes['id'] === id) return [child];
      const inner = search(child);
      if (inner !== undefined) return [child, ...inner];
    }
    return undefined;
  };
  const resources = childElements(root, 'configuration').flatMap((each) =>
    childElements(each, 'resources'),
  );
  const path = resources.map(search).find((found) => found !== undefined);
  const last = path?.at(-1);
  return path === undefined || last === undefined ? undefined : [...path.slice(0, -1), last];
}
