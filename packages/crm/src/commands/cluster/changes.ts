/** Defines `cluster changes`. */
import { defineShellCommand, JSON_OPTION } from '../../core/level.ts';

export const changesCommand = defineShellCommand({
  names: 'changes',
  help: 'List the running and unfinished changes to the hosts, such as a setup that was interrupted.',
  details:
    'The command reads the records of both nodes over SSH. Discard a record only if you have finished or reverted the change by hand, because it can then no longer be resumed or rolled back.',
  options: [
    {
      name: '--discard',
      value: { name: 'NAME', kind: 'text' },
      help: 'forget the unfinished changes of this service, volume or guest; the name cluster also ends a patch',
    },
    JSON_OPTION,
  ],
  run: async (shell, { discard, json }) => {
    const { discardChanges, listChanges } = await import('../../change/list.ts');
    if (discard === undefined) return listChanges(shell, json);
    const { discardPatch, hasPatchRecord } = await import('./patch/discard.ts');
    if (await hasPatchRecord(shell, discard)) return discardPatch(shell, json);
    const { endTrial } = await import('../../recipes/settings-trial.ts');
    return discardChanges(shell, discard, json, endTrial);
  },
});
