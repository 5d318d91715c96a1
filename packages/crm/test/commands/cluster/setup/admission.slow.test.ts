/** Tests a member's responses to a joining host. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ok, type Result } from '@holdfast/base';
import { missing } from '@holdfast/base/test/needs.js';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { type SetupAnswers, type SetupStep } from '@holdfast/bootstrap';
import { emptyCib, parseXml, type XmlElement } from '@holdfast/cib';
import { addConfNode } from '@holdfast/corosync-conf';
import type {
  AdmissionAnswers,
  AdmissionRequest,
} from '#src/commands/cluster/setup/join/admission.js';
import { joiningNodeSteps } from '#src/commands/cluster/setup/join/joining-steps.js';
import t, { type Test } from 'tap';
import { CRM_MAIN, type InProcess, shellFor } from '../../../support/crm.js';
import { type FakeDaemon, fakeDaemon } from '../../../support/fake-daemon.js';
import { confOf, NEWCOMER, temporaryRoot } from '../../../support/joining.js';

const PLACE = 'etc/holdfast/corosync.conf';
const INLINE = 'a key of more than thirty-two letters';

type Member = {
  readonly root: string;
  readonly daemon: FakeDaemon;
  readonly shell: InProcess;
  readonly ask: <Kind extends AdmissionRequest['kind']>(
    request: AdmissionRequest & { readonly kind: Kind },
  ) => Promise<Result<AdmissionAnswers[Kind], string>>;
};

async function memberWith(t: Test, conf: string, cib?: XmlElement): Promise<Member> {
  const root = temporaryRoot(t);
  const daemon = await fakeDaemon(t, cib);
  const shell = await shellFor(daemon, false, root);
  shell.files.set(join(root, PLACE), conf);
  return {
    root,
    daemon,
    shell,
    ask: async (request) => {
      shell.files.set('-', JSON.stringify(request));
      shell.said.out = '';
      await shell.runCommand('cluster', 'admit');
      return JSON.parse(shell.said.out) as Result<never, string>;
    },
  };
}

function fileStep(steps: readonly SetupStep[], path: string): SetupStep | undefined {
  return steps.find((step) => 'path' in step && step.path === path);
}

void t.test(
  'the key is installed on the new node at the path that corosync.conf specifies',
  async (t) => {
    const elsewhere = join(temporaryRoot(t), 'cluster.key');
    const rows: readonly (readonly [
      why: string,
      totem: string,
      key: string | undefined,
      path: string | undefined,
      confMode: number,
    ])[] = [
      [
        'a key beside the file',
        '  secauth: on\n',
        PLACE.replace('corosync.conf', 'authkey'),
        'etc/holdfast/authkey',
        0o644,
      ],
      ['a key elsewhere', `  secauth: on\n  keyfile: ${elsewhere}\n`, elsewhere, elsewhere, 0o644],
      [
        'a key in the file itself',
        `  secauth: on\n  key: ${INLINE}\n`,
        undefined,
        undefined,
        0o600,
      ],
      ['nothing is sealed', '  secauth: off\n', undefined, undefined, 0o644],
    ];
    for (const [why, totem, key, path, confMode] of rows) {
      const { ask, root } = await memberWith(t, confOf(totem));
      if (key !== undefined) {
        const file = key.startsWith('/') ? key : join(root, key);
        mkdirSync(dirname(file), { recursive: true });
        writeFileSync(file, 'tea');
      }
      const prepared = await ask({ kind: 'prepare', ...NEWCOMER });
      if (!prepared.ok) {
        t.fail(`${why}: ${prepared.fault}`);
        continue;
      }
      const shell = { options: { root: '/' } } as Parameters<typeof joiningNodeSteps>[0];
      const steps = joiningNodeSteps(shell, prepared.value, undefined);
      const files = steps.ok ? steps.value : [];
      t.match(fileStep(files, PLACE), { mode: confMode }, why);
      const keys = files.filter((step) => step.kind === 'file' && step.path !== PLACE);
      const wanted = {
        kind: 'file',
        path: path?.replace(/^\//, ''),
        mode: 0o400,
        content: Buffer.from('tea'),
      };
      t.strictSame(keys, path === undefined ? [] : [wanted], why);
    }
  },
);

void t.test('a missing key is reported as an error instead of crashing', async (t) => {
  const { ask } = await memberWith(t, confOf('  secauth: on\n'));
  const answer = await ask({ kind: 'prepare', ...NEWCOMER });
  t.match(answer, { ok: false, fault: /no such file.*etc\/holdfast\/authkey/ });
});

function cibWith(crmConfig: string, resources = ''): XmlElement {
  const pairs = `<cluster_property_set id="o">${crmConfig}</cluster_property_set>`;
  const parsed = parseXml(
    `<cib><configuration><crm_config>${pairs}</crm_config><nodes/><resources>${resources}</resources><constraints/></configuration><status/></cib>`,
  );
  return parsed.ok ? parsed.value : emptyCib();
}

void t.test("the cluster's fencing settings are proposed to the joining node", async (t) => {
  const enabled = (value: string): string =>
    `<nvpair id="s" name="stonith-enabled" value="${value}"/>`;
  const device = (type: string, name: string, value: string): string =>
    `<primitive id="f" class="stonith" type="${type}"><instance_attributes id="i"><nvpair id="p" name="${name}" value="${value}"/></instance_attributes></primitive>`;
  const rows: readonly (readonly [cib: XmlElement, known: SetupAnswers])[] = [
    ...['false', 'off', 'No', '0', 'FALSE'].map(
      (word) => [cibWith(enabled(word)), { fence: 'none' }] as const,
    ),
    [cibWith(enabled('yes')), {}],
    [cibWith(''), {}],
    [
      cibWith(enabled('off'), device('fence-pdu', 'ip', '192.0.2.9')),
      { fence: 'pdu', 'fence-address': '192.0.2.9' },
    ],
    [
      cibWith('', device('fence_holdfast_ipmi', 'username', 'admin')),
      { fence: 'ipmi', 'fence-user': 'admin' },
    ],
    [
      cibWith('', device('fence-sbd', 'devices', '/dev/a; /dev/b /dev/c')),
      { fence: 'sbd', 'fence-disk': '/dev/a,/dev/b,/dev/c' },
    ],
    [
      cibWith(
        '',
        device('fence-ipmi', 'username', 'tea') + device('fence-sbd', 'devices', '/dev/a'),
      ),
      { fence: 'ipmi', 'fence-user': 'tea', 'fence-disk': '/dev/a' },
    ],
  ];
  const { ask, daemon } = await memberWith(t, confOf(''));
  for (const [cib, known] of rows) {
    daemon.cib = cib;
    const answer = await ask({ kind: 'look' });
    t.strictSame(answer.ok && answer.value.known, known);
    const needsWatchdog = known['fence-disk'] !== undefined;
    t.match(answer, { value: { needsWatchdog } }, 'a watchdog is required if any device is SBD');
  }
});

void t.test('a member accepts only a corosync.conf for its own cluster', async (t) => {
  const { ask, shell, daemon, root } = await memberWith(t, confOf(''));
  const path = join(root, PLACE);
  const before = shell.files.get(path) ?? '';
  const other = before.replace('cluster_name: ha', 'cluster_name: shop');
  t.match(await ask({ kind: 'take-conf', conf: other }), {
    ok: false,
    fault: /another cluster, ha \(haone\)/,
  });
  t.match(await ask({ kind: 'take-conf', conf: before.replace('name: haone', 'name: db') }), {
    ok: false,
  });
  t.match(await ask({ kind: 'take-conf', conf: 'totem {' }), { ok: false });
  t.equal(shell.files.get(path), before);

  const grown = before.replace('quorum {', '# one more\nquorum {');
  t.strictSame(await ask({ kind: 'take-conf', conf: grown, isDry: true }), ok({ conf: before }));
  t.equal(shell.files.get(path), before);
  t.strictSame(await ask({ kind: 'take-conf', conf: grown }), ok({ conf: before }));
  t.equal(shell.files.get(path), grown);
  t.notOk(
    daemon.asked.some(({ method }) => method === 'corosync.reload'),
    'reloading is left to the first member',
  );
  t.strictSame(
    await ask({ kind: 'take-conf', conf: before, isReloaded: true }),
    ok({ conf: grown }),
  );
  t.ok(daemon.asked.some(({ method }) => method === 'corosync.reload'));
});

void t.test('a resumed join cannot take a name that another host has taken since', async (t) => {
  const grown = addConfNode(confOf('  secauth: off\n'), {
    name: 'hatwo',
    addresses: ['192.0.2.2'],
  });
  if (!grown.ok) throw new Error(grown.fault);
  const { ask } = await memberWith(t, grown.value);
  const again = { ...NEWCOMER, isRepeated: true };
  t.match(await ask({ kind: 'prepare', ...again }), { ok: true }, 'the same host may resume');
  t.match(await ask({ kind: 'prepare', ...again, addresses: ['192.0.2.9'] }), {
    ok: false,
    fault: /hatwo is already a cluster member at 192\.0\.2\.2; give this host another name/,
  });
});

void t.test('an interrupted --replace can be resumed with the same addresses', async (t) => {
  const grown = addConfNode(confOf('  secauth: off\n'), {
    name: 'hatwo',
    addresses: ['192.0.2.2'],
  });
  if (!grown.ok) throw new Error(grown.fault);
  const { ask, daemon } = await memberWith(t, grown.value);
  t.ok(daemon.status.ring.members.includes('hatwo'), 'the new node is already in the ring');
  const first = { ...NEWCOMER, isReplacement: true };
  const isThere = {
    ok: false,
    fault: /hatwo is a cluster member; only a lost node/,
  } as const;
  t.match(await ask({ kind: 'prepare', ...first }), isThere);
  const again = { ...first, isRepeated: true };
  t.match(await ask({ kind: 'prepare', ...again, addresses: ['192.0.2.9'] }), isThere);
  t.match(await ask({ kind: 'prepare', ...again }), { ok: true, value: { conf: grown.value } });
  t.match(await ask({ kind: 'admit', ...again }), { value: { members: ['haone', 'hatwo'] } });
});

void t.test(
  'a member with a full disk reports it and keeps its corosync.conf',
  { skip: missing({ root: true }) },
  async (t) => {
    const root = temporaryRoot(t);
    const conf = confOf('');
    writeFileSync(join(root, 'conf'), conf);
    const script = `cd ${root} && mkdir -p etc/holdfast && mount -t tmpfs -o size=64k tmpfs etc/holdfast &&
cp conf ${PLACE} && ! cat /dev/zero >etc/holdfast/fill 2>/dev/null &&
${process.execPath} ${CRM_MAIN} --root ${root} cluster admit && cat ${PLACE} && ls etc/holdfast`;
    for (const request of [
      { kind: 'admit', ...NEWCOMER },
      { kind: 'take-conf', conf: conf.replace('quorum {', '# one more\nquorum {') },
    ]) {
      const ran = await runProgram(
        ['unshare', '--mount', 'sh', '-c', script],
        {},
        JSON.stringify(request),
      );
      const fault = `the disk is full: cannot write ${join(root, PLACE)}; free some space`;
      const answer = JSON.stringify({ ok: false, fault });
      t.match(ran, { code: 0, out: `${answer}\n${conf}corosync.conf\nfill\n` }, ran.err);
    }
  },
);
