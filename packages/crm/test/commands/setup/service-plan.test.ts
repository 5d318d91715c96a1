/** Tests the questions and the plan of `crm setup service` for hosts in various states. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkSetupAnswer } from '@holdfast/bootstrap';
import { splitCommandLine } from '@holdfast/crm-language';
import { findSubnetErrors } from '#src/workloads/common/address.js';
import { parseProbeOutput } from '#src/change/nodes.js';
import { formatSteps } from '../../support/plan-text.js';
import { readDiskFacts } from '#src/workloads/volume/disk.js';
import { readDrbdFacts } from '#src/workloads/volume/drbd.js';
import { findMountErrors } from '#src/workloads/volume/mount-point.js';
import { planService, type ServiceParts } from '#src/workloads/service/plan.js';
import { readProgramFacts } from '#src/workloads/units/program.js';
import t from 'tap';
import {
  cibWith,
  errorsOf,
  MIB,
  serviceFacts,
  serviceNode,
  valueOf,
} from '../../support/recipe-facts.js';
import { isResumable } from '#src/recipes/steps.js';
import { questionsFor } from '../../support/recipe-answers.js';
import { SERVICE } from '#src/workloads/service/workload.js';

const KEEP = { keepsData: true };
const ONE_GIB = 1024 * MIB;

function filesystem(type: string, filesystemBytes = ONE_GIB): { disk: object } {
  return { disk: { signatures: [{ type, label: 'old', uuid: 'abc' }], filesystemBytes } };
}

function planText(facts: ServiceParts): string {
  return formatSteps(valueOf(planService(facts)).steps);
}

void t.test('the plan configures a guarded volume and the whole stack', (t) => {
  const text = planText(serviceFacts({ program: { isEnabled: true, stopSeconds: 300 } }));
  for (const line of [
    'on-io-error detach;',
    'fencing resource-and-stonith;',
    'ping-int 1;',
    'c-min-rate 20M;',
    'fence-peer "/opt/holdfast-exec /usr/lib/drbd/crm-fence-peer.sh";',
    'address 192.0.2.2:7788;',
    'systemctl disable shop.service',
    'mkfs.ext4 -q -E nodiscard,root_owner=0:0 /dev/drbd0',
    'op stop timeout=330s',
    'group shop shop-filesystem shop-address shop-service',
    'colocation shop-with-primary inf: shop shop-volumes:Promoted',
  ])
    t.match(text, line);
  t.same(valueOf(planService(serviceFacts())).losses, []);
  t.end();
});

void t.test('a service is released only after DRBD has connected', (t) => {
  const facts = serviceFacts({ program: { isEnabled: true } });
  t.match(planText(facts), /connect the disks[^]*systemctl disable shop.service[^]*mkfs/);
  const resumable = valueOf(planService(facts)).steps.filter(isResumable);
  t.notMatch(formatSteps(resumable), 'connect the disks');
  t.end();
});

void t.test('a longer default timeout of the cluster is not shortened', (t) => {
  const defaults =
    '<op_defaults><meta_attributes id="d"><nvpair id="t" name="timeout" value="2min"/></meta_attributes></op_defaults>';
  const text = planText(serviceFacts({}, {}, { cib: cibWith('', defaults) }));
  t.same([...new Set(text.match(/timeout=\w+/g))], ['timeout=120s', 'timeout=300s']);
  t.end();
});

void t.test('the printed configuration is parsed back to the same values', (t) => {
  const command = String.raw`/opt/my\ shop --title 'a "b" $c'`;
  const program = { kind: 'command', command, user: 'shop' } as const;
  const text = planText(serviceFacts({}, {}, { program, directory: '/srv/my shop' }));
  const line = /primitive shop-service.*?timeout/s.exec(text)?.[0] ?? '';
  const args = valueOf(splitCommandLine(line.replaceAll('\\\n', '')));
  t.same(args.slice(4, 7), [`command=${command}`, 'directory=/srv/my shop', 'user=shop']);
  t.end();
});

void t.test('minors and ports of existing resources and sockets are avoided', (t) => {
  const dump = ['resource r0 {', 'device /dev/drbd0 minor 0;', 'address ipv4 192.0.2.1:7788;'];
  const lines = [...dump.map((line) => `dump=${line}`), 'minor=2', 'socket=1E6E'];
  const { minors, ports, resources } = readDrbdFacts('haone', parseProbeOutput(lines.join('\n')));
  t.same(resources, ['r0']);
  const text = planText(
    serviceFacts({ drbd: { minors, ports } }, { drbd: { minors: [1], ports: [7789] } }),
  );
  t.match(text, /device \/dev\/drbd3;[^]*address 192.0.2.1:7791;/);
  t.end();
});

void t.test('a kept filesystem is shrunk only if the metadata would overlap it', (t) => {
  const full = planText(serviceFacts(filesystem('ext4'), {}, KEEP));
  t.match(full, /e2fsck[^]*resize2fs \/dev\/sdb 1047552K\n +drbdadm create-md[^]*hatwo: erase/);
  t.notMatch(full, /mkfs|wipefs/);
  t.notMatch(planText(serviceFacts(filesystem('xfs', ONE_GIB - MIB), {}, KEEP)), 'resize2fs');
  t.end();
});

void t.test('every disk that is erased and has content is reported as a loss', (t) => {
  const tokens = (facts: ServiceParts): readonly string[] =>
    valueOf(planService(facts)).losses.map(({ token }) => token);
  const [ext4, raw] = [filesystem('ext4'), { disk: { scan: 'data' } } as const];
  t.same(tokens(serviceFacts(ext4, raw)), ['haone:ext4:old', 'hatwo:data:77']);
  t.same(tokens(serviceFacts(ext4, filesystem('LVM2_member'), KEEP)), ['hatwo:LVM2_member:old']);
  const signatures = ['ext4', 'drbd'].map((type) => ({ type, label: 'old', uuid: '' }));
  const formerCopy = serviceFacts(ext4, { disk: { signatures } }, KEEP);
  t.same(tokens(formerCopy), ['hatwo:ext4:old:drbd-77'], 'an earlier confirmation does not apply');
  t.end();
});

void t.test('obstacles on either host are reported with a fix', (t) => {
  const address =
    '<primitive id="vip" class="ocf" type="IPaddr2"><instance_attributes id="i"><nvpair id="p" name="ip" value="192.0.2.9"/></instance_attributes></primitive>';
  const withResources = (xml: string): ServiceParts => serviceFacts({}, {}, { cib: cibWith(xml) });
  const rows: readonly (readonly [ServiceParts, RegExp])[] = [
    [serviceFacts({}, { disk: { uses: ['is mounted on /x'] } }), /hatwo: \S+ is mounted on \/x/],
    [serviceFacts({ disk: { wwn: '0x5' } }, { disk: { wwn: '0x5' } }), /same shared disk/],
    [serviceFacts({ disk: { sectorBytes: 4096 } }), /logical sector size/],
    [serviceFacts({ disk: { sizeBytes: MIB } }), /at least 16 MiB/],
    [serviceFacts({}, {}, KEEP), /contains no data, but only/],
    [serviceFacts(filesystem('crypto_LUKS'), {}, KEEP), /contains a LUKS-encrypted volume/],
    [
      serviceFacts({ disk: { ...filesystem('ext4').disk, minimumBytes: ONE_GIB } }, {}, KEEP),
      /too full/,
    ],
    [serviceFacts(filesystem('xfs'), {}, KEEP), /XFS cannot be shrunk; enlarge/],
    [serviceFacts(filesystem('ext4'), { disk: { sizeBytes: 512 * MIB } }, KEEP), /larger disk/],
    [serviceFacts({}, { drbd: { hasTools: false } }), /hatwo: drbdadm is not installed/],
    [serviceFacts({}, { drbd: { version: undefined } }), /no drbd module/],
    [serviceFacts({}, { drbd: { version: 9 } }), /DRBD 8 and 9/],
    [serviceFacts({ drbd: { hostName: 'haone.example' } }), /hostnamectl set-hostname haone/],
    [serviceFacts({ drbd: { resources: ['shop'] } }), /already exists; choose another --name/],
    [serviceFacts({ drbd: { disks: ['/dev/sdb'] } }), /belongs to an existing DRBD resource/],
    [serviceFacts({ drbd: { startsAtBoot: true, resources: ['r0'] } }), /systemctl disable drbd/],
    [serviceFacts({}, { program: { isPresent: false } }), /hatwo: shop.service is missing/],
    [serviceFacts({}, { program: { owner: '7:7' } }), /IDs 0:0 on haone and 7:7 on hatwo/],
    [
      serviceFacts({}, { program: { absentPrograms: ['/opt/shop'] } }),
      /hatwo: the unit runs \/opt\/shop/,
    ],
    [serviceFacts({ program: { triggers: ['shop.socket'] } }), /disable --now shop.socket/],
    [
      serviceFacts({ disk: { partitionNames: ['/dev/sdb1'] }, drbd: { disks: ['/dev/sdb1'] } }),
      /belongs to an existing DRBD resource/,
    ],
    [withResources(address), /192.0.2.9 is already used by the resource vip/],
    [withResources('<primitive id="s" class="systemd" type="shop"/>'), /shop.service is already/],
    [withResources('<primitive id="shop" class="ocf" type="x"/>'), /already contains shop;/],
  ];
  for (const [facts, error] of rows) t.match(errorsOf(planService(facts)), error);
  t.end();
});

void t.test('missing programs for ext4 are reported before a disk is written to', (t) => {
  const without = ({ disk } = { disk: {} }) => ({ disk: { ...disk, hasExtTools: false } });
  const error = /^haone: the programs for ext4 are not installed; run apt install e2fsprogs$/;
  t.match(errorsOf(planService(serviceFacts(without()))), error);
  t.match(errorsOf(planService(serviceFacts(without(filesystem('ext4', 0)), {}, KEEP))), error);
  const warnings = (facts: ServiceParts) => valueOf(planService(facts)).warnings.join();
  t.match(warnings(serviceFacts({}, without())), /hatwo: the filesystem will not be checked/);
  t.notMatch(
    warnings(serviceFacts(without(filesystem('xfs', 512 * MIB)), without(), KEEP)),
    'e2fsprogs',
  );
  t.end();
});

void t.test('a mount point that the host uses is rejected', (t) => {
  const { disk } = serviceNode('haone', filesystem('ext4'));
  const errors = (output: string): string =>
    findMountErrors(parseProbeOutput(output), '/srv/my shop', disk).join('\n');
  t.match(errors('fstab=UUID="abc" /mnt ext4 defaults 0 2'), 'remove the line "UUID="abc" /mnt');
  t.match(errors(String.raw`fstab=nas:/x /srv/my\040shop/ nfs defaults`), '/etc/fstab');
  t.match(errors('fstab=LABEL=old /mnt ext4 noauto,x-systemd.automount'), '/etc/fstab');
  t.match(errors('mounts=data.mount /dev/sdb'), 'data.mount mounts /dev/sdb at boot');
  t.match(errors('crypttab=vault /dev/sdb none'), '/etc/crypttab');
  t.match(errors('entry=a\nentry=b'), 'contains files (a, b)');
  t.match(errors('mounted=yes'), 'a filesystem is mounted');
  t.equal(errors('fstab=/dev/sdb /mnt ext4 noauto\nfstab=/dev/sdb1x / ext4 defaults'), '');
  t.end();
});

void t.test('the address must be a free host address in a subnet of the node', (t) => {
  const own = ['127.0.0.1/8', '192.0.2.1/24', '2001:db8::1/64', 'fe80::1/64'];
  const errors = (address: string): string => findSubnetErrors('haone', own, address).join();
  t.equal(errors('192.0.2.9') + errors('2001:db8::9'), '');
  t.match(errors('2001:DB8:0::1'), 'already configured on haone');
  t.match(errors('192.0.2.255'), 'broadcast');
  for (const address of ['198.51.100.1', '127.0.0.2', 'fe80::2'])
    t.match(errors(address), 'is not in a subnet of haone');
  t.end();
});

void t.test("systemd's timeouts are read as sums", (t) => {
  const output = parseProbeOutput('TimeoutStopUSec=1min 30s\nTimeoutStartUSec=infinity');
  t.match(readProgramFacts('haone', output), { stopSeconds: 90, startSeconds: Infinity });
  t.end();
});

void t.test('a start gets five minutes, or longer if the unit asks for that', (t) => {
  for (const [startSeconds, expected] of [
    [90, 300],
    [900, 930],
    [Infinity, 7200],
  ] as const) {
    const text = planText(serviceFacts({}, { program: { startSeconds } }));
    t.match(text, new RegExp(`systemd:shop[^]*op start timeout=${expected}s`));
  }
  t.end();
});

void t.test('answers are validated before any host is inspected', (t) => {
  const check = (option: string, answer: string): string | undefined => {
    const answers = { mount: '/srv/x', service: 'x.service' };
    const question = questionsFor(SERVICE, answers, ['a', 'b']).find(
      (each) => each.option === option,
    );
    return question === undefined ? 'no question' : checkSetupAnswer(question, answer);
  };
  const valid = [
    ['disk', 'b=/dev/sdc,a=/dev/disk/by-label/my disk'],
    ['mount', '/srv/my shop/'],
    ['service', "sh -c 'a | b'"],
  ] as const;
  for (const [option, answer] of valid) t.equal(check(option, answer), undefined, answer);
  const invalid = [
    ...['sdb', 'a=/dev/sdb', 'a=/dev/x,c=/dev/y', '/dev/x";'].map((each) => ['disk', each]),
    ...['srv', '/', '/srv/../etc', '/proc/x', '/a\nb'].map((each) => ['mount', each]),
    ...['192.0.2.9/24', 'shop.example'].map((each) => ['address', each]),
    ...['a | b', 'X=1 shop', './shop', '"shop'].map((each) => ['service', each]),
    ...['all', 'my shop', 'a;b', '1x'].map((each) => ['name', each]),
    ['user', 'shop'],
  ];
  for (const [option = '', answer = ''] of invalid)
    t.match(check(option, answer), new RegExp(`^--${option} `), answer);
  t.end();
});

void t.test('the manual shows the file and the configuration that the recipe creates', (t) => {
  const manual = readFileSync(
    join(import.meta.dirname, '../../../../../docs/operate/recipes.md'),
    'utf8',
  );
  const node = {
    drbd: { launcher: '/usr/lib/holdfast/bin/holdfast-exec' },
    program: { startSeconds: 90, stopSeconds: 90 },
  };
  const { steps } = valueOf(planService(serviceFacts(node, node, { address: '192.0.2.10' })));
  for (const step of steps.filter(({ kind }) => kind === 'file' || kind === 'configure'))
    t.ok(
      manual.includes(formatSteps([step]).replace(/^.*\n/, '').replace(/^ {5}/gm, '')),
      step.kind,
    );
  t.end();
});

void t.test('the checks of a command are validated and configured', (t) => {
  const errorOf = (service: string, check: string): string | undefined =>
    questionsFor(SERVICE, { service, check })
      .find(({ option }) => option === 'check')
      ?.check?.(check);
  const program = { kind: 'command', command: 'shop', user: 'root' } as const;
  for (const check of ['[::1]:80', 'http://localhost:80', '/bin/ok']) {
    t.equal(errorOf('shop', check), undefined);
    const { steps } = valueOf(
      planService(serviceFacts({}, {}, { program, answers: { check, ready: '81' } })),
    );
    t.match(JSON.stringify(steps), '"ready_tcp=81"');
    t.match(JSON.stringify(steps), `"service-check=${check}"`);
  }
  for (const check of ['70000', 'localhost:80/health', 'http://a:b@localhost/', 'a | b'])
    t.ok(errorOf('shop', check), check);
  t.equal(errorOf('shop.service', '80'), undefined);
  const unit = serviceFacts();
  t.match(
    JSON.stringify(planService(serviceFacts({}, {}, { answers: { check: '80' } }))),
    '"service-check=80"',
  );
  t.match(valueOf(planService(unit)).summary.join(), 'shop-service set service-check http://');
  t.end();
});

void t.test('the first synchronization is skipped only if both disks are blank', (t) => {
  t.match(planText(serviceFacts()), /--clear-bitmap[^]*mkfs/);
  for (const scan of ['sampled', 'data'] as const) {
    t.notMatch(planText(serviceFacts({ disk: { scan } })), '--clear-bitmap');
    t.match(planText(serviceFacts({}, { disk: { scan } })), 'continues while the service runs');
  }
  t.notMatch(
    planText(serviceFacts(filesystem('ext4'), {}, KEEP)),
    /--clear-bitmap|continues while/,
  );
  t.end();
});

void t.test('a kernel name is replaced by a by-path link, or causes a warning', (t) => {
  const link = '/dev/disk/by-path/pci-0000:03:00.0';
  const output = parseProbeOutput(`device=/dev/sdb\nlink=${link}`);
  t.equal(readDiskFacts('haone', '/dev/sdb', output).stablePath, link);
  t.match(valueOf(planService(serviceFacts())).warnings, [/no persistent name/]);
  t.end();
});
