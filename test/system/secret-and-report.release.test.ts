/** Runs `cibsecret` and `crm_report` against two real daemons. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installedFolder } from '@holdfast/base/installation';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { waitForMembers } from '@holdfast/harness/membership.js';
import t from 'tap';

const FILE = 'var/lib/pacemaker/lrm/secrets/shop/pin';
const VALUE = `--help "it's" $HOME; #`;
const CONFIGURATION = `property stonith-enabled=false
primitive shop ocf:test:shop meta target-role=Stopped
commit
`;
const AGENT = `[ "$1" = meta-data ] || exit 7
echo '<resource-agent name="shop"><parameters><parameter name="pin"/></parameters><actions/></resource-agent>'`;

void t.test('cibsecret and crm_report', async (t) => {
  const cluster = clusterFor(t);
  cluster.install('usr/lib/ocf/resource.d/test/shop', AGENT);
  // Only an encrypted ring carries secrets.
  for (const node of cluster.nodes) node.write('etc/corosync/authkey', 'k'.repeat(256), 0o400);
  await cluster.start({ tokenMs: 10_000, totem: '  secauth: on\n' });
  const [one, two] = [cluster.node('haone'), cluster.node('hatwo')];
  t.match(await one.crm('configure', CONFIGURATION), { code: 0 });
  const run = (
    code: number,
    line: string,
    ...rest: readonly string[]
  ): SpawnSyncReturns<string> => {
    const [program = '', ...words] = line.split(' ');
    const done = spawnSync(join(installedFolder('libexec'), program), [...words, ...rest], {
      cwd: one.root,
      env: { ...process.env, HOLDFAST_ROOT: one.root },
      encoding: 'utf8',
    });
    t.equal(done.status, code, line, { stderr: done.stderr });
    return done;
  };
  const configuration = (): string => run(0, 'cibadmin -Q -o resources').stdout;

  run(78, 'cibsecret get shop pin');
  run(105, 'cibsecret set absent pin 1');
  run(64, 'cibsecret -C set .. pin 1');
  run(0, 'cibsecret set shop pin', VALUE);
  t.equal(run(0, 'cibsecret get shop pin').stdout, `${VALUE}\n`);
  rmSync(join(two.root, FILE));
  run(0, 'cibsecret sync');
  writeFileSync(join(one.root, FILE), 'damaged');
  run(104, 'cibsecret check shop pin');
  run(104, 'cibsecret sync');
  t.equal(two.read(FILE), VALUE);
  run(0, 'cibsecret -C set shop pin opensesame');
  run(0, 'cibsecret unstash shop pin');
  t.match(configuration(), 'opensesame');
  run(0, 'cibsecret stash shop pin');
  t.match(configuration(), 'lrm://');

  const report = join(one.root, 'out');
  run(0, 'crm_report --sos-mode -p passw.* -S -d --dest out --from', '2020-1-5 9:3:0');
  t.same(readdirSync(report), ['0-overview.txt', 'haone']);
  t.equal(statSync(report).mode & 0o777, 0o700);
  t.equal(spawnSync('grep', ['-r', 'opensesame', report]).status, 1, 'the secret is masked');
  run(0, 'crm_report -f 1h -t now -n haone', 'my report');
  t.ok(existsSync(join(one.root, 'my report.tar.gz')));
  t.match(run(64, 'crm_report -n hanine').stderr, 'hanine');

  run(0, 'cibsecret delete shop pin');
  t.notOk(existsSync(join(two.root, FILE)));
  await two.stop('SIGTERM');
  await waitForMembers(one, ['haone'], { ignore: 'idle' });
  t.match(run(0, 'cibsecret set shop pin alone').stderr, /WARNING: .*hatwo/);
});
