/** Runs the inputs that caused trouble for users, and that describe a host rather than a running cluster. */
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { FAULTS, missing } from '@holdfast/base/test/needs.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { type EndedProgram, runProgram } from '@holdfast/base/test/run-program.js';
import { CHECKOUT } from '@holdfast/harness/paths.js';
import t, { type Test } from 'tap';

const options = { skip: missing({ root: true }), timeout: 300_000 };
const UNSHARE = 'unshare --mount --net --pid --fork --kill-child --mount-proc'.split(' ');

/** Returns the lines of an input without its comment. */
function inputOf(file: string): string {
  return readFileSync(join(FAULTS, file), 'utf8')
    .replace(/^#.*\n/, '')
    .trim();
}

/** Runs a script in its own namespaces. `$0` is Node.js, `$1` the shell's program, and `$2` a directory. */
function isolated(script: string, directory: string): Promise<EndedProgram> {
  const words = [process.execPath, programPath('crm'), directory];
  return runProgram([...UNSHARE, 'sh', '-ec', `ip link set lo up; ${script}`, ...words]);
}

/** Returns the root directory of a stopped Pacemaker node. */
function pacemakerHost(test: Test, cib: string): string {
  const root = test.testdir({
    etc: { corosync: {}, sysconfig: {}, holdfast: {} },
    var: { lib: { pacemaker: { cib: {} } } },
  });
  const conf = join(FAULTS, 'corosync-logging-on-off.conf');
  copyFileSync(conf, join(root, 'etc/corosync/corosync.conf'));
  copyFileSync(join(FAULTS, cib), join(root, 'var/lib/pacemaker/cib/cib.xml'));
  return root;
}

const CRM = '"$0" "$1" --root "$2"';
const DRY_RUN = `${CRM} cluster init --from-pacemaker --dry-run`;

void t.test("init takes crmsh's options", options, async (t) => {
  const root = pacemakerHost(t, 'verify-file-needs-daemon.xml');
  const result = await isolated(`${CRM} ${inputOf('init-crmsh-options.txt')}`, root);
  t.match(result, { code: 0, out: /Start web/ });
});

void t.test('a dry run names the agent that replaces external/sbd', options, async (t) => {
  const { out, err } = await isolated(DRY_RUN, pacemakerHost(t, 'move-glue-plugin.xml'));
  t.match(out, /fence-sbd runs in place of .*external\/sbd/);
  t.notMatch(out + err, /install/);
});

void t.test('a dry run reads /etc/sysconfig/sbd', options, async (t) => {
  const root = pacemakerHost(t, 'move-sysconfig-sbd.xml');
  t.match(await isolated(DRY_RUN, root), { code: 1, err: /uses SBD.*sysconfig\/sbd exists/ });
  const sbd = 'SBD_WATCHDOG_DEV=stand-in\nSBD_DEVICE=/nonexistent/a\n';
  writeFileSync(join(root, 'etc/sysconfig/sbd'), sbd);
  t.match(await isolated(DRY_RUN, root), { code: 1, err: /sysconfig\/sbd: .*\/nonexistent\/a/ });
});

for (const file of ['sbd-comment-becomes-disks.sbd', 'sbd-opts-ignored.sbd'])
  void t.test(`${file} names exactly one disk`, options, async (t) => {
    const root = pacemakerHost(t, 'verify-file-needs-daemon.xml');
    copyFileSync(join(FAULTS, file), join(root, 'etc/holdfast/sbd'));
    const check = `"$0" ${programPath('holdfastd')} --root "$2" --node haone --check`;
    const { err } = await isolated(check, root);
    t.same(err.match(/\S+(?=: ENOENT)/g), ['/nonexistent/shop']);
  });

void t.test('two clusters that are set up alike get different names', options, async (t) => {
  const script = `mount -t tmpfs tmpfs /mnt; ip link add own type veth peer name other
    ip address add 192.0.2.1/24 dev own; ip link set own up; ip link set other up
    ${CRM} ${inputOf('two-pairs-one-name.txt')} >&2
    grep cluster_name "$2/etc/holdfast/corosync.conf"`;
  const one = await isolated(script, '/mnt');
  const two = await isolated(script, '/mnt');
  for (const { out, err } of [one, two]) t.match(out, /cluster_name: \S/, err);
  t.not(one.out, two.out);
});

void t.test('stopping a bind mount ends only the users of that mount', options, async (t) => {
  const parameters = inputOf('bind-mount-ends-bystanders.env').replaceAll('DIR', '/run/case');
  const agent = join(CHECKOUT, 'agents/ocf/holdfast/filesystem');
  const script = `mount -t tmpfs tmpfs /run; mkdir -p /run/case/disk /run/case/export; cd /run/case
    mount -t tmpfs tmpfs disk; mkdir disk/homes disk/other
    export OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=homes HA_RSCTMP=/run ${parameters.replaceAll('\n', ' ')}
    ${agent} start
    cd disk/other; sleep 700 & bystander=$!
    cd /run/case/export; sleep 700 & user=$!
    cd /; ${agent} stop
    wait $user || echo user ended
    grep -q '^State:.S' /proc/$bystander/status && echo bystander lives
    mountpoint -q /run/case/export || echo unmounted`;
  const { out, err } = await isolated(script, '/');
  t.equal(out, 'user ended\nbystander lives\nunmounted\n', err);
});
