/** Looks up the host's users and groups in all configured sources, such as local files and LDAP. */
import { type ExecException, execFile } from 'node:child_process';
import { promisify } from 'node:util';

const run = promisify(execFile);

/** Timeout for an unresponsive directory service. */
const ANSWER_MS_MAX = 5000;

export type HostAccount = {
  readonly uid: number;
  readonly name: string;
  /** Names of all groups that the user belongs to. */
  readonly groups: readonly string[];
};

/** Returns the account, or undefined if the host does not know the user. */
export async function hostAccount(name: string): Promise<HostAccount | undefined> {
  const [uid, groups] = await Promise.all([hostUserId(name), answerOf('id', ['-Gnz', '--', name])]);
  if (uid === undefined || groups === undefined) return undefined;
  return { uid, name, groups: groups.split('\0').filter((each) => each !== '') };
}

/** Returns the UID. If the user is in the host's local files, no directory service is queried. */
export async function hostUserId(name: string): Promise<number | undefined> {
  const [, , uid] = (await answerOf('getent', ['passwd', '--', name]))?.split(':') ?? [];
  return uid === undefined ? undefined : Number(uid);
}

export type HostGroup = { readonly gid: number; readonly members: readonly string[] };

/**
 * Returns the group, or undefined if the host does not know it. `members` omits users who have this group as their
 * primary group.
 */
export async function hostGroup(name: string): Promise<HostGroup | undefined> {
  const line = await answerOf('getent', ['group', '--', name]);
  const [, , gid, members = ''] = line?.trim().split(':') ?? [];
  if (gid === undefined) return undefined;
  return { gid: Number(gid), members: members.split(',').filter((each) => each !== '') };
}

/** The last result of each query, used as a fallback if the directory service times out. */
const answers = new Map<string, string>();

async function answerOf(program: string, words: readonly string[]): Promise<string | undefined> {
  const question = [program, ...words].join(' ');
  try {
    const { stdout } = await run(program, [...words], { timeout: ANSWER_MS_MAX });
    answers.set(question, stdout);
  } catch (cause) {
    const { killed: isLate = false, stdout = '' } = cause as ExecException & { stdout?: string };
    // `id` fails if one of the user's groups has no name, but still lists the others.
    if (!isLate && stdout !== '') answers.set(question, stdout);
    else if (!isLate) answers.delete(question);
  }
  return answers.get(question);
}
