/**
 * A heuristic fence agent that does not switch power. It precedes a power device in a fencing level and succeeds only
 * if this node can reach the network. After a split, the partition without an uplink therefore cannot fence the
 * other.
 */
import {
  type DeviceAnswer,
  defineFenceAgent,
  type FenceContext,
  type PowerState,
} from '@holdfast/agent';
import { fail, ok } from '@holdfast/base';

const PARAMETERS = {
  ping_targets: {
    type: 'string',
    required: true,
    shortdesc:
      'Comma-separated addresses to ping; prefix one with inet: or inet6: to force IPv4 or IPv6',
  },
  ping_count: {
    type: 'integer',
    default: 3,
    minimum: 1,
    maximum: 100,
    shortdesc: 'Number of pings per target',
  },
  ping_good_count: {
    type: 'integer',
    default: 2,
    minimum: 1,
    maximum: 100,
    shortdesc: 'Number of replies required for a target to be considered reachable',
  },
  ping_interval: { type: 'duration', default: '200ms', shortdesc: 'Interval between pings' },
  ping_timeout: { type: 'duration', default: '1s', shortdesc: 'How long to wait for a reply' },
  ping_maxfail: {
    type: 'integer',
    default: 0,
    minimum: 0,
    maximum: 100,
    shortdesc: 'Maximum number of unreachable targets allowed',
  },
} as const;

type Asked = FenceContext<typeof PARAMETERS>;

/** The power state requested during each invocation. It is kept here because there is no device to query. */
const wishes = new WeakMap<Asked, PowerState>();

export const agent = defineFenceAgent({
  name: 'fence-heuristics-ping',
  version: '1.0.0',
  switchesMains: false,
  shortdesc: 'Ping heuristic: lets a fencing level proceed only if the network is reachable',
  longdesc:
    'Succeeds if enough ping_targets reply, and does not switch power. Place it before a power device in the same fencing level, so that a node that has lost its uplink does not fence other nodes. NEVER USE IT ALONE IN A LEVEL: it would report a running node as off.',
  parameters: PARAMETERS,
  actions: {
    set: (context, _plug, wanted) => {
      wishes.set(context, wanted);
      return reach(context);
    },
    status: async (context) => {
      const reached = await reach(context);
      return reached.ok ? ok(wishes.get(context) ?? 'off') : reached;
    },
    monitor: (context) =>
      Promise.resolve(
        targetsOf(context).length > 0 ? ok(undefined) : fail('ping_targets is empty'),
      ),
  },
});

async function reach(context: Asked): Promise<DeviceAnswer<void>> {
  const { ping_maxfail: most, ping_good_count: good, ping_count: count } = context.parameters;
  if (good > count) return fail(`ping_good_count=${good} exceeds ping_count=${count}`);
  const targets = targetsOf(context);
  if (targets.length === 0) return fail('ping_targets contains no address');
  const answers = await Promise.all(targets.map((target) => ping(context, target)));
  const lost = answers.flatMap((answer) => (answer.ok ? [] : [answer.fault]));
  if (lost.length <= most) return ok(undefined);
  return fail(
    `the ping targets are unreachable, so this node will not fence other nodes: ${lost.join('; ')}`,
  );
}

async function ping(context: Asked, target: string): Promise<DeviceAnswer<void>> {
  const { ping_count, ping_good_count, ping_interval, ping_timeout } = context.parameters;
  const found = /^(inet6?):(.+)$/.exec(target);
  const [kind, address] = found === null ? [undefined, target] : [found[1], found[2] ?? ''];
  if (!/^[\w.:%-]+$/.test(address) || address.startsWith('-'))
    return fail(`${address} is not a valid address`);
  const ran = await context.run(
    [
      'ping',
      ...(kind === undefined ? [] : [kind === 'inet6' ? '-6' : '-4']),
      ...['-n', '-q', '-c', String(ping_count), '-i', seconds(ping_interval)],
      ...['-W', seconds(ping_timeout), address],
    ],
    {
      timeoutMs: ping_count * ping_interval + ping_timeout + 5000,
      // The output is parsed, so it must not depend on the host's locale.
      env: { LC_ALL: 'C' },
    },
  );
  if (ran.failure !== undefined) return fail(ran.failure);
  const received = Number(/(\d+) (?:packets )?received/.exec(ran.stdout)?.[1] ?? 0);
  if (received >= ping_good_count) return ok(undefined);
  return fail(
    `${address} replied to ${received} of ${ping_count} pings, ${ping_good_count} required`,
  );
}

function seconds(ms: number): string {
  return String(ms / 1000);
}

function targetsOf({ parameters }: Asked): string[] {
  const words = parameters.ping_targets.split(/[\s,]+/);
  return words.filter((word) => word !== '');
}
