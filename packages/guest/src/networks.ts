/** Checks the bridges, interfaces and libvirt networks to which a guest connects. */
import { shellLine } from '@holdfast/base';
import { parseXml, type XmlElement } from '@holdfast/cib';
import { type GuestProblem, type GuestRunner, outputLines, virshCommand } from './commands.ts';
import type { GuestDomain, GuestInterface } from './domain.ts';
import { elementsAt, hasElement, valueAt, valuesAt } from './elements.ts';

export async function networkProblems(
  run: GuestRunner,
  { interfaces }: GuestDomain,
): Promise<readonly GuestProblem[]> {
  const messages = await Promise.all(
    interfaces.map((each) =>
      each.type === 'network' ? networkProblem(run, each.source) : linkProblem(run, each),
    ),
  );
  return [...new Set(messages)].flatMap((message) =>
    message === undefined ? [] : { code: 'guest-network', message },
  );
}

/** Returns the host's interfaces that carry a guest's traffic. A libvirt network with NAT or routing has none. */
export async function guestHostNics(
  run: GuestRunner,
  { interfaces }: GuestDomain,
): Promise<readonly string[]> {
  const nics = await Promise.all(
    interfaces.map(async ({ type, source }) => {
      if (type !== 'network') return [source];
      const network = await readNetwork(run, source);
      if (!network.ok || valueAt(network.value, 'forward@mode') !== 'bridge') return [];
      return valueAt(network.value, 'bridge@name') ?? valueAt(network.value, 'forward@dev') ?? [];
    }),
  );
  return nics.flat();
}

/**
 * Each host has its own instance of a network with NAT or routing, and of an isolated one. The code is
 * `guest-local-network` if the guest has no other, and `guest-local-interface` if clients can follow it on another.
 */
export async function localNetworkWarnings(
  run: GuestRunner,
  { xml }: GuestDomain,
): Promise<readonly GuestProblem[]> {
  const interfaces = elementsAt(xml, 'devices/interface');
  const subjects = await Promise.all(interfaces.map((each) => describeLocalNetwork(run, each)));
  const code = subjects.includes(undefined) ? 'guest-local-interface' : 'guest-local-network';
  return [...new Set(subjects)].flatMap((subject) =>
    subject === undefined
      ? []
      : {
          code,
          message: `${subject} is local to each node, so connections, DHCP leases and forwarded ports do not follow the guest; if clients or other guests must reach it, use a bridge`,
        },
  );
}

async function describeLocalNetwork(
  run: GuestRunner,
  element: XmlElement,
): Promise<string | undefined> {
  const [type, source = ''] = [valueAt(element, '@type'), valueAt(element, 'source@network')];
  if (type === 'user') return 'the network of an interface of type user';
  const network = type === 'network' ? await readNetwork(run, source) : undefined;
  if (network?.ok !== true) return undefined;
  const mode =
    valueAt(network.value, 'forward@mode') ??
    (hasElement(network.value, 'forward') ? 'nat' : 'isolated');
  return /^(nat|route|open|isolated)$/.test(mode)
    ? `the libvirt network ${source} (${mode.replace('nat', 'NAT')})`
    : undefined;
}

async function readNetwork(run: GuestRunner, name: string): Promise<ReturnType<typeof parseXml>> {
  const text = await run(['cat', `/etc/libvirt/qemu/networks/${name}.xml`]);
  return parseXml(text.ok ? text.value : '');
}

async function linkProblem(
  run: GuestRunner,
  { type, source }: GuestInterface,
): Promise<string | undefined> {
  const subject = `${type === 'bridge' ? 'bridge' : 'interface'} ${source}`;
  const show = ['ip', '-oneline', '-details', 'link', 'show'];
  const link = await run([...show, 'dev', source]);
  if (!link.ok) return `${subject} does not exist; add it to the host's network configuration`;
  // Open vSwitch forwards packets whatever the state of its own port is.
  if (/\\\s+openvswitch /.test(link.value)) return undefined;
  if (type === 'bridge' && !/\\\s+bridge /.test(link.value))
    return `${source} is not a bridge; correct the host's network configuration`;
  if (!/[<,]UP[,>]/.test(link.value))
    return `${subject} is down; run ${shellLine('ip', 'link', 'set', source, 'up')}`;
  // A bridge whose only ports are guests is a private network, and needs no carrier.
  const uplinks =
    type === 'bridge'
      ? outputLines(await run([...show, 'master', source])).filter(
          (port) => !/\\\s+tun /.test(port),
        )
      : [link.value];
  return uplinks.length === 0 || uplinks.some((port) => port.includes('LOWER_UP'))
    ? undefined
    : `${subject} has no link; check its cable and its switch port`;
}

async function networkProblem(run: GuestRunner, name: string): Promise<string | undefined> {
  const subject = `libvirt network ${name}`;
  const command = (action: string): string => shellLine('virsh', `net-${action}`, name);
  const info = await run(virshCommand('net-info', '--network', name));
  if (!info.ok)
    return `${subject} does not exist; copy it from the other node with ${command('dumpxml')} and virsh net-define`;
  if (!/^Active:\s+yes/m.test(info.value))
    return `${subject} is not active; run ${command('start')} && ${command('autostart')}`;
  if (!/^Autostart:\s+yes/m.test(info.value))
    return `${subject} would not be active after a reboot; run ${command('autostart')}`;
  const dumped = await run(virshCommand('net-dumpxml', '--network', name));
  const network = parseXml(dumped.ok ? dumped.value : '');
  if (!network.ok) return undefined;
  const bridge = valueAt(network.value, 'bridge@name');
  if (bridge !== undefined) return linkProblem(run, { type: 'bridge', source: bridge });
  const devices = valuesAt(network.value, 'forward/interface@dev');
  const problems = await Promise.all(
    devices.map((source) => linkProblem(run, { type: 'direct', source })),
  );
  return problems.find((each) => each !== undefined);
}
