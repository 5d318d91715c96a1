/** The changes to the definition of a guest. */
import { parseXml } from '@holdfast/cib';
import { parseGuestDomain, planGuestLayout, replicatedGuestXml } from '@holdfast/guest';
import type { Test } from 'tap';
import { fakeDaemon } from '../support/fake-daemon.js';
import type { InterruptedChange, ScriptedPair } from '../support/interruption.js';
import { cibText } from '../support/recipe-cluster.js';
import { MIB, valueOf } from '../support/recipe-facts.js';
import { scriptedHost } from '../support/scripted-host.js';

const PATH = '/etc/holdfast/guests/till.xml';
const DOMAIN = `<domain type='kvm'><name>till</name><uuid>11111111-2222-3333-4444-555555555555</uuid>
  <memory>65536</memory><devices><disk type='file'><source file='/till.img'/><target dev='vda'/></disk></devices></domain>`;
const DEFINITION = replicatedGuestXml(
  valueOf(parseGuestDomain(DOMAIN)),
  '/dev/drbd0',
  planGuestLayout([{ target: 'vda', sizeBytes: 100 * MIB }]),
);
const GUEST = `<primitive id="till" class="ocf" provider="holdfast" type="vm">
  <instance_attributes id="g"><nvpair id="c" name="config" value="${PATH}"/></instance_attributes></primitive>`;

function respond(script: string, args: readonly string[], files: Map<string, string>): string {
  const [path = ''] = args;
  if (script.includes('rm -f -- "$1"')) files.delete(path);
  if (script.includes('cat -- "$1"')) return files.get(path) ?? '';
  if (script.includes('blockdev')) return String(1024 * MIB);
  if (args.includes('domcapabilities')) return '<domainCapabilities/>';
  return args.includes('/proc/meminfo') ? 'MemTotal: 8000000 kB' : '';
}

async function guestPair(t: Test): Promise<ScriptedPair> {
  const nodes = [scriptedHost('haone', respond), scriptedHost('hatwo', respond)] as const;
  for (const { files } of nodes) files.set(PATH, DEFINITION);
  const cib = valueOf(parseXml(cibText({}).replace('</resources>', `${GUEST}$&`)));
  return {
    nodes,
    daemon: await fakeDaemon(t, cib),
    state: () => nodes.map(({ files }) => Object.fromEntries(files)),
  };
}

const INSTALLATION = [/save the current definition/, /hatwo: install/, /haone: install/];

export const GUEST_ROWS: readonly InterruptedChange[] = [
  {
    line: 'vm edit till --file /root/till.xml',
    files: { '/root/till.xml': DEFINITION.replace('65536', '131072') },
    command: `crm vm edit till --file ${PATH}.next`,
    repeat: (command) => command,
    steps: [/store the new definition/, ...INSTALLATION],
    create: guestPair,
  },
  {
    line: 'vm grow till',
    command: 'crm vm grow till',
    repeat: (command) => command,
    steps: INSTALLATION,
    create: guestPair,
  },
];
