/** Tests the parsing, rewriting and refusal of definitions. */
import t from 'tap';
import {
  growGuestLayout,
  guestCautions,
  guestChangeRefusals,
  guestLayoutOf,
  guestLiveChanges,
  guestMigrationBlockers,
  guestRefusals,
  localGuestXml,
  parseGuestDomain,
  planGuestLayout,
  replicatedGuestXml,
} from '#src/index.js';
import { guest, parsed, UUID } from './support.ts';

const MIB = 2 ** 20;
const disk = (target: string, more = ''): string =>
  `<disk type='file'><driver type='qcow2' cache='unsafe'/><source file='/${target}'/><target dev='${target}'/>${more}</disk>`;
const ORIGINAL = guest(
  `${disk('vda', '<backingStore/><serial>one</serial>')}${disk('vdb')}${disk('sda', '<readonly/>')}<tpm><backend type='emulator'/></tpm>`,
  "<os firmware='efi'/>",
);
const LAYOUT = planGuestLayout([
  { target: 'vda', sizeBytes: 1000 },
  { target: 'vdb', sizeBytes: 2 * MIB },
]);
const REPLICATED = replicatedGuestXml(ORIGINAL, '/dev/drbd0', LAYOUT);

void t.test('a definition names its disks, media and state', (t) => {
  t.has(ORIGINAL, {
    memoryBytes: 4096 * MIB,
    files: ['/sda'],
    nvram: '/var/lib/libvirt/qemu/nvram/till_VARS.fd',
    tpmDirectory: `/var/lib/libvirt/swtpm/${UUID}`,
  });
  t.match(parseGuestDomain('<network/>'), { fault: /must be <domain>/ });
  t.match(parseGuestDomain('<domain><name>a</name><uuid>..</uuid></domain>'), { fault: /<uuid>/ });
  t.end();
});

void t.test('disks move to the volume and back', (t) => {
  const replicated = parsed(REPLICATED);
  t.same(guestLayoutOf(replicated), {
    disks: [
      { target: 'vda', offsetBytes: 16 * MIB, sizeBytes: 1024 },
      { target: 'vdb', offsetBytes: 17 * MIB, sizeBytes: 2 * MIB },
    ],
    totalBytes: 19 * MIB,
  });
  t.match(REPLICATED, /cache="none".*<serial>one<.*persistent_state="yes"/s);
  t.notMatch(REPLICATED, /backingStore/);
  t.equal(replicatedGuestXml(replicated, '/dev/drbd0', LAYOUT), REPLICATED);
  const files = ['vda', 'vdb'].map((target) => ({ target, path: `/${target}`, format: 'qcow2' }));
  const local = parsed(localGuestXml(replicated, files));
  t.same(local.disks, ORIGINAL.disks);
  t.same([local, replicated].flatMap(guestRefusals), []);
  t.same(growGuestLayout(LAYOUT, 18 * MIB), LAYOUT);
  t.equal(growGuestLayout(LAYOUT, 30.5 * MIB).totalBytes, 30 * MIB);
  t.end();
});

void t.test('parts that cannot follow the guest are refused', (t) => {
  const rows = [
    [guest("<hostdev type='usb'/>"), /USB device/],
    [guest("<tpm><backend type='passthrough'/></tpm>"), /TPM is passed through/],
    [guest("<serial type='dev'><source path='/dev/ttyS0'/></serial>"), /ttyS0/],
    [guest("<filesystem><target dir='data'/></filesystem>"), /shared directory data/],
    [guest(disk('vda', '<shareable/>')), /shareable/],
    [guest(disk('vda', '<encryption/>')), /encrypted/],
    [guest('', '', 'Windows 11'), /domrename/],
    [guest("<graphics listen='::'/><graphics listen='10.0.0.1'/>"), /on 10.0.0.1/],
    [guest('', '', '101'), /domrename/],
  ] as const;
  for (const [domain, message] of rows) t.match(guestRefusals(domain), [{ message }]);
  t.match(guestMigrationBlockers(guest('', "<cpu><feature name='invtsc'/></cpu>")), [/invtsc/]);
  t.end();
});

void t.test('a change must keep the data reachable', (t) => {
  const rows = [
    ['>4<', '>8<', /^$/],
    ['dev="vda"', 'dev="sdb"', /^$/],
    [`size="${2 * MIB}"`, `size="${3 * MIB}"`, /^$/],
    [`size="${2 * MIB}"`, `size="${MIB}"`, /vdb must keep its size/],
    ['size="1024"', 'size="2048"', /vda must keep its size/],
    [`offset="${16 * MIB}"`, 'offset="0"', /vda would become unreachable/],
    ['243f', '0000', /<uuid> cannot be changed/],
    ['<readonly/>', '', /sda has no place/],
  ] as const;
  for (const [from, to, expected] of rows) {
    const refusals = guestChangeRefusals(parsed(REPLICATED), parsed(REPLICATED.replace(from, to)));
    t.match(refusals.map(({ message }) => message).join(), expected, `${from} to ${to}`);
  }
  t.end();
});

void t.test('additions to a running guest are named', (t) => {
  const card = "<interface type='network'><source network='lan'/></interface>";
  const resolved = "<interface type='bridge'><source network='lan' bridge='br0'/></interface>";
  const definition = {
    resource: 'till',
    path: '/till.xml',
    domain: guest(card, '<vcpu current="1">4</vcpu>'),
  };
  const rows = [
    [guest(`${resolved}<input type='mouse'/><disk device='cdrom'/>`), /^$/],
    [guest(card + card), /lacks: network interface on lan;/],
    [guest(disk('vdb')), /vdb \(\/vdb\).*detach-disk till vdb$/],
    [guest(disk('sda', '<readonly/>')), /medium \/sda/],
    [guest('', '<vcpu>4</vcpu>'), /3 of 4 CPUs/],
  ] as const;
  for (const [live, expected] of rows)
    t.match(
      guestLiveChanges(live, definition)
        .map(({ message }) => message)
        .join(),
      expected,
    );
  t.end();
});

void t.test('ties to a host are warnings, not refusals', (t) => {
  const rows = [
    ["<interface type='ethernet'/>", /type ethernet/],
    ['<pstore/>', /crash records/],
    ['<lease/>', /lock manager/],
    ["<audio type='alsa'/>", /alsa/],
    ["<rng><backend type='unix'><source mode='connect' path='/egd'/></backend></rng>", /\/egd/],
    ["<serial type='tcp'><source mode='bind' host='10.0.0.1'/></serial>", /10.0.0.1/],
  ] as const;
  for (const [device, expected] of rows) {
    t.match(guestCautions(guest(device)), [expected]);
    t.same(guestRefusals(guest(device)), []);
  }
  t.end();
});
