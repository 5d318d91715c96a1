/** Prints attribute values in the format of crm_attribute (C5.6.5). */
import { newXmlElement } from '@holdfast/cib';
import type { CrmAttributeOptions } from './scope.ts';
import type { ToolCall, ToolResult } from '../call.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { xmlResult } from '../pacemaker-result.ts';
import { toolFailure, toolSuccess } from '../tool.ts';

const NOT_FOUND = 'Error performing operation: No such device or address';

export function showCrmAttributes(
  call: ToolCall,
  options: CrmAttributeOptions,
  { section, name }: { readonly section: string; readonly name: string | undefined },
  found: readonly { readonly name: string; readonly value: string }[],
): ToolResult {
  const instead = options.text('default');
  const isXml = options.text('output') === 'xml';
  if (found.length === 0 && instead === undefined)
    return toolFailure(call, CRM_EXIT.noSuch, NOT_FOUND);
  const shown = found.length > 0 ? found : [{ name: name ?? '', value: instead ?? '' }];
  if (isXml) {
    const elements = shown.map((each) =>
      newXmlElement('attribute', { name: each.name, value: each.value, scope: section }),
    );
    return xmlResult(call, elements);
  }
  const line = (each: { readonly name: string; readonly value: string }): string =>
    options.has('quiet') ? each.value : `scope=${section}  name=${each.name} value=${each.value}`;
  return toolSuccess(shown.map((each) => `${line(each)}\n`).join(''));
}
