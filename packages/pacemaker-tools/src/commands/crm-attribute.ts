/** `crm_attribute`: node attributes and cluster options (C5.6). */
import { runCrmAttributeCommand } from '../attributes/command.ts';
import { CRM_ATTRIBUTE_OPTIONS } from '../attributes/scope.ts';
import { LIST_OPTIONS_OPTIONS, listOptions } from '../option-metadata.ts';
import { defineTool } from '../tool.ts';

export const crmAttribute = defineTool({
  summary: 'query and change node attributes and cluster options',
  options: {
    ...CRM_ATTRIBUTE_OPTIONS,
    ...LIST_OPTIONS_OPTIONS,
    force: { spelled: '--force', help: 'change a data record although a copy is outdated' },
    listOptions: {
      spelled: '-L --list-options',
      value: 'cluster',
      help: 'list the cluster options',
    },
  },
  isLong: ({ has }) => has('pattern'),
  *run(call, options) {
    if (options.last('listOptions', 'query', 'update', 'delete') === 'listOptions')
      return listOptions(call, options, ['cluster']);
    return yield* runCrmAttributeCommand({ ...call, isForced: options.has('force') }, options);
  },
});
