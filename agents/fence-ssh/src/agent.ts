/**
 * Fence agent that tells a node to power itself off, using the host's `ssh` client. It is for test clusters only,
 * because a hung node does not respond, and a missing response does not confirm that a node is off.
 */
import { type DeviceAnswer, defineFenceAgent, type FenceContext } from '@holdfast/agent';
import { fail, ok } from '@holdfast/base';

const PARAMETERS = {
  ip: {
    type: 'string',
    aliases: ['ipaddr'],
    shortdesc: 'Address of the node; defaults to the plug',
  },
  ipport: {
    type: 'integer',
    default: 22,
    minimum: 1,
    maximum: 65_535,
    shortdesc: 'SSH port of the node',
  },
  username: { type: 'string', default: 'root', aliases: ['login'], shortdesc: 'Login name' },
  identity_file: { type: 'string', shortdesc: 'Private key file; passwords are not supported' },
  login_timeout: { type: 'duration', default: '5s', shortdesc: 'Connection timeout' },
  command_off: {
    type: 'string',
    default: '(sleep 1; echo o >/proc/sysrq-trigger) >/dev/null 2>&1 </dev/null &',
    shortdesc: 'Command that powers the node off; it must return before the node goes down',
  },
} as const;

type Asked = FenceContext<typeof PARAMETERS>;

/** How long an accepted power-off command stays valid. This is less than the time a machine takes to boot. */
const ORDER_COUNTS_MS = 60_000;

const WARNING =
  'fence-ssh is for test clusters only: it tells the node to power itself off, which a hung node cannot do';

export const agent = defineFenceAgent({
  name: 'fence-ssh',
  version: '1.0.0',
  switchesMains: false,
  shortdesc: 'For test clusters only: tells the node over SSH to power itself off',
  longdesc:
    'FOR TEST CLUSTERS ONLY. Tells the node over SSH to power itself off. The node is considered off if it accepted the command within the last minute and has stopped responding. If the node is not responding and has not accepted a command, the agent reports an error. This agent cannot fence a node that is hung or has lost network connectivity, and cannot power a node on.',
  parameters: PARAMETERS,
  actions: {
    set: async (context, plug, wanted) => {
      context.log('warning', WARNING);
      if (wanted === 'on') return fail('a node cannot be powered on over SSH');
      const told = await ssh(context, plug, context.parameters.command_off);
      if (told.kind === 'done') {
        await keepOrder(context, plug, { takenAt: context.monotonicNow(), wasSilent: false });
        return ok(undefined);
      }
      // A repeated "off" succeeds if the node accepted the first one and is already down.
      const order = told.kind === 'silent' ? await orderOf(context, plug) : undefined;
      return order === undefined ? fail(told.said) : ok(undefined);
    },
    status: async (context, plug) => {
      const asked = await ssh(context, plug, 'true');
      if (asked.kind === 'not-asked') return fail(asked.said);
      const order = await orderOf(context, plug);
      if (asked.kind !== 'silent') {
        // If the node never stopped responding, it is still shutting down. If it was unreachable earlier, it has since
        // restarted and the recorded command no longer applies.
        if (order?.wasSilent !== false) await context.files.remove(recordOf(context, plug));
        return ok('on');
      }
      if (order === undefined)
        return fail(
          `${asked.said}; the target has not accepted a power-off command from this node, so it cannot be confirmed off`,
        );
      await keepOrder(context, plug, { ...order, wasSilent: true });
      return ok('off');
    },
    monitor: () => Promise.resolve<DeviceAnswer<void>>(ok(undefined)),
  },
});

type Heard = {
  /** `not-asked` means that no request left this node, so the lack of a response proves nothing. */
  readonly kind: 'done' | 'alive' | 'silent' | 'not-asked';
  readonly said: string;
};

const SSH_FAILED = 255;
/**
 * Matches errors that mean the host never accepted a connection. An accepted connection shows that the node is up,
 * even if the connection fails later.
 */
const SILENT =
  /connect(?: to .*| failed)?: (?:connection timed out|operation timed out|no route to host|host is down)/i;
const NOT_ASKED = /could not resolve|network is unreachable|network is down/i;

/** Classifies the result of `ssh`. A host that denies a login, or refuses or resets a connection, is up. */
function heardFrom(code: number | undefined, stderr: string): Heard['kind'] {
  if (code === 0) return 'done';
  if (code !== SSH_FAILED || /refused/i.test(stderr)) return 'alive';
  if (SILENT.test(stderr)) return 'silent';
  return NOT_ASKED.test(stderr) ? 'not-asked' : 'alive';
}

async function ssh(context: Asked, plug: string, command: string): Promise<Heard> {
  const { ipport, username, identity_file, login_timeout } = context.parameters;
  const host = hostOf(context, plug);
  if (!/^[\w.:%-]+$/.test(host) || host.startsWith('-')) {
    return { kind: 'not-asked', said: `${host} is not a valid address or host name` };
  }
  const seconds = Math.max(1, Math.ceil(login_timeout / 1000));
  const ran = await context.run(
    [
      'ssh',
      ...['-n', '-p', String(ipport), '-l', username],
      ...['-o', 'BatchMode=yes', '-o', `ConnectTimeout=${seconds}`],
      ...['-o', 'StrictHostKeyChecking=accept-new', '-o', 'ServerAliveInterval=1'],
      ...(identity_file === undefined ? [] : ['-i', identity_file]),
      host,
      command,
    ],
    { timeoutMs: login_timeout + 5000, env: { LC_ALL: 'C' } },
  );
  const said = `${host}: ${ran.failure ?? ran.stderr.trim().split('\n').at(-1) ?? ''}`;
  // If ssh failed to start or timed out, the state of the host is unknown.
  if (ran.failure !== undefined) return { kind: 'not-asked', said };
  return { kind: heardFrom(ran.code, ran.stderr), said };
}

/**
 * A power-off command that the node accepted. `takenAt` uses the local monotonic clock, so that a wall clock step
 * cannot make the command appear more recent.
 */
type Order = { readonly takenAt: number; readonly wasSilent: boolean };

async function keepOrder(context: Asked, plug: string, order: Order): Promise<void> {
  const words = `${order.takenAt} ${order.wasSilent ? 'silent' : 'answering'}\n`;
  await context.files.write(recordOf(context, plug), words);
}

/**
 * Returns the recorded power-off command, or undefined if there is none or it has expired. Commands expire because
 * the node may have restarted and then become unreachable for another reason.
 */
async function orderOf(context: Asked, plug: string): Promise<Order | undefined> {
  const text = await context.files.read(recordOf(context, plug));
  const written = /^([\d.]+) (silent|answering)\s*$/.exec(text ?? '');
  if (written === null) return undefined;
  const takenAt = Number(written[1]);
  const ageMs = context.monotonicNow() - takenAt;
  const counts = ageMs >= 0 && ageMs < ORDER_COUNTS_MS;
  return counts ? { takenAt, wasSilent: written[2] === 'silent' } : undefined;
}

function recordOf(context: Asked, plug: string): string {
  const name = hostOf(context, plug).replace(/[^\w.-]/g, '_');
  return `${context.stateFolder}/fence-ssh/${name}.order`;
}

function hostOf({ parameters }: Asked, plug: string): string {
  return parameters.ip ?? plug;
}
