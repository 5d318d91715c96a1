/** The table of unit types against actions. The units form one group, so each action also checks the cluster's order. */
import {
  pairFor,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import type { Test } from 'tap';
import {
  configure,
  installUnits,
  overlaps,
  property,
  service,
  show,
  SLEEP,
  type UnitFiles,
  untilActive,
  untilIdle,
} from './support.ts';

type Row = {
  readonly unit: string;
  /** The name in the configuration, if it differs. */
  readonly type?: string;
  readonly files: UnitFiles;
  /** A unit that is not a resource, and has to stop with this one. */
  readonly part?: string;
  /** Defaults to killing the main process. */
  readonly crash?: string;
};

const MOUNT = 'srv-my\\x2ddata.mount';
const SLOW_STOP = `${SLEEP}\nExecStop=/bin/sleep 1`;

const ROWS = {
  mount: {
    unit: MOUNT,
    part: 'reader.service',
    files: {
      [MOUNT]: '[Mount]\nWhat=tmpfs\nWhere=/srv/my-data\nType=tmpfs',
      'reader.service': service(
        `${SLOW_STOP}\nWorkingDirectory=/srv/my-data`,
        'RequiresMountsFor=/srv/my-data',
      ),
    },
    crash: 'umount --lazy /srv/my-data',
  },
  // This unit's own ordering contradicts the group's, and follows that of the daemon.
  simple: {
    unit: 'simple.service',
    files: {
      'simple.service': service(
        SLEEP,
        'After=multi-user.target holdfast.service network.target notify.service',
      ),
      'simple.service.d/override.conf': '[Service]\nRestart=always',
    },
  },
  notify: {
    unit: 'notify.service',
    files: {
      'notify.service': service(
        "Type=notify\nNotifyAccess=all\nRestart=on-failure\nExecStart=/bin/sh -c 'systemd-notify --ready; exec sleep infinity'",
      ),
    },
  },
  forking: {
    unit: 'forking.service',
    files: {
      'forking.service': service(
        "Type=forking\nPIDFile=/run/forking.pid\nTimeoutStopSec=infinity\nExecStart=/bin/sh -c 'sleep infinity & echo $! >/run/forking.pid'",
      ),
    },
  },
  oneshot: {
    unit: 'oneshot.service',
    files: {
      'oneshot.service': service(
        'Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/echo "a\\n\\nb"',
      ),
    },
    crash: 'systemctl stop oneshot',
  },
  template: {
    unit: 'template@a.service',
    type: 'template@a',
    files: { 'template@.service': service(`${SLEEP}\nRestart=always`) },
  },
  alias: {
    unit: 'real.service',
    type: 'alias',
    files: { 'real.service': service(`${SLEEP}\nRestart=always`) },
  },
  socket: {
    unit: 'port.socket',
    part: 'port.service',
    files: { 'port.socket': '[Socket]\nListenStream=9000', 'port.service': service(SLOW_STOP) },
    crash: 'systemctl stop port.socket',
  },
  timer: {
    unit: 'job.timer',
    part: 'job.service',
    files: {
      'job.timer': '[Timer]\nOnActiveSec=1h',
      'job.service': service('Type=oneshot\nRemainAfterExit=yes\nExecStart=/bin/true'),
    },
    crash: 'systemctl stop job.timer',
  },
  target: {
    unit: 'app.target',
    part: 'member.service',
    files: {
      'app.target': '[Unit]\nBindsTo=member.service\nAfter=member.service',
      'member.service': service(SLOW_STOP, 'PartOf=app.target'),
    },
    crash: 'systemctl kill --signal=KILL member',
  },
} satisfies Readonly<Record<string, Row>>;

export type UnitType = keyof typeof ROWS;
export const UNIT_TYPES = Object.keys(ROWS) as readonly UnitType[];

type Table = {
  readonly hosts: SystemdHosts;
  readonly rows: readonly (Row & { readonly id: string })[];
  readonly units: readonly string[];
  readonly parts: readonly string[];
  active: SystemdHost;
  passive: SystemdHost;
};

const ACTIONS = {
  /** Must come first, because it creates the resources. */
  async adoption(t: Test, table: Table): Promise<void> {
    const { active, rows, units } = table;
    await active.must(`systemctl start '${units.join("' '")}'`);
    // The daemon still needs the network for this resource after the last unit has stopped.
    await configure(
      active,
      'primitive slow ocf:holdfast:dummy params delay=2',
      `location first slow 1: ${active.name}`,
    );
    const before = await property(active, 'InvocationID', ...units);
    const messages = await configure(
      active,
      ...rows.map(
        ({ id, unit, type = unit }) => `primitive ${id} 'systemd:${type}' op monitor interval=3s`,
      ),
      // With failure-retry, the cluster would wait after `systemctl stop`, which some rows use as their crash.
      `group all slow ${rows.map(({ id }) => id).join(' ')} meta resource-stickiness=100 migration-threshold=100 failure-retry=0`,
    );
    t.notMatch(messages, /WARNING(?!.*oneshot.service is unmonitored)/);
    t.same(await property(active, 'InvocationID', ...units), before, 'no unit is restarted');
    await checkRunning(t, table);
  },
  async crash(t: Test, table: Table): Promise<void> {
    const { active, rows, units } = table;
    for (const { id, unit, crash = `systemctl kill --signal=KILL ${unit}` } of rows) {
      await active.must(crash);
      await active.until(`crm_failcount --query --quiet --resource ${id}`, /^1$/m);
      await untilIdle(active);
      await untilActive(active, ...units);
      t.pass(`the failure of ${unit} is counted and recovered`);
    }
    await active.must('crm --wait resource cleanup all');
    await checkRunning(t, table);
  },
  async stop(t: Test, table: Table): Promise<void> {
    await table.active.must('crm --wait resource stop all');
    await checkStopped(t, table, table.active);
  },
  async start(t: Test, table: Table): Promise<void> {
    const { active } = table;
    await active.must(
      `crm configure location home all 10: ${active.name}; crm --wait resource start all`,
    );
    await checkRunning(t, table);
  },
  async move(t: Test, table: Table): Promise<void> {
    await table.active.must(
      `crm --wait resource move all ${table.passive.name}; crm resource clear all`,
    );
    await checkMoved(t, table);
  },
  reboot: (t: Test, table: Table) => handOver(t, table, (host) => host.reboot()),
  poweroff: (t: Test, table: Table) =>
    handOver(t, table, (host) => host.shutDown().then(() => host.powerOn())),
};

async function handOver(
  t: Test,
  table: Table,
  shutDown: (host: SystemdHost) => Promise<void>,
): Promise<void> {
  const { active, units, hosts } = table;
  const boot = await active.must('tr -d "\\n-" </proc/sys/kernel/random/boot_id');
  await shutDown(active);
  const journal = `journalctl --boot ${boot} --output=cat`;
  t.notMatch(await active.must(journal), /ordering cycle/);
  const expected = [...units.toReversed(), 'holdfast.service', 'networking.service'];
  const stops = await active.must(`${journal} --output-fields=UNIT JOB_TYPE=stop JOB_RESULT=done`);
  const order = stops.split('\n').filter((unit) => expected.includes(unit));
  t.same(order.slice(-expected.length), expected, "the units stop in the cluster's order");
  await untilPairOnline(hosts);
  await checkMoved(t, table);
}

async function checkMoved(t: Test, table: Table): Promise<void> {
  [table.active, table.passive] = [table.passive, table.active];
  await checkRunning(t, table);
}

async function checkRunning(t: Test, table: Table): Promise<void> {
  const { active, passive, units, parts } = table;
  await untilActive(active, ...units);
  await active.must(`systemctl start ${parts.join(' ')}`);
  await untilIdle(active);
  t.match(await active.must(show('Restart', units)), /^(no|\s)+$/, 'systemd restarts no unit');
  t.notMatch(await active.must('crm_mon -1'), /Failed/);
  await checkStopped(t, table, passive);
}

async function checkStopped(t: Test, { units, parts }: Table, host: SystemdHost): Promise<void> {
  const states = await host.must(show('ActiveState', [...units, ...parts]));
  t.match(states, /^(inactive\s+)+$/, `nothing runs on ${host.name}`);
  t.notMatch(
    await host.must(show('DropInPaths', units)),
    /zzz-holdfast/,
    'and only the guard remains',
  );
}

export async function runUnitTable(
  t: Test,
  types: readonly UnitType[],
  actions: readonly (keyof typeof ACTIONS)[],
): Promise<void> {
  const hosts = await pairFor(t);
  const rows: Table['rows'] = types.map((id) => ({ id, ...ROWS[id] }));
  await hosts.each((host) => host.must('ln -s real.service /etc/systemd/system/alias.service'));
  await installUnits(hosts, Object.fromEntries(rows.flatMap(({ files }) => Object.entries(files))));
  const units = rows.map(({ unit }) => unit);
  const parts = rows.flatMap(({ part }) => part ?? []);
  const table: Table = { hosts, rows, units, parts, active: hosts.one, passive: hosts.two };
  for (const action of actions)
    await t.test(action, async (t) => {
      await ACTIONS[action](t, table);
      t.same(await overlaps(table.active), [], 'no service runs on both nodes');
      t.same(await hosts.fencings(), [], 'no node is fenced');
    });
}
