/** Describes the options of the cluster in the format of an agent's metadata, against which clients validate. */
import { CLUSTER_PROPERTIES, META_ATTRIBUTES, newXmlElement, type XmlElement } from '@holdfast/cib';
import { FENCING_PARAMETERS, type FencingParameter } from '@holdfast/fencing';
import type { ToolCall, ToolResult } from './call.ts';
import { CRM_EXIT } from './exit-codes.ts';
import type { OptionTable, ToolOptions } from './options.ts';
import { xmlResult, xmlTextElement } from './pacemaker-result.ts';
import { PACEMAKER_VERSION, toolFailure, toolSuccess } from './tool.ts';

export type DescribedOption = FencingParameter & {
  readonly aliases?: readonly string[];
  readonly oldWords?: ReadonlyMap<string, string>;
};

export type OptionList = {
  /** The name of the agent in the metadata. */
  readonly name: string;
  readonly summary: string;
  readonly options: readonly DescribedOption[];
};

/** Parameters that belong to the fence agent or to the meta-attributes, although a device may also have them. */
const NOT_OF_FENCER: ReadonlySet<string> = new Set([
  'action',
  'priority',
  'provides',
  'stonith-timeout',
]);

export const OPTION_LISTS = {
  cluster: { name: 'cluster-options', summary: 'Cluster options', options: CLUSTER_PROPERTIES },
  primitive: {
    name: 'primitive-meta',
    summary: 'Meta-attributes of resources',
    options: META_ATTRIBUTES,
  },
  fencing: {
    name: 'fence-attributes',
    summary: 'Parameters that every fence device has',
    options: FENCING_PARAMETERS.filter(({ name }) => !NOT_OF_FENCER.has(name)),
  },
} as const satisfies Readonly<Record<string, OptionList>>;

export const LIST_OPTIONS_OPTIONS = {
  all: { spelled: '--all', help: '--list-options always lists all options' },
} as const satisfies OptionTable;

/** Implements `--list-options`, for a tool that offers the lists in `offered`. */
export function listOptions(
  call: ToolCall,
  options: Pick<ToolOptions<'listOptions' | 'output'>, 'text'>,
  offered: readonly (keyof typeof OPTION_LISTS)[],
): ToolResult {
  const wanted = options.text('listOptions') ?? '';
  const kind = offered.find((each) => each === wanted);
  if (kind === undefined) {
    const sentence = `--list-options must be ${offered.join(' or ')}, not ${wanted}`;
    return toolFailure(call, CRM_EXIT.usage, sentence);
  }
  const list: OptionList = OPTION_LISTS[kind];
  if (options.text('output') === 'xml') return xmlResult(call, [optionMetadata(list, TYPES)]);
  const lines = list.options.map(({ name, type, fallback, meaning }) => {
    const values = typeof type === 'string' ? (TYPES[type] ?? 'string') : type.join(', ');
    const usual = fallback === '' ? 'no default' : `default: ${fallback}`;
    return `  * ${name}: ${meaning}\n    * Possible values: ${values} (${usual})\n`;
  });
  return toolSuccess(`${list.summary}\n\n${lines.join('')}`);
}

/** Maps Holdfast's option types to those of the metadata. Every other type is `string`. */
type TypeNames = Readonly<Partial<Record<DescribedOption['type'] & string, string>>>;

const TYPES: TypeNames = {
  boolean: 'boolean',
  integer: 'integer',
  duration: 'duration',
  score: 'score',
};

/** The types of Pacemaker 2.1, which clients expect from a daemon's `metadata` command. */
export const DAEMON_OPTION_TYPES: TypeNames = {
  ...TYPES,
  duration: 'time',
  'duration-or-auto': 'time',
  score: 'integer',
};

/** Returns the `<resource-agent>` element. An option with several names appears under each of them. */
export function optionMetadata(
  { name, summary, options }: OptionList,
  types: TypeNames,
): XmlElement {
  const parameters = options.flatMap((option) =>
    [option.name, ...(option.aliases ?? [])].map((spelling) =>
      newXmlElement('parameter', { name: spelling }, [
        ...descriptions(spelling === option.name ? option.meaning : `same as ${option.name}`),
        contentElement(option, types),
      ]),
    ),
  );
  return newXmlElement('resource-agent', { name, version: PACEMAKER_VERSION }, [
    xmlTextElement('version', '1.1'),
    ...descriptions(summary),
    newXmlElement('parameters', {}, parameters),
  ]);
}

function descriptions(text: string): readonly XmlElement[] {
  return ['longdesc', 'shortdesc'].map((tag) => xmlTextElement(tag, text, { lang: 'en' }));
}

function contentElement(
  { type, fallback, oldWords }: DescribedOption,
  types: TypeNames,
): XmlElement {
  const usual = fallback === '' ? {} : { default: fallback };
  if (typeof type === 'string')
    return newXmlElement('content', { type: types[type] ?? 'string', ...usual });
  const values = [...type, ...(oldWords?.keys() ?? [])];
  const choices = values.map((value) => newXmlElement('option', { value }));
  return newXmlElement('content', { type: 'select', ...usual }, choices);
}
