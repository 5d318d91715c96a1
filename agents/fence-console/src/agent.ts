/** Fence agent that controls a rack PDU through its SSH console. */
import {
  checkDeviceIdentity,
  type DeviceAnswer,
  defineFenceAgent,
  type FenceContext,
  type PowerState,
  unlessAborted,
} from '@holdfast/agent';
import { fail, ok } from '@holdfast/base';
import { CONSOLE_BUSY, type ConsoleLogin, logIn, type LoginFault } from './connection.ts';
import { type ConsoleSession, detectConsole, type OutletRow } from './console-session.ts';

const PARAMETERS = {
  ip: {
    type: 'string',
    required: true,
    aliases: ['ipaddr'],
    shortdesc: 'Address or host name of the console',
  },
  ipport: {
    type: 'integer',
    default: 22,
    minimum: 1,
    maximum: 65_535,
    shortdesc: 'TCP port of the SSH service',
  },
  username: { type: 'string', required: true, aliases: ['login'], shortdesc: 'Login name' },
  password: { type: 'string', isPrivate: true, aliases: ['passwd'], shortdesc: 'Password' },
  identity_file: { type: 'string', shortdesc: 'Private key file for SSH login' },
  host_key: {
    type: 'string',
    pattern: '^SHA256:[A-Za-z0-9+/]{43}$',
    shortdesc: 'SSH host key fingerprint, as printed by ssh-keygen; by default, the first one seen',
  },
  legacy_ssh: {
    type: 'boolean',
    default: false,
    shortdesc: 'Allow weak legacy ciphers, for consoles that support no others',
  },
  login_timeout: {
    type: 'duration',
    default: '5s',
    shortdesc: 'Timeout for connecting and logging in',
  },
  shell_timeout: {
    type: 'duration',
    default: '3s',
    shortdesc: 'Timeout for the response to a command',
  },
  busy_timeout: {
    type: 'duration',
    default: '10s',
    shortdesc: 'How long to retry while another user is logged in',
  },
} as const;

type Asked = FenceContext<typeof PARAMETERS>;

const BUSY_PAUSE_MS = 300;
const POLL_MS = 100;

export const agent = defineFenceAgent({
  name: 'fence-console',
  version: '1.0.0',
  shortdesc: 'Fence agent for APC rack PDUs over SSH',
  longdesc:
    'Logs in to the console of an APC rack PDU and switches outlets through its command line or menus. These consoles allow one session at a time. If another user is logged in, the agent retries until busy_timeout expires. After switching an outlet off, it stays logged in until the outlet is reported off. A rejected password is not retried, because three failed logins lock out all users.',
  parameters: PARAMETERS,
  actions: {
    set: (context, plug, wanted) =>
      unlessAborted(context.signal, switchOutlet(context, plug, wanted)),
    status: (context, plug) =>
      inside(context, async (console) => {
        const row = await find(console, plug);
        if (!row.ok) return row;
        if (row.value.power !== 'switching') return ok(row.value.power);
        return fail(`outlet ${plug} is still switching and is neither on nor off`);
      }),
    list: (context) =>
      inside(context, async (console) => {
        const rows = await console.rows();
        if (!rows.ok) return rows;
        return ok(rows.value.map(({ outlet, name }) => ({ plug: String(outlet), name })));
      }),
    monitor: (context) =>
      inside(context, async (console) => {
        const rows = await console.rows();
        if (!rows.ok) return rows;
        return rows.value.length > 0 ? ok(undefined) : fail('the console lists no outlets');
      }),
  },
});

function switchOutlet(
  context: Asked,
  plug: string,
  wanted: PowerState,
): Promise<DeviceAnswer<void>> {
  return inside(context, async (console) => {
    const row = await find(console, plug);
    if (!row.ok) return row;
    const told = await console.order(row.value.outlet, wanted);
    if (!told.ok) return told;
    await settle(context, console, { outlet: row.value.outlet, wanted });
    return ok(undefined);
  });
}

/**
 * Finds an outlet by number or name. An outlet that the console does not list is an error and is never treated as
 * off.
 */
async function find(console: ConsoleSession, plug: string): Promise<DeviceAnswer<OutletRow>> {
  const rows = await console.rows();
  if (!rows.ok) return rows;
  const isNumber = /^[1-9]\d{0,3}$/.test(plug);
  const fits = rows.value.filter(({ outlet, name }) =>
    isNumber ? outlet === Number(plug) : name === plug,
  );
  const [row] = fits;
  if (row === undefined) return fail(`outlet ${plug} not found on the console`);
  return fits.length === 1 ? ok(row) : fail(`${fits.length} outlets on the console match ${plug}`);
}

/**
 * Stays logged in until the outlet has switched, so that the node being fenced cannot log in to the console in the
 * meantime.
 */
async function settle(
  context: Asked,
  console: ConsoleSession,
  { outlet, wanted }: { readonly outlet: number; readonly wanted: PowerState },
): Promise<void> {
  const until = context.monotonicNow() + context.parameters.shell_timeout;
  while (context.monotonicNow() < until) {
    const rows = await console.rows();
    if (!rows.ok || rows.value.some((row) => row.outlet === outlet && row.power === wanted)) return;
    await context.sleep(POLL_MS);
  }
}

/**
 * Runs `act` in a console session, which is always closed afterward. Retries the login while the console is busy or
 * does not respond.
 */
async function inside<Value>(
  context: Asked,
  act: (console: ConsoleSession) => Promise<DeviceAnswer<Value>>,
): Promise<DeviceAnswer<Value>> {
  const login = await loginOf(context);
  if (!login.ok) return login;
  const until = context.monotonicNow() + context.parameters.busy_timeout;
  for (;;) {
    const entered = await enter(login.value, context.parameters.shell_timeout);
    if (entered.ok) {
      const { console, end } = entered.value;
      try {
        const answer = await act(console);
        await console.leave();
        return answer;
      } finally {
        end();
      }
    }
    const { kind } = entered.fault;
    const isWorthAnotherTry = kind === 'busy' || kind === 'no-answer';
    if (!isWorthAnotherTry || context.signal.aborted || context.monotonicNow() >= until)
      return fail(describe(entered.fault, context));
    await context.sleep(BUSY_PAUSE_MS);
  }
}

type Entered = { readonly console: ConsoleSession; readonly end: () => void };

async function enter(
  login: ConsoleLogin,
  timeoutMs: number,
): Promise<{ ok: true; value: Entered } | { ok: false; fault: LoginFault }> {
  const talk = await logIn(login);
  if (!talk.ok) return talk;
  const { end } = talk.value;
  const console = await detectConsole(talk.value, timeoutMs);
  if (console.ok) return ok({ console: console.value, end });
  end();
  return fail({ kind: console.fault === CONSOLE_BUSY ? 'busy' : 'no-answer', said: console.fault });
}

function describe({ kind, said }: LoginFault, { parameters }: Asked): string {
  switch (kind) {
    case 'denied':
      return 'login denied: wrong user name, password or key (three failed logins lock out all users)';
    case 'busy':
      return `the console is busy: another user is logged in, or the console is locked after failed logins; retried for ${parameters.busy_timeout} ms`;
    case 'no-answer':
      return `no response: ${said}`;
    case 'stranger':
      return `could not verify the console's identity: ${said}`;
  }
}

async function loginOf(context: Asked): Promise<DeviceAnswer<ConsoleLogin>> {
  const { parameters, files, signal } = context;
  const { ip, ipport, username, password, identity_file } = parameters;
  if (password === undefined && identity_file === undefined) {
    return fail('password or identity_file is required');
  }
  const key = identity_file === undefined ? undefined : await files.read(identity_file);
  if (identity_file !== undefined && key === undefined) {
    return fail(`identity_file=${identity_file}: no such file`);
  }
  return ok({
    ip,
    port: ipport,
    username,
    password,
    key,
    checkHostKey: (fingerprint) =>
      checkDeviceIdentity(context, fingerprint, {
        address: `${ip}:${ipport}`,
        noun: 'host key',
        parameter: 'host_key',
        configured: parameters.host_key,
      }),
    isLegacy: parameters.legacy_ssh,
    timeoutMs: parameters.login_timeout,
    signal,
  });
}
