/** Asks the daemon to validate the files that a switch would write. The files are staged in a temporary directory. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import { installedCommand } from '@holdfast/base/installation';
import { COROSYNC_CONF_PATH, HOLDFAST_CONF_PATH } from '@holdfast/corosync-conf';
import { writeHostFile } from '../../../host/replace-file.ts';
import { runHostProgram } from '../../../host/run-program.ts';
import { PACEMAKER_KEY, type PacemakerCluster } from './pacemaker-files.ts';
import { holdfastFilesFor } from './switchover.ts';

/** The output of `holdfastd --check --json`, except for the warnings about corosync.conf, which are differences. */
type StartFindings = { readonly errors: readonly string[]; readonly warnings: readonly string[] };

/** Returns the warnings about SBD, or the reasons why the daemon would not start or run resources. */
export async function checkStartAfterSwitch(
  root: string,
  cluster: PacemakerCluster,
  localNode: string | undefined,
): Promise<Result<readonly string[], readonly string[]>> {
  // With a non-default root, the daemon is given its node name, so the node need not match this host.
  const node = localNode ?? (root === '/' ? undefined : cluster.conf.nodes[0]?.name);
  const staged = await mkdtemp(join(tmpdir(), 'holdfast-check-'));
  try {
    for (const { path, content, mode } of holdfastFilesFor(cluster))
      await writeHostFile(join(staged, path), content, { mode });
    const words = [
      '--check',
      '--json',
      '--root',
      staged,
      ...(node === undefined ? [] : ['--node', node]),
    ];
    const { code, stdout, stderr } = await runHostProgram(installedCommand('holdfastd'), words);
    const conf = join(staged, HOLDFAST_CONF_PATH);
    const linesOf = (text: string): readonly string[] =>
      text
        .replaceAll(conf, join(root, COROSYNC_CONF_PATH))
        .replaceAll(join(staged, 'etc/holdfast/authkey'), join(root, PACEMAKER_KEY))
        .replaceAll(join(staged, 'etc/holdfast/sbd'), cluster.sbd?.path ?? '')
        .split('\n')
        .filter((line) => line !== '');
    // The daemon prints no findings if it could not run the checks at all.
    if (stdout === '') return fail(linesOf(stderr));
    const { errors, warnings } = JSON.parse(stdout) as StartFindings;
    return code === 0 ? ok(warnings.flatMap(linesOf)) : fail(errors.flatMap(linesOf));
  } finally {
    await rm(staged, { recursive: true, force: true });
  }
}
