/**
 * Tests this node's firewall with a connection from the node that runs the service.
 *
 * That node is not a client, and it connects to this node's own address instead of the floating one. Rules for certain
 * clients or for the floating address may reject it on both nodes. A failed connection is therefore a problem only if
 * the same connection in the opposite direction gets through.
 */
import { randomUUID } from 'node:crypto';
import { isIP, isIPv4 } from 'node:net';
import { describeBlockedPort } from '@holdfast/base/connections';
import { readListeningSockets } from '@holdfast/base/sockets';
import type { Inspection, OfferedPort } from './inspection.ts';
import { isWildcard, ownAddresses, ownAddressNear, SHARED_UDP_PORTS } from './network.ts';
import { CONNECTED, listenOnPort, PortListeners, PROBE_MS, probePort } from './port-probes.ts';
import { floatingAddresses } from './provided.ts';
import type { PortProbeResult, PreflightPeer } from './request.ts';

/** `address` is this node's own address. */
type Target = OfferedPort & { readonly isOnAllAddresses: boolean };

/**
 * `excluded` means that the connection fails in both directions, and `unreachable` that the opposite direction cannot
 * be tested. After `interrupted`, the previous result still applies.
 */
type Verdict =
  | { readonly kind: 'open' }
  | {
      readonly kind: 'blocked' | 'excluded' | 'unreachable' | 'interrupted' | 'skipped';
      readonly why: string;
    };

type Verdicts = ReadonlyMap<string, Verdict>;

const ADVICE =
  '; open the port or, if only clients may use it, add port-blocked to harmless-warnings';

export class FirewallTests {
  readonly listeners = new PortListeners();
  readonly #last = new Map<string, Verdicts>();

  async run(inspection: Inspection): Promise<void> {
    const { op, resources, isRequested } = inspection.request;
    for (const id of this.#last.keys())
      if (resources.every((each) => each.op.resource !== id)) this.#last.delete(id);
    const targets = targetsOf(inspection);
    const last = this.#last.get(op.resource) ?? new Map<string, Verdict>();
    const wasOpen = (target: Target): boolean => last.get(keyOf(target))?.kind === 'open';
    const isDue = (target: Target): boolean =>
      target.instance === undefined || isRequested === true;
    const verdicts = new Map(last);
    // The listener of an open port need not wait for the timeout of a blocked one.
    for (const batch of [
      targets.filter(wasOpen).filter(isDue),
      targets.filter((each) => !wasOpen(each)),
    ])
      for (const [key, verdict] of await this.#test(inspection, batch, last))
        if (
          verdict.kind !== 'interrupted' ||
          !last.has(key) ||
          last.get(key)?.kind === 'interrupted'
        )
          verdicts.set(key, verdict);
    const keys = targets.map(keyOf);
    const current = new Map([...verdicts].filter(([key]) => keys.includes(key)));
    if (current.size === 0) this.#last.delete(op.resource);
    else this.#last.set(op.resource, current);
    report(inspection, targets, current);
  }

  async #test(
    inspection: Inspection,
    targets: readonly Target[],
    last: Verdicts,
  ): Promise<Verdicts> {
    const { peer } = inspection.request;
    if (peer === undefined || targets.length === 0) return new Map();
    const probed = await this.#probe(inspection, peer, targets);
    const verdicts = probed.map(async ([target, result]) => {
      const key = keyOf(target);
      return [
        key,
        'kind' in result ? result : await judge(peer, target, result, last.get(key)),
      ] as const;
    });
    return new Map(await Promise.all(verdicts));
  }

  /** A running instance is its own listener. Otherwise, a port that is in use is left alone: it may activate a unit. */
  async #probe(
    { request, host }: Inspection,
    peer: PreflightPeer,
    targets: readonly Target[],
  ): Promise<readonly (readonly [Target, PortProbeResult | Verdict])[]> {
    const [token, done, { signal: wanted }] = [randomUUID(), new AbortController(), this.listeners];
    const close = (): void => {
      done.abort();
    };
    for (const signal of [wanted, host.signal])
      signal.addEventListener('abort', close, { signal: done.signal });
    if (wanted.aborted || host.signal.aborted) close();
    try {
      const errors = await Promise.all(
        targets.map(async (each) =>
          request.isActive ? undefined : listenOnPort(each, token, done.signal),
        ),
      );
      const ready = targets.filter((_, index) => errors[index] === undefined);
      const floating = floatingAddresses(request);
      const answer =
        ready.length === 0 ? [] : await peer.probePorts({ targets: ready, token, floating });
      const closed = request.isActive ? await closedTargets(targets) : [];
      return targets.map((target, index) => {
        if (done.signal.aborted)
          return [target, { kind: 'interrupted', why: 'an operation was running' }];
        const error = errors[index];
        if (error !== undefined) return [target, listenVerdict(error)];
        if ('kind' in answer) return [target, answer];
        const result = answer[ready.indexOf(target)] ?? { code: 'UNKNOWN' };
        return result.code === 'ECONNREFUSED' && closed.includes(target)
          ? [target, { kind: 'interrupted', why: 'its server was not listening' }]
          : [target, result];
      });
    } finally {
      close();
    }
  }
}

/** An instance may have been stopped or demoted since the test was requested. Its closed port says nothing about the firewall. */
async function closedTargets(targets: readonly Target[]): Promise<readonly Target[]> {
  const listeners = await readListeningSockets('tcp');
  return targets.filter(
    ({ address, port }) =>
      !listeners.some(
        (each) => each.port === port && (isWildcard(each.address) || each.address === address),
      ),
  );
}

function listenVerdict(code: string): Verdict {
  return code === 'EADDRINUSE'
    ? { kind: 'skipped', why: 'the port is in use' }
    : { kind: 'interrupted', why: `cannot listen on it (${code})` };
}

function keyOf({ protocol, address, port, instance = 0 }: Target): string {
  return `${protocol} ${address} ${port} ${instance}`;
}

function targetsOf(inspection: Inspection): readonly Target[] {
  const { request, offered } = inspection;
  if (offered.length === 0) return [];
  if (request.resources.some(({ op }) => /portblock|firewall|tables/.test(op.agent.type))) {
    inspection.unknown.add('the firewall, because a resource may change its rules');
    return [];
  }
  const floating = floatingAddresses(request);
  const targets = offered
    .filter(
      ({ protocol, port }) =>
        protocol === 'tcp' || !(request.isActive || SHARED_UDP_PORTS.includes(port)),
    )
    .flatMap((each) =>
      testedAddresses(each.address, floating).map((address) => ({
        ...each,
        address,
        isOnAllAddresses: isWildcard(each.address),
      })),
    );
  return [...new Map(targets.map((each) => [keyOf(each), each])).values()];
}

/** Returns this node's addresses in the subnets of the floating ones or, if it has none there, its first address. */
function testedAddresses(bound: string, floating: readonly string[]): readonly string[] {
  const isServed = (ip: string): boolean => bound === '::' || isIP(ip) === isIP(bound);
  const near = (isWildcard(bound) ? floating.filter(isServed) : [bound]).flatMap(
    (ip) => ownAddressNear(ip, floating) ?? [],
  );
  if (near.length > 0) return near;
  return ownAddresses()
    .filter((ip) => isIPv4(ip) && isServed(ip) && !floating.includes(ip))
    .slice(0, 1);
}

async function judge(
  peer: PreflightPeer,
  target: Target,
  { code, source }: PortProbeResult,
  last: Verdict | undefined,
): Promise<Verdict> {
  if (code === CONNECTED) return { kind: 'open' };
  const reason = describeBlockedPort(code, { hasListener: true, timeoutMs: PROBE_MS });
  if (reason === undefined)
    return { kind: 'interrupted', why: `${peer.name} could not connect (${code})` };
  const why = `${peer.name} cannot reach it at ${target.address} (${reason})`;
  // The real server gets one connection for as long as the problem lasts.
  if (last?.kind === 'blocked') return { kind: 'blocked', why };
  // A real UDP server does not answer a test.
  if (source === undefined || target.protocol === 'udp') return { kind: 'unreachable', why };
  const control = await probePort({ ...target, address: source });
  // A server that is bound to the floating address leaves the port closed on the node's own one.
  const isClosed = !target.isOnAllAddresses && control === 'ECONNREFUSED' && code !== control;
  return { kind: control === CONNECTED || isClosed ? 'blocked' : 'excluded', why };
}

function report(inspection: Inspection, targets: readonly Target[], verdicts: Verdicts): void {
  const { acceptsBlockedPorts = false, isActive } = inspection.request;
  const hasOpenPort = [...verdicts.values()].some(({ kind }) => kind === 'open');
  // Servers have ports for their own administration, which are rightly closed everywhere.
  const isExpected = (kind: Verdict['kind']): boolean =>
    kind === 'skipped' || acceptsBlockedPorts || (kind === 'excluded' && hasOpenPort);
  for (const target of targets) {
    const verdict = verdicts.get(keyOf(target));
    if (verdict?.kind === 'open' || (verdict === undefined && isActive)) continue;
    const { kind, why } = verdict ?? { kind: 'skipped', why: 'no other node could connect to it' };
    const port = `${target.protocol.toUpperCase()} port ${target.port}`;
    if (kind === 'blocked')
      inspection.problem(
        'port-blocked',
        `the firewall blocks ${port}, which is open on the other node: ${why}`,
      );
    else if (isExpected(kind)) inspection.unknown.add(`the firewall for ${port}: ${why}`);
    else
      inspection.cannotTell(
        `clients may not reach ${port}: ${why}${kind === 'interrupted' ? '' : ADVICE}`,
      );
  }
}
