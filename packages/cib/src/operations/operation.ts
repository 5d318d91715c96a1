/** The operations on a CIB and the reasons why they can be rejected. */
import type { XPathProblem } from '../xpath/select.ts';
import type { XmlElement } from '../xml/xml.ts';
import { SECTION_NAMES } from './sections.ts';

/** The part of the CIB that an operation applies to. The section `cib` means the whole document. */
export type CibScope =
  | { readonly kind: 'section'; readonly name: string }
  | { readonly kind: 'xpath'; readonly expression: string };

export type CibOperation =
  /** Adds objects that do not exist yet. */
  | { readonly kind: 'create'; readonly scope: CibScope; readonly data: XmlElement }
  /** Sets attributes and adds children; removes nothing. */
  | {
      readonly kind: 'modify';
      readonly scope: CibScope;
      readonly data: XmlElement;
      readonly mayCreate: boolean;
    }
  | { readonly kind: 'replace'; readonly scope: CibScope; readonly data: XmlElement }
  /** Deletes the element that matches `data` or, with an XPath scope, the selected element. */
  | { readonly kind: 'delete'; readonly scope: CibScope; readonly data: XmlElement | undefined }
  | { readonly kind: 'delete-all'; readonly scope: CibScope; readonly data: XmlElement | undefined }
  /** Applies a format 2 diff, as written by `crm_diff`. */
  | { readonly kind: 'patch'; readonly diff: XmlElement }
  | { readonly kind: 'erase' }
  | { readonly kind: 'bump' };

export type CibOperationFault =
  | XPathProblem
  | { readonly kind: 'unknown-section'; readonly name: string }
  | { readonly kind: 'no-such-object'; readonly object: string }
  | { readonly kind: 'object-exists'; readonly object: XmlElement }
  | { readonly kind: 'no-data'; readonly operation: string }
  | { readonly kind: 'not-the-whole-cib' }
  | { readonly kind: 'older-version'; readonly current: string; readonly given: string }
  /** The diff's source version is newer than the CIB. */
  | { readonly kind: 'newer-version'; readonly current: string; readonly given: string }
  | { readonly kind: 'patch-does-not-fit'; readonly path: string }
  | { readonly kind: 'not-a-patch'; readonly what: string };

/** Formats an error as one message with the problem, its location and the fix. */
export function describeCibOperationFault(fault: CibOperationFault): string {
  switch (fault.kind) {
    case 'not-an-xpath':
      return `"${fault.text}" is not a valid XPath for selecting elements: ${fault.what}`;
    case 'unknown-section':
      return `unknown section "${fault.name}": expected ${SECTION_NAMES.join(', ')}`;
    case 'no-such-object':
      return `could not find ${fault.object}`;
    case 'object-exists':
      return `<${fault.object.name} id="${fault.object.attributes['id'] ?? ''}"> already exists: modify or replace it`;
    case 'no-data':
      return `${fault.operation} requires XML that identifies the object`;
    case 'not-the-whole-cib':
      return 'the whole <cib> cannot be deleted: erase it instead';
    case 'older-version':
      return `version ${fault.given} is older than ${fault.current}: reread the CIB and retry the change`;
    case 'newer-version':
      return `the diff is based on version ${fault.given}, but the CIB is at ${fault.current}`;
    case 'patch-does-not-fit':
      return `the diff changes ${fault.path}, which does not exist`;
    case 'not-a-patch':
      return `not a valid CIB diff: ${fault.what}`;
  }
}
