/** Parses the parts of an agent's metadata that the checks need. */
import {
  fail,
  milliseconds,
  type Milliseconds,
  ok,
  parseDuration,
  type Result,
} from '@holdfast/base';
import { childElements, firstChild, parseXml, type XmlElement } from '@holdfast/cib';

export type AgentMetadataAction = {
  readonly name: string;
  /** The timeout as written in the metadata. */
  readonly timeout: string | undefined;
  readonly depth: string | undefined;
};

export type AgentMetadataParameter = {
  readonly name: string;
  readonly type: string | undefined;
  readonly initial: string | undefined;
  readonly isRequired: boolean;
  readonly isUnique: boolean;
  readonly isReloadable: boolean;
  readonly isDescribed: boolean;
  /** Whether the parameter is only an alias of another one. */
  readonly isOldName: boolean;
};

export type AgentMetadata = {
  readonly name: string;
  readonly actions: readonly AgentMetadataAction[];
  readonly parameters: readonly AgentMetadataParameter[];
};

/** Maximum number of characters of unexpected output to quote. */
const WORDS_MAX = 60;

const BARE_AMPERSAND = /&(?!#?\w+;)/;

/** The default timeout of an operation. */
const TIMEOUT_DEFAULT = milliseconds(20_000);

export function readTestedMetadata(text: string): Result<AgentMetadata, string> {
  const before = text.slice(0, Math.max(0, text.indexOf('<'))).trim();
  if (before !== '')
    return fail(
      `meta-data prints "${before.slice(0, WORDS_MAX)}" before the XML: print only the XML`,
    );
  const bare = text.split('\n').findIndex((line) => BARE_AMPERSAND.test(line));
  if (bare >= 0 && !text.includes('<![CDATA['))
    return fail(
      `line ${bare + 1} of the metadata has a bare &, which is invalid in XML: write &amp;`,
    );
  const parsed = parseXml(text.replace(/<!DOCTYPE[^>]*>/, ''));
  if (!parsed.ok) {
    const { line, column, what } = parsed.fault;
    return fail(`the metadata is not valid XML: line ${line}, column ${column + 1}: ${what}`);
  }
  const root = parsed.value;
  if (root.name !== 'resource-agent')
    return fail(
      `the root element of the metadata is <${root.name}>: it must be <resource-agent name="…">`,
    );
  return ok({
    name: root.attributes['name'] ?? '',
    actions: listOf(root, 'actions', 'action').map(({ attributes }) => ({
      name: attributes['name'] ?? '',
      timeout: attributes['timeout'],
      depth: attributes['depth'],
    })),
    parameters: listOf(root, 'parameters', 'parameter').map(readParameter),
  });
}

function listOf(root: XmlElement, list: string, item: string): readonly XmlElement[] {
  const found = firstChild(root, list);
  return found === undefined ? [] : childElements(found, item);
}

function readParameter(element: XmlElement): AgentMetadataParameter {
  const { name = '', required, unique, reloadable, ...rest } = element.attributes;
  const content = firstChild(element, 'content')?.attributes;
  return {
    name,
    type: content?.['type'],
    initial: content?.['default'],
    isRequired: isYes(required),
    isUnique: isYes(unique) || rest['unique-group'] !== undefined,
    isReloadable: isYes(reloadable),
    isDescribed:
      firstChild(element, 'shortdesc') !== undefined ||
      firstChild(element, 'longdesc') !== undefined,
    isOldName: isYes(rest['deprecated']) || rest['obsoletes'] !== undefined,
  };
}

function isYes(value: string | undefined): boolean {
  return value === '1' || value === 'true' || value === 'yes';
}

export function hasTestedAction(metadata: AgentMetadata | undefined, name: string): boolean {
  return metadata?.actions.some((action) => action.name === name) === true;
}

/**
 * Returns the longest timeout that the metadata recommends for an action, or the cluster's default if there is none.
 */
export function testedActionTimeout(
  metadata: AgentMetadata | undefined,
  name: string,
): Milliseconds {
  const lengths = (metadata?.actions ?? [])
    .filter((action) => action.name === name)
    .flatMap(({ timeout }) => {
      const read = parseDuration(timeout ?? '');
      return read.ok && read.value > 0 ? [read.value] : [];
    });
  return lengths.length === 0 ? TIMEOUT_DEFAULT : milliseconds(Math.max(...lengths));
}
