/** Runs fence-ipmi as a program against a simulated BMC. */
import { runAgent } from './bench.ts';
import { type BmcBench, PORT } from './bmc-bench.ts';
import type { Ran } from './peers.ts';

type Act = (given: Readonly<Record<string, string>>) => Promise<Ran>;

export const AGENT = 'fence_holdfast_ipmi';

export function actOn({ address }: BmcBench): Act {
  const base = {
    ip: address,
    ipport: PORT,
    username: 'admin',
    password: 'secret',
    ipmi_repeat: '200ms',
    login_timeout: '1500ms',
    shell_timeout: '1s',
  };
  return (given) => runAgent(AGENT, { ...base, ...given });
}
