/** Implements `cluster admit`, which `cluster join` on another host calls over ssh. */
import { SHELL_EXIT_OK } from '../../../../core/shell.ts';
import { defineShellCommand } from '../../../../core/level.ts';

export const clusterAdmitCommand = defineShellCommand({
  names: 'admit',
  help: 'Respond to crm cluster join on another host (internal use only).',
  details:
    'Reads one JSON request from standard input and writes one response to standard output. The response may contain the cluster key.',
  run: async (shell) => {
    const { answerAdmission } = await import('./admission.ts');
    const { parseAdmissionRequest } = await import('./parse-request.ts');
    const request = parseAdmissionRequest(await shell.io.readFile('-'));
    const answer = request.ok ? await answerAdmission(shell, request.value) : request;
    shell.io.out(`${JSON.stringify(answer)}\n`);
    return SHELL_EXIT_OK;
  },
});
