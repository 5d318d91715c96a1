/** Looks up the user of a service through the host's name service. */
import { fail, ok, type Result } from '@holdfast/base';
import type { AgentContext } from '../agent-context.ts';

export type ServiceUser = {
  readonly uid: number;
  readonly gid: number;
  /** The environment variables that a login would set. */
  readonly env: Readonly<Record<string, string>>;
};

export async function lookUpServiceUser(
  run: AgentContext['run'],
  user: string,
): Promise<Result<ServiceUser, string>> {
  const { code, stdout } = await run(['getent', 'passwd', user]);
  const [name = user, , uid, gid, , home = '/', shell = ''] = stdout.trim().split(':');
  if (code !== 0 || uid === undefined || gid === undefined)
    return fail(`user ${user} does not exist on this node`);
  const env = { HOME: home, USER: name, LOGNAME: name, SHELL: shell || '/bin/sh' };
  return ok({ uid: Number(uid), gid: Number(gid), env });
}

/** Returns the IDs of the primary and supplementary groups, separated by spaces. */
export async function lookUpServiceGroups(
  run: AgentContext['run'],
  { env }: ServiceUser,
): Promise<Result<string, string>> {
  const name = env['USER'] ?? '';
  const groups = (await run(['id', '-G', '--', name])).stdout.trim();
  return /^\d+( \d+)*$/.test(groups) ? ok(groups) : fail(`cannot list the groups of user ${name}`);
}
