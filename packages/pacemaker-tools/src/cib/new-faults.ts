/** Finds the problems that a change introduces. Existing ones are ignored, and `validate-with="none"` disables the checks. */
import {
  childElements,
  type CibFault,
  cibConfigurationElement,
  describeCibFault,
  everyElement,
  uniqueCibId,
  verifyCibSchema,
  verifyConfiguration,
  type XmlElement,
} from '@holdfast/cib';
import type { ToolCall } from '../call.ts';

export type CibEdit = { readonly before: XmlElement; readonly after: XmlElement };

export function newCibErrors(edit: CibEdit): readonly string[] {
  return newFaults(edit, (cib) => [
    ...rootErrors(cib),
    ...verifyConfiguration(cib).filter(({ severity }) => severity === 'error'),
  ]);
}

export function newDuplicateIds(edit: CibEdit): readonly string[] {
  return newFaults(edit, (cib) => {
    const seen = new Set<string>();
    return [...everyElement(cibConfigurationElement(cib))].flatMap((each): readonly CibFault[] => {
      const element = uniqueCibId(each);
      if (element === undefined) return [];
      const isUsed = seen.has(element);
      seen.add(element);
      const what = 'this ID is already in use; choose another one';
      return isUsed ? [{ severity: 'error', element, attribute: '', value: '', what }] : [];
    });
  });
}

export function warnAboutSchema(call: ToolCall, edit: CibEdit): void {
  for (const text of newFaults(edit, verifyCibSchema)) call.warn?.(text);
}

function newFaults(
  { before, after }: CibEdit,
  verify: (cib: XmlElement) => readonly CibFault[],
): readonly string[] {
  if (after.attributes['validate-with'] === 'none') return [];
  const found = verify(after).map(describeCibFault);
  if (found.length === 0) return found;
  const known = new Set(verify(before).map(describeCibFault));
  return found.filter((text) => !known.has(text));
}

function rootErrors(cib: XmlElement): readonly CibFault[] {
  const error = (attribute: string, what: string): CibFault => {
    const value = cib.attributes[attribute] ?? '';
    return { severity: 'error', element: 'cib', attribute, value, what };
  };
  return [
    ...(childElements(cib, 'configuration').length > 0
      ? []
      : [error('', '<configuration> is missing; to remove everything, use --erase')]),
    ...['admin_epoch', 'epoch', 'num_updates']
      .filter((name) => !/^\d+$/.test(cib.attributes[name] ?? '0'))
      .map((name) => error(name, 'expected a nonnegative integer')),
    ...childElements(cib)
      .filter(({ name }) => name !== 'configuration' && name !== 'status')
      .map(({ name }) =>
        error('', `<${name}> has no effect here; specify its section with --scope`),
      ),
  ];
}
