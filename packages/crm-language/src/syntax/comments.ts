/** Converts between `# …` lines and XML comments in the CIB. A comment line belongs to the object that follows it. */
import { xmlTextOf, withChildren, type XmlElement, type XmlNode } from '@holdfast/cib';
import { isCrmResourceElement } from './resource-elements.ts';

/** Substitute for a hyphen in the positions where an XML comment forbids one: after another hyphen, and at the end. */
const HYPHEN = '\u2010';

export function commentNode(line: string): XmlNode {
  return { kind: 'comment', text: xmlTextOf(line).replace(/(?<=-)-|-$/g, HYPHEN) };
}

/**
 * Formats a comment as script lines. Trailing backslashes are removed, because they would be read as line
 * continuations.
 */
export function showComment(text: string): string {
  return text
    .replaceAll(HYPHEN, '-')
    .split('\n')
    .map((line) => `#${line.replace(/\\+\s*$/, '')}\n`)
    .join('');
}

/** Returns an object's comments at any depth, excluding those of nested resources. */
export function commentsOf(object: XmlElement): readonly string[] {
  return object.children.flatMap((child) => {
    if (child.kind === 'comment') return [child.text];
    return child.kind === 'text' || isCrmResourceElement(child) ? [] : commentsOf(child);
  });
}

export function stripCrmComments(object: XmlElement): XmlElement {
  const kept = object.children.filter(({ kind }) => kind !== 'comment');
  return withChildren(
    object,
    kept.map((child) => (child.kind === 'element' ? stripCrmComments(child) : child)),
  );
}
