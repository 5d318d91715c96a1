/** `pacemaker-schedulerd metadata` and its siblings, from which pcs and crmsh learn the valid options. */
import { formatXml } from '@holdfast/cib';
import { CRM_EXIT } from '../exit-codes.ts';
import {
  DAEMON_OPTION_TYPES,
  type DescribedOption,
  OPTION_LISTS,
  optionMetadata,
} from '../option-metadata.ts';
import { defineTool, PACEMAKER_VERSION, type Tool, toolFailure, toolSuccess } from '../tool.ts';

const OF_BASED = /^(enable-acl|cluster-ipc-limit)$/;
const OF_CONTROLD =
  /^(dc-|join-|cluster-(infrastructure|name|recheck-interval)$|(load-threshold|node-action-limit|fence-reaction|election-timeout|shutdown-escalation|transition-delay|stonith-watchdog-timeout|stonith-max-attempts)$)/;

function metadataTool(summary: string, options: readonly DescribedOption[]): Tool {
  return defineTool({
    summary: `with the argument "metadata", describe the ${summary.toLowerCase()}`,
    options: {},
    *run(call, { words }) {
      // crmsh reads the version from the controller.
      if (words.join(' ') === 'version')
        return toolSuccess(`CRM Version: ${PACEMAKER_VERSION} (holdfast-${call.version})\n`);
      if (words.join(' ') !== 'metadata') {
        const sentence =
          'only "metadata" and "version" are supported; holdfastd replaces this daemon';
        return toolFailure(call, CRM_EXIT.unsupported, sentence);
      }
      const metadata = optionMetadata(
        { name: call.program, summary, options },
        DAEMON_OPTION_TYPES,
      );
      return toolSuccess(`<?xml version="1.0"?>\n${formatXml(metadata)}`);
    },
  });
}

const { cluster, fencing } = OPTION_LISTS;

/** Pacemaker installs these programs in a directory of their own. */
export const DAEMON_TOOLS = {
  'pacemaker-based': metadataTool(
    'Options for access to the configuration',
    cluster.options.filter(({ name }) => OF_BASED.test(name)),
  ),
  'pacemaker-controld': metadataTool(
    'Options of the controller',
    cluster.options.filter(({ name }) => OF_CONTROLD.test(name)),
  ),
  'pacemaker-schedulerd': metadataTool(
    'Options of the scheduler',
    cluster.options.filter(({ name }) => !OF_BASED.test(name) && !OF_CONTROLD.test(name)),
  ),
  'pacemaker-fenced': metadataTool(fencing.summary, fencing.options),
} as const;
