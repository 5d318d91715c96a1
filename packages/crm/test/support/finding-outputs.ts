/** Runs the outputs of `crm` on a healthy pair whose daemon serves a given list of findings. */
import { parseXml } from '@holdfast/cib';
import type { Finding } from '@holdfast/ipc';
import type { Test } from 'tap';
import { resourceProgress } from '#src/workloads/common/readiness.js';
import { readStatusWithFindings } from '#src/core/status.js';
import { shellFor } from './crm.js';
import { fakeDaemon } from './fake-daemon.js';
import { cibText, CONF, GOAL } from './recipe-cluster.js';
import { valueOf } from './recipe-facts.js';

type Ended = { readonly code: number; readonly out: string };
type Outputs = Readonly<Record<'simple' | 'status' | 'recipe', string>> & {
  readonly health: Ended;
};

export async function openCrmOutputs(
  t: Test,
): Promise<(findings: readonly Finding[]) => Promise<Outputs>> {
  const daemon = await fakeDaemon(t);
  daemon.cib = valueOf(parseXml(cibText({})));
  const shell = await shellFor(daemon, false, '/nonexistent');
  for (const directory of ['holdfast', 'corosync'])
    shell.files.set(`/nonexistent/etc/${directory}/corosync.conf`, CONF);
  const run = async (line: string): Promise<Ended> => {
    shell.said.out = '';
    return { code: await shell.run(line), out: shell.said.out };
  };
  return async (findings) => {
    daemon.findings = findings;
    const status = valueOf(await readStatusWithFindings(shell.place.shell));
    return {
      simple: (await run('status simple')).out,
      status: (await run('status')).out,
      health: await run('cluster health --local'),
      recipe: JSON.stringify(resourceProgress(status, GOAL)),
    };
  };
}
