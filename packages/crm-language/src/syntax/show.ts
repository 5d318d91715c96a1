/** Formats objects in the configure language, so that the output can be loaded again. */
import { childElements, formatXml, newXmlElement, type XmlElement } from '@holdfast/cib';
import { commentsOf, showComment, stripCrmComments } from './comments.ts';
import { parseCrmObject } from './parse.ts';
import { showAcl, showAlert, showBundle } from './show-other.ts';
import { showConstraint } from './show-constraints.ts';
import {
  showGroupOrClone,
  showNode,
  showPrimitive,
  showPropertySet,
  showTag,
  showTopology,
} from './show-objects.ts';
import { shellNormalForm, parsedShellNormalForm } from './normal-form.ts';
import { type ShowOptions } from './show-parts.ts';
import { joinContinuedLines, splitCommandLine } from './tokens.ts';

const SEPARATOR = ' \\\n\t';

/**
 * Formats one object as a command with continuation lines. Anything that the language cannot express, such as nested
 * rules or unknown elements, is shown as raw XML, so that reloading it loses nothing.
 */
export function showObject(object: XmlElement, options: ShowOptions): string {
  const parts = showParts(object, options);
  const text = parts?.join(SEPARATOR);
  const shown =
    text !== undefined && saysTheSame(object, options)
      ? text
      : `xml ${showRawXml(object, options)}`;
  return commentsOf(object).map(showComment).join('') + shown;
}

/** Returns true if parsing the formatted text would produce an equivalent object. */
function saysTheSame(object: XmlElement, options: ShowOptions): boolean {
  const text = showParts(object, options)?.join(SEPARATOR);
  const [line, ...more] = text === undefined ? [] : joinContinuedLines(text);
  const words = line === undefined || more.length > 0 ? undefined : splitCommandLine(line.text);
  if (words?.ok !== true) return false;
  const parsed = parseCrmObject(words.value);
  return parsed.ok && parsedShellNormalForm(parsed.value) === shellNormalForm(object);
}

/**
 * Formats an object as raw XML. Defaults are wrapped in their section, because resource and operation defaults use
 * the same element.
 */
function showRawXml(object: XmlElement, { section }: ShowOptions): string {
  const isDefaults = object.name === 'meta_attributes' && section !== undefined;
  const whole = isDefaults ? newXmlElement(section, {}, [object]) : object;
  return formatXml(stripCrmComments(whole)).trimEnd().replaceAll('\n', SEPARATOR);
}

type Shower = (object: XmlElement, options: ShowOptions) => readonly string[];

const SHOWERS: Readonly<Record<string, Shower>> = {
  primitive: showPrimitive,
  template: showPrimitive,
  group: showGroupOrClone,
  clone: showGroupOrClone,
  master: showGroupOrClone,
  bundle: showBundle,
  node: showNode,
  cluster_property_set: (object, options) => showPropertySet('property', object, options),
  meta_attributes: (object, options) =>
    showPropertySet(options.section ?? 'rsc_defaults', object, options),
  'fencing-topology': (object) => showTopology(childElements(object, 'fencing-level')),
  tag: showTag,
  alert: showAlert,
  acl_role: showAcl,
  acl_target: showAcl,
  acl_group: showAcl,
  acl_user: showAcl,
};

function showParts(object: XmlElement, options: ShowOptions): readonly string[] | undefined {
  const shower = Object.hasOwn(SHOWERS, object.name) ? SHOWERS[object.name] : undefined;
  return shower === undefined ? showConstraint(object, options) : shower(object, options);
}
