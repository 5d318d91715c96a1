/**
 * `crm_master`: the legacy name of `crm_attribute --promotion`. The score is permanent unless `-l reboot` is given
 * (C5.6.8).
 */
import { runCrmAttributeCommand } from '../attributes/command.ts';
import { CRM_ATTRIBUTE_OPTIONS, nodeAttributeSection } from '../attributes/scope.ts';
import { defineTool } from '../tool.ts';

export const crmMaster = defineTool({
  summary: "query and change a resource's promotion score (like crm_attribute --promotion)",
  options: {
    ...CRM_ATTRIBUTE_OPTIONS,
    resource: {
      spelled: '-r --resource',
      value: 'RESOURCE',
      help: "default: the calling agent's resource",
    },
  },
  *run(call, options) {
    const named = options.text('resource') ?? options.text('promotion');
    const resource = named ?? call.environment['OCF_RESOURCE_INSTANCE'] ?? '';
    if (resource === '') return { code: 1, stdout: '', stderr: 'error: No resource specified\n' };
    const section = nodeAttributeSection(call, options);
    return yield* runCrmAttributeCommand(call, options, { name: `master-${resource}`, section });
  },
});
