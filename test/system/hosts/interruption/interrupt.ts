/** Kills a change after each of its steps, and repeats it from the other node each time. */
import type { SystemdHost, SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import type { Test } from 'tap';

export type Stage = {
  /** The arguments of `crm`, which first runs on haone. */
  readonly line: string;
  /** Options that the record does not store. */
  readonly secrets?: string;
  readonly before?: (hosts: SystemdHosts) => Promise<unknown>;
  /** Ends with a request of the client, and throws unless it gets its data. */
  readonly after: (hosts: SystemdHosts) => Promise<unknown>;
};

const RUNS_MAX = 100;
const KILLED = 137;
const RECORDS = '/var/lib/holdfast-setup/changes';

/** Kills `crm` when a step is complete but not yet recorded, unless its title matches `SPARED`. */
const HOOK = String.raw`const { SPARED, RECORDS } = process.env;
delete process.env.NODE_OPTIONS;
const files = require('node:fs/promises');
const [write, mkdir] = [process.stdout.write, files.mkdir];
let title;
process.stdout.write = function (text) {
  title = /^\[\d+\/\d+\] (.*)/.exec(text)?.[1] ?? title;
  return write.apply(this, arguments);
};
files.mkdir = (path, options) => {
  if (path === RECORDS && title && !new RegExp(SPARED).test(title)) process.kill(process.pid, 'SIGKILL');
  return mkdir(path, options);
};
require('node:module').syncBuiltinESMExports();`;

/** Leaves out what depends on the time, on chance, or on the node that runs a service. */
const STATE = String.raw`for type in primitive group clone order colocation location; do
  crm configure show type:$type; done | sed -E 's/[0-9a-f-]{32,}/ID/g'
crm cluster changes; crm configure get_property maintenance-mode
grep -hv secret /etc/drbd.d/*.res; systemctl is-enabled shop cache
grep -hv '^ *#' /etc/postgresql/*/main/{start,pg_hba}.conf /opt/shop/compose.yaml
find /var/lib/pacemaker/lrm/secrets /etc/systemd/system/postgresql* -type f -printf '%p %m %u\n' | sort`;

/** Returns the title of the step after which the command was killed, or undefined if it has succeeded. */
export async function runUntilKilled(
  host: SystemdHost,
  command: string,
  spared: string,
  records = RECORDS,
): Promise<string | undefined> {
  await host.write('/run/kill.cjs', HOOK);
  const variables = `SPARED=$(cat) RECORDS=${records} NODE_OPTIONS=--require=/run/kill.cjs`;
  const { code, out, err } = await host.run(`${variables} ${command} --yes; exit`, spared);
  if (code === 0) return undefined;
  if (code !== KILLED) throw new Error(`${host.name}: ${command}: ${out}${err}`);
  return [...out.matchAll(/^\[\d+\/\d+\] (.*)/gm)].at(-1)?.[1];
}

/** Waits for the finding, and returns the command that it advises. */
export async function advisedCommand(t: Test, host: SystemdHost, title: string): Promise<string> {
  const status = await host.until('sleep 1; crm status', /is unfinished/);
  const { changes } = JSON.parse(await host.must('crm cluster changes --json')) as {
    changes: [{ command: string }];
  };
  t.match(status, changes[0].command, `killed after: ${title}`);
  return changes[0].command;
}

async function interruptEachStep(t: Test, hosts: SystemdHosts, stage: Stage): Promise<void> {
  const spared: string[] = [];
  let [host, command] = [hosts.one, `crm ${stage.line}`];
  while (spared.length < RUNS_MAX) {
    const line = `${command} ${stage.secrets ?? ''}`;
    const title = await runUntilKilled(host, line, `^(${spared.join('|')})$`);
    if (title === undefined) break;
    spared.push(title.replace(/\W/g, '\\$&').replace(/\d{8}T\d+Z/g, '\\w+'));
    host = hosts.peerOf(host);
    command = await advisedCommand(t, host, title);
  }
  t.ok(spared.length > 0 && spared.length < RUNS_MAX, `finished after ${spared.length} kills`);
}

/** Runs the stages on two pairs, and interrupts them on one. Both must have the same state after each stage. */
export async function compareWithControl(
  t: Test,
  prepare: (t: Test) => Promise<SystemdHosts>,
  stages: readonly Stage[],
): Promise<void> {
  const [control, subject] = [await prepare(t), await prepare(t)];
  for (const stage of stages) {
    const { line, secrets = '', before, after } = stage;
    const stateAfter = async (hosts: SystemdHosts, change: () => Promise<unknown>) => {
      await before?.(hosts);
      await change();
      await after(hosts);
      await hosts.one.until('crm status', /Failover: ready/);
      return hosts.each(async (host) => (await host.run(STATE)).out);
    };
    await t.test(line, async (t) => {
      const [expected, found] = await Promise.all([
        stateAfter(control, () => control.one.must(`crm ${line} ${secrets} --yes`)),
        stateAfter(subject, () => interruptEachStep(t, subject, stage)),
      ]);
      t.match(expected[0], /primitive[^]*No change is running/);
      t.same(found, expected);
    });
  }
}
