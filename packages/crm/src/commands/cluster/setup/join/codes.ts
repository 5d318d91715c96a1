/** The codes given to `crm cluster join --code`, one for each cluster member. */
import { isIP } from 'node:net';
import { fail, ok, type Result } from '@holdfast/base';
import { isSameAddress } from '@holdfast/base/addresses';
import { isPossibleMemberAddress, type JoinCode, parseJoinCode } from '@holdfast/bootstrap';
import type { CrmShell } from '../../../../core/shell.ts';
import { hostAddresses } from '../host.ts';

/** Returns the next code, or the code of a particular member if `name` and `address` are given. */
export type TakeJoinCode = (name?: string, address?: string) => Promise<Result<JoinCode, string>>;

/**
 * Opens the source of the codes. With `-`, each code is prompted for when needed, or read from standard input, one per
 * line. A code whose address cannot belong to the member is rejected before any connection is made.
 */
export async function openJoinCodes(
  shell: CrmShell,
  given: readonly string[],
  /** True if this host's address was given explicitly. Members may then be behind a router, on a different network. */
  isRouted: boolean,
): Promise<TakeJoinCode> {
  const take = await takeGivenCodes(shell, given);
  const where = { isSameMachine: shell.options.root !== '/', isRouted };
  return async (name, wanted = '') => {
    const code = await take(name, wanted);
    if (!code.ok) return code;
    const { address } = code.value;
    if (name !== undefined && isIP(wanted) !== 0 && !isSameAddress(address, wanted))
      return fail(
        `this code is for the host at ${address}, but ${name} is at ${wanted}; run crm cluster invite on that node`,
      );
    return isPossibleMemberAddress(address, hostAddresses(), where)
      ? ok(code.value)
      : fail(
          `the code refers to ${address}, which is not on any of this host's external networks; check for typos, or add --address if there is a router between the hosts`,
        );
  };
}

async function takeGivenCodes({ io }: CrmShell, given: readonly string[]): Promise<TakeJoinCode> {
  const { ask } = io;
  const isAsked = given.includes('-');
  if (isAsked && ask !== undefined)
    return async (name) => {
      const where = name === undefined ? '' : ` on ${name}`;
      const typed = await ask(`Code from crm cluster invite${where}: `, { isSecret: false });
      return parseJoinCode(typed ?? '');
    };
  const texts = isAsked ? (await io.readFile('-')).trim().split('\n') : given;
  const left = texts.map(parseJoinCode);
  return (name, address = '') => {
    const own = left.findIndex((code) => code.ok && isSameAddress(code.value.address, address));
    const [code] = left.splice(Math.max(0, own), 1);
    const missing = `also run crm cluster invite on ${name ?? 'a member'}, and specify its code as well`;
    return Promise.resolve(code ?? fail(missing));
  };
}
