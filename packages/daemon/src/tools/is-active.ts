/** Serves `crm resource is-active` for the shell's launcher, because cron jobs call it often. */
import type { Caller, Handler, ToolSocketAnswer } from '@holdfast/ipc';
import { isServiceActive } from '@holdfast/metrics';
import { readNodeMachine } from '@holdfast/node';
import type { NodeDriver } from '../node/driver.ts';
import { CRM_STATUS_IN_SHELL } from './crm-status.ts';

/** The shell reports every error. */
export async function answerIsActive(
  api: Handler,
  caller: Caller,
  name: string,
  world: NodeDriver,
): Promise<ToolSocketAnswer> {
  const { confFile, node, ring } = world.parts;
  // The node's view is only as current as its ring thread, so there is no answer while that thread hangs.
  const [serving] = await Promise.all([api('node.serving', {}, caller), ring.status()]);
  if (!serving.ok) return CRM_STATUS_IN_SHELL;
  const cluster = { node: confFile.configured.self.name, quorum: readNodeMachine(node).quorum };
  const local = { cluster, found: world.interpretedCib(), serving: serving.value };
  const isActive = isServiceActive(local, name);
  if (isActive === undefined) return CRM_STATUS_IN_SHELL;
  return { code: isActive ? 0 : 1, stdout: '', stderr: '' };
}
