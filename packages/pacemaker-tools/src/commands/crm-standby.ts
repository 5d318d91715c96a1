/** `crm_standby`: queries and changes a node's `standby` attribute (C5.6.9). */
import { runCrmAttributeCommand } from '../attributes/command.ts';
import {
  CRM_ATTRIBUTE_OPTIONS,
  type CrmAttributeOptions,
  nodeAttributeSection,
  writtenSection,
} from '../attributes/scope.ts';
import { CRM_EXIT } from '../exit-codes.ts';
import { showCrmAttributes } from '../attributes/show-attributes.ts';
import { defineTool } from '../tool.ts';
import type { ToolCall, ToolResult, ToolSteps } from '../call.ts';

export const crmStandby = defineTool({
  summary: "query and change a node's standby mode",
  options: {
    ...CRM_ATTRIBUTE_OPTIONS,
    promotion: { spelled: '-p --promotion', value: '[RESOURCE]', refusal: 'use crm_attribute' },
  },
  *run(call, options) {
    const name = 'standby';
    const isChange = options.last('query', 'update', 'delete') !== 'query';
    const written = writtenSection(options);
    const section = nodeAttributeSection(call, options);
    const first = yield* runCrmAttributeCommand(call, options, { name, section });
    if (options.last('query', 'update', 'delete') === 'delete' && written === undefined)
      return first.code === CRM_EXIT.ok ? yield* deleteTransient(call, options, first) : first;
    if (isChange || first.code !== CRM_EXIT.noSuch || written !== undefined) return first;
    const second = yield* runCrmAttributeCommand(call, options, { name, section: 'status' });
    if (second.code !== CRM_EXIT.noSuch) return second;
    return showCrmAttributes(call, options, { section: 'status', name }, [{ name, value: 'off' }]);
  },
});

/** Without `--lifetime`, `--delete` also ends a standby that would last until the node leaves. */
function* deleteTransient(
  call: ToolCall,
  options: CrmAttributeOptions,
  first: ToolResult,
): ToolSteps<ToolResult> {
  const given = { name: 'standby', section: 'status' } as const;
  const found = yield* runCrmAttributeCommand(call, { ...options, last: () => undefined }, given);
  if (found.code === CRM_EXIT.noSuch) return first;
  const second = yield* runCrmAttributeCommand(call, options, given);
  return { ...second, stdout: first.stdout + second.stdout };
}
