/** Test helpers that set up a machine with a BMC and open IPMI sessions to it. */
import type { Result } from '@holdfast/base';
import {
  describeIpmiFault,
  type IpmiFault,
  type IpmiLoginOptions,
  readChassisStatus,
  readIpmiLogin,
  type IpmiSession,
  CHASSIS_STATUS_COMMAND,
  withIpmiSession,
} from '@holdfast/ipmi';
import type { OutletBank, PduEvent } from '@holdfast/lab';
import { type Bench, bench } from './bench.ts';

export const PORT = 6230;

export const USERS = [
  { name: 'admin', password: 'secret', privilege: 'administrator' },
  { name: 'operator', password: 'oppass', privilege: 'operator' },
  { name: 'viewer', password: 'viewpass', privilege: 'user' },
  { name: 'long', password: '0123456789abcdefghij', privilege: 'administrator' },
  { name: 'onlyone', password: 'one', privilege: 'administrator', sessions: 1 },
];

export type BmcBench = Bench & { readonly bank: OutletBank; readonly power: () => string };

/** Starts a lab with one machine and its BMC. `bmc` overrides the default BMC settings. */
export async function bmcBench(
  bmc: Readonly<Record<string, unknown>> = {},
  machine: Readonly<Record<string, unknown>> = {},
  feeder: readonly object[] = [],
): Promise<BmcBench> {
  const device = { name: 'bmc', kind: 'bmc', port: PORT, machine: 'haone', users: USERS, ...bmc };
  const made = await bench([{ name: 'haone', ...machine }], [device, ...feeder]);
  return {
    ...made,
    bank: made.lab.bank('bmc'),
    power: () => made.machine('haone')?.power ?? 'gone',
  };
}

/** Logs in and runs `work`. Returns its result, or the error message. */
export async function talk<Value>(
  { address }: Bench,
  words: Partial<IpmiLoginOptions>,
  work: (session: IpmiSession) => Promise<Result<Value, IpmiFault>>,
): Promise<Value | string> {
  const given: IpmiLoginOptions = {
    username: 'admin',
    password: 'secret',
    suites: [17],
    privilege: 'administrator',
    repeatMs: 200,
    loginMs: 1000,
    commandMs: 1000,
    ...words,
  };
  const login = readIpmiLogin(given);
  const said = { where: 'bmc', username: given.username, privilege: given.privilege };
  if (!login.ok) return describeIpmiFault(login.fault, said);
  const answer = await withIpmiSession({ host: address, port: PORT }, login.value, work);
  return answer.ok ? answer.value : describeIpmiFault(answer.fault, said);
}

/** Returns `on`, `off`, or the reason why the power state is unknown. */
export async function status(made: Bench, words: Partial<IpmiLoginOptions> = {}): Promise<string> {
  const data = await talk(made, words, (session) => session.ask(CHASSIS_STATUS_COMMAND, true));
  return typeof data === 'string' ? data : (readChassisStatus(data)?.power ?? 'too short');
}

/** Returns the outcomes of all power commands and logins in order, as short strings. */
export function story({ lab }: Bench): string[] {
  return lab.events().flatMap((event: PduEvent) => {
    if (event.kind === 'session') return [`${event.what} ${event.user}`.trim()];
    return event.kind === 'set' ? [`${event.command} ${event.outcome}`] : [];
  });
}
