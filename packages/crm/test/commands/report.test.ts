/** Tests that a report contains the useful information and no secrets. */
import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fail, ok } from '@holdfast/base';
import { emptyCib, encodeCibFile, parseXml } from '@holdfast/cib';
import { createRedactor } from '#src/commands/report/redaction.js';
import t, { type Test } from 'tap';
import { shellFor } from '../support/crm.js';
import { fakeDaemon, withNodes } from '../support/fake-daemon.js';
import { logLinesWithin, parseReportWindow } from '#src/commands/report/time-window.js';

const NOW = Date.UTC(2026, 10, 25);

void t.test('a secret is masked in every encoding', (t) => {
  const clean = createRedactor(['p&ss "w"ord', 'hunter22', 'lrm://', 'abc']);
  const rows: readonly (readonly [text: string, clean: string])[] = [
    ['login with hunter22 failed', 'login with ****** failed'],
    [String.raw`{"msg":"p&ss \"w\"ord"}`, '{"msg":"******"}'],
    ['<x y="p&amp;ss &quot;w&quot;ord"/>', '<x y="******"/>'],
    ['GET /?x=p%26ss%20%22w%22ord', 'GET /?x=******'],
    [`Basic ${Buffer.from('hunter22').toString('base64')}`, 'Basic ******='],
    ['value lrm:// abcd', 'value lrm:// abcd'],
  ];
  for (const [text, wanted] of rows) t.equal(clean(text), wanted);
  t.end();
});

void t.test('a value that follows a secret name is masked, even if it is unknown', (t) => {
  const clean = createRedactor([]);
  const rows: readonly (readonly [text: string, clean: string])[] = [
    ['password=old1,x ip=10.0.0.1', 'password=****** ip=10.0.0.1'],
    ['passwd: "a b" next', 'passwd: "******" next'],
    ['{"snmp_priv_passwd":"a\\"b","ip":"1"}', '{"snmp_priv_passwd":"******","ip":"1"}'],
    [
      String.raw`{"msg":"{\"password\":\"x y\",\"ip\":1}"}`,
      String.raw`{"msg":"{\"password\":\"******\",\"ip\":1}"}`,
    ],
    ['fence_x --password x1 --ip 10.0.0.1', 'fence_x --password ****** --ip 10.0.0.1'],
    ['OCF_RESKEY_password=x1', 'OCF_RESKEY_password=******'],
    [
      '<nvpair id="a" name="password" value="x y"/>',
      '<nvpair id="a" name="password" value="******"/>',
    ],
    ['<nvpair value="x y" name="community"/>', '<nvpair value="******" name="community"/>'],
    [
      String.raw`"<nvpair name=\"passwd\" value=\"x\"/>"`,
      String.raw`"<nvpair name=\"passwd\" value=\"******\"/>"`,
    ],
    [
      '<cib unconfirmed-commits="[{&quot;name&quot;:&quot;passwd&quot;,&quot;value&quot;:&quot;x&quot;}]" epoch="8">',
      '<cib unconfirmed-commits="******" epoch="8">',
    ],
    ['https://anna:x1@chat.example.com/', 'https://******@chat.example.com/'],
    ['Authorization: Bearer abc.def', 'Authorization: Bearer ******'],
    ['-----BEGIN PRIVATE KEY-----\nabc\n-----END PRIVATE KEY-----\nx', '******\nx'],
    ['token: 1000', 'token: 1000'],
    ['webhook_token=1a2b', 'webhook_token=******'],
    ['password_file=/etc/secret.txt', 'password_file=/etc/secret.txt'],
  ];
  for (const [text, wanted] of rows) t.equal(clean(text), wanted);
  t.end();
});

void t.test('variables, heuristics and unknown CIBs are reduced to what is harmless', (t) => {
  const clean = createRedactor([]);
  t.equal(
    clean('DB="a\nb"\n#OLD=x\nLOG_DIR=/srv\n', 'a/etc/default/holdfast'),
    'DB=******\n#OLD=******\nLOG_DIR=/srv\n',
  );
  t.equal(
    clean('  exec_db: /bin/probe -pZeh\n', 'corosync.conf'),
    '  exec_db: /bin/probe ******\n',
  );
  const cib = `<cib><bundle description="see https://a.example/Zeh"><docker options="-e A=Zeh" run-command="a Zeh"/>
    <instance_attributes><nvpair name="flavor" value="Zeh"/></instance_attributes></bundle></cib>`;
  t.match(clean(cib), /^(?!.*Zeh).*run-command="a \*{6}"/s);
  t.end();
});

void t.test('the time window accepts ages and dates', (t) => {
  const at = (text: string): number => new Date(text).getTime();
  const noon = at('2026-11-25T12:00:00');
  t.strictSame(
    parseReportWindow('2h', undefined, noon),
    ok({ fromMs: noon - 7_200_000, toMs: noon }),
  );
  t.strictSame(
    parseReportWindow('2026-11-24', '2026-11-24 10:30', noon),
    ok({ fromMs: at('2026-11-24T00:00:00'), toMs: at('2026-11-24T10:30:00') }),
  );
  t.strictSame(parseReportWindow('1h', '2h', noon), fail('--from must be earlier than --to'));
  t.notOk(parseReportWindow('yesterday', undefined, noon).ok);
  const line = (time: number): string => `{"time":${time},"msg":"x"}`;
  const log = [line(noon - 5), line(noon), 'no JSON', line(noon + 5)].join('\n');
  t.equal(logLinesWithin(log, { fromMs: noon, toMs: noon + 1 }), `${line(noon)}\nno JSON`);
  t.end();
});

/** Each secret is injected into a different kind of file. */
const PLANTED = {
  device: 'pLaNtEd-device',
  former: 'pLaNtEd-former',
  file: 'pLaNtEd-file',
  ring: 'pLaNtEd-ring-key-with-more-than-32-letters',
  environment: 'pLaNtEd-environment',
  hook: 'pLaNtEd/hook',
  authkey: 'pLaNtEd-authkey',
};

const CIB = `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>
<primitive id="pdu" class="stonith" type="fence_apc_snmp"><instance_attributes id="i">
<nvpair id="i-1" name="community" value="${PLANTED.device}"/></instance_attributes></primitive>
</resources><constraints/><alerts><alert id="chat" path="alert_webhook">
<recipient id="chat-1" value="https://chat.example.com/${PLANTED.hook}"/></alert></alerts>
</configuration><status/></cib>`;

const CONF = `totem {
  version: 2
  cluster_name: ha
  key: ${PLANTED.ring}
}
nodelist {
  node {
    ring0_addr: 192.0.2.1
    name: haone
    nodeid: 1
  }
  node {
    ring0_addr: 192.0.2.2
    name: hatwo
    nodeid: 2
  }
}
`;

function plantedHost(t: Test): string {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-report-test-'));
  t.teardown(() => {
    rmSync(root, { recursive: true });
  });
  const parsed = parseXml(CIB);
  const cib = parsed.ok ? parsed.value : emptyCib();
  const said = Object.values(PLANTED).join(' ');
  const log = (text: string): string => `${JSON.stringify({ time: NOW - 1000, msg: text })}\n`;
  const files = {
    'etc/holdfast/corosync.conf': CONF,
    'etc/holdfast/authkey': PLANTED.authkey,
    'etc/default/holdfast': `SMTP_PASSWORD="${PLANTED.environment}"\n`,
    'var/lib/holdfast/cib.xml': encodeCibFile({ root: cib, term: 1 }),
    'var/lib/pacemaker/lrm/secrets/pdu/passwd': PLANTED.file,
    'var/log/holdfast/holdfast.log': [
      log('the agent said: cannot log in'),
      log(said.replace(PLANTED.former, '').replace(PLANTED.authkey, '')),
      log(`the agent was started with {"password":"${PLANTED.former}"}`),
    ].join(''),
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

void t.test('no file of a report contains an injected secret', async (t) => {
  const root = plantedHost(t);
  const parsed = parseXml(CIB);
  const live = withNodes(parsed.ok ? parsed.value : emptyCib(), 'haone', 'hatwo');
  const daemon = await fakeDaemon(t, live);
  const shell = await shellFor(daemon, false, root);
  shell.files.set(join(root, 'etc/holdfast/corosync.conf'), CONF);
  const archive = join(root, 'report.tar.gz');
  t.equal(await shell.runCommand('report', archive), 0, shell.said.err);
  t.match(shell.said.err, 'no data collected from hatwo', 'the missing node is reported');

  t.equal(statSync(archive).mode & 0o777, 0o600);
  const [first = ''] = execFileSync('tar', ['-tzf', archive], { encoding: 'utf8' }).split('\n');
  t.match(first, /^crm-report-[^/]+\/0-overview\.txt$/, 'the overview comes first');
  const opened = join(root, 'opened');
  mkdirSync(opened);
  execFileSync('tar', ['-xzf', archive, '-C', opened]);
  t.equal(readdirSync(opened).length, 1, 'one top-level directory');
  const files = readdirSync(opened, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name));
  const texts = files.map((file) => readFileSync(file, 'utf8'));
  for (const [place, secret] of Object.entries(PLANTED)) {
    const found = files.filter((_, index) => texts[index]?.includes(secret));
    t.strictSame(found, [], place);
  }
  const all = texts.join('\n');
  t.match(all, 'the agent said: cannot log in');
  t.match(all, 'hatwo: MISSING');
  for (const name of ['status.txt', 'configuration.crm', 'decisions.txt', 'disks.txt'])
    t.ok(
      files.some((file) => file.endsWith(name)),
      name,
    );
});

void t.test('the destination of a report may be a directory or a pipe', async (t) => {
  const root = plantedHost(t);
  const shell = await shellFor(await fakeDaemon(t), false, root);
  const report = (path: string): Promise<number> =>
    shell.runCommand('report', '--single-node', join(root, path));
  for (const path of ['absent/report.tar.gz', 'absent/']) {
    shell.said.err = '';
    t.equal(await report(path), 1);
    t.match(shell.said.err, /absent is not a directory; create it/);
  }
  t.equal(await report('etc'), 0);
  t.match(shell.said.out, /\/etc\/crm-report-.*\.tar\.gz\n$/);

  const pipe = join(root, 'pipe');
  execFileSync('mkfifo', ['-m', '666', pipe]);
  const [code, bytes] = await Promise.all([report('pipe'), readFile(pipe)]);
  t.equal(code, 0);
  t.match(execFileSync('tar', ['-tz'], { input: bytes, encoding: 'utf8' }), '0-overview.txt');
  t.equal(statSync(pipe).mode & 0o777, 0o666, 'a special file keeps its mode');
});
