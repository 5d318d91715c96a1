/** `crm_attribute`: node attributes and cluster options (C5.6). */
import { runCrmAttributeCommand } from '../attribute-command.ts';
import { CRM_ATTRIBUTE_OPTIONS } from '../attribute-scope.ts';
import { defineTool } from '../tool.ts';

export const crmAttribute = defineTool({
  summary: 'query and change node attributes and cluster options',
  options: CRM_ATTRIBUTE_OPTIONS,
  isLong: ['pattern'],
  run: (call, options) => runCrmAttributeCommand(call, options),
});
