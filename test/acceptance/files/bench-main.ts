/** `npm run bench -- files`: the CPU time and the memory of `crm resource sync-files`, compared with tar. */
import { setTimeout as sleep } from 'node:timers/promises';
import { median } from '@holdfast/bench';
import { runTool } from '@holdfast/harness/command.js';
import {
  bootPair,
  missingSystemdHosts,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';

const ROUNDS = 3;
const USAGE = `npm run bench -- files [--check] [--rounds N]

  --check     fail if a process needs 200 MB, or if the preflight opens an unchanged file
  --rounds N  the number of rounds; the median is reported (default: ${ROUNDS})
`;

const SITE = '/opt/site';
const COPY = 'crm resource sync-files app --yes >/dev/null';
const DAEMON = '/proc/$(systemctl show -p MainPID --value holdfast)';
const MEMORY_MB_MAX = 200;
/** The work that a copy causes in the daemons after its end counts too. */
const AFTERMATH_MS = 3000;

/** Every Node.js process loads this, and reports its own peak when it exits. */
const REPORT_PEAK = String.raw`process.on('exit', () => {
  const fs = require('fs');
  if (process.getuid() === 0) fs.appendFileSync('/run/peaks', /VmHWM.*\n/.exec(fs.readFileSync('/proc/self/status', 'utf8'))[0]);
});`;
const WITH_PEAKS = 'NODE_OPTIONS=--require=/opt/peak.cjs';

/** Prints how often a file of the site is opened while a command runs. The masks are IN_OPEN and IN_ISDIR. */
const COUNT_OPENS = `import ctypes, os, struct, subprocess, sys
libc = ctypes.CDLL(None)
watch = libc.inotify_init1(os.O_NONBLOCK)
for path, _, _ in os.walk('${SITE}'): assert libc.inotify_add_watch(watch, path.encode(), 0x20) > 0
os.close(os.open('${SITE}', os.O_RDONLY))
subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL, check=True)
events, count = os.read(watch, 1 << 24), 0
while events:
    _, mask, _, length = struct.unpack_from('iIII', events)
    events, count = events[16 + length:], count + (not mask & 0x40000000)
print(count)`;

const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const numbersIn = (text: string): number[] => (text.match(/[\d.]+/g) ?? []).map(Number);

const writeFiles = (text: string): string =>
  `cd ${SITE}; for d in $(seq 100); do mkdir -p $d; for f in $(seq 100); do echo $d $f ${text} >$d/$f; done; done`;

async function cpuSecondsOf(host: SystemdHost, script: string): Promise<number> {
  return sum(numbersIn(await host.must(`TIMEFORMAT='%U %S'; { time { ${script}; }; } 2>&1`)));
}

/** Returns the CPU seconds of both daemons, and those of the processes that they have started. */
async function daemonSeconds(hosts: SystemdHosts): Promise<readonly [number, number]> {
  const script = `awk '{ print ($14 + $15) / 100, ($16 + $17) / 100 }' ${DAEMON}/stat`;
  const times = (await hosts.each((host) => host.must(script))).map(numbersIn);
  return [sum(times.map(([own = 0]) => own)), sum(times.map(([, children = 0]) => children))];
}

/** Returns the CPU seconds in total, and those of the command, the daemons and their children. */
async function measureCopy(hosts: SystemdHosts, edit: string): Promise<readonly number[]> {
  await hosts.one.must(edit);
  const before = await daemonSeconds(hosts);
  const command = await cpuSecondsOf(hosts.one, COPY);
  await sleep(AFTERMATH_MS);
  const after = await daemonSeconds(hosts);
  const parts = [command, after[0] - before[0], after[1] - before[1]];
  return [sum(parts), ...parts];
}

async function reportCpu(hosts: SystemdHosts, rounds: number): Promise<void> {
  const edits = {
    'one file': `echo 1 >${SITE}/one`,
    '10,000 new files': writeFiles('new'),
    '10,000 changed files': writeFiles('changed'),
  };
  const results = new Map(Object.keys(edits).map((name) => [name, [] as (readonly number[])[]]));
  const tar: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    await hosts.each((host) =>
      host.must(`rm -rf ${SITE}/* /var/backups/holdfast/* /opt/tar; mkdir /opt/tar`),
    );
    await hosts.one.must('crm resource diff app');
    for (const [name, edit] of Object.entries(edits))
      results.get(name)?.push(await measureCopy(hosts, edit));
    tar.push(await cpuSecondsOf(hosts.one, `tar -C ${SITE} -cf - . | tar -C /opt/tar -xf -`));
  }
  console.log(
    `tar | tar: ${median(tar).toFixed(2)} s, so the target is ${(3 * median(tar) + 2).toFixed(2)} s`,
  );
  for (const [name, rows] of results) {
    const part = (index: number): string => median(rows.map((row) => row[index] ?? 0)).toFixed(2);
    console.log(
      `${name}: ${part(0)} s (command ${part(1)}, daemons ${part(2)}, their children ${part(3)})`,
    );
  }
}

async function reportOpens({ one }: SystemdHosts): Promise<boolean> {
  const opens = Number(await one.must('python3 - crm resource preflight app', COUNT_OPENS));
  console.log(`unchanged files that a preflight opens: ${opens}`);
  return opens === 0;
}

async function reportMemory(hosts: SystemdHosts): Promise<boolean> {
  for (const host of [hosts.two, hosts.one]) {
    await host.write('/opt/peak.cjs', REPORT_PEAK);
    await host.must(
      `rm -r ${SITE}/*; echo ${WITH_PEAKS} >>/etc/default/holdfast; systemctl restart holdfast`,
    );
    await untilPairOnline(hosts);
  }
  await hosts.one.until('crm resource diff app');
  await hosts.each((host) => host.must(`: >/run/peaks; echo 5 >${DAEMON}/clear_refs`));
  await hosts.one.must(`head -c 200000000 /dev/urandom >${SITE}/large; ${WITH_PEAKS} ${COPY}`);
  const peaks = await hosts.each(async (host) => {
    const peakOf = async (script: string): Promise<number> =>
      Math.round((Math.max(...numbersIn(await host.must(script))) * 1024) / 1e6);
    const [crm, daemon] = [
      await peakOf('cat /run/peaks'),
      await peakOf(`grep VmHWM ${DAEMON}/status`),
    ];
    console.log(`a file of 200 MB, peak RSS on ${host.name}: crm ${crm} MB, daemon ${daemon} MB`);
    return Math.max(crm, daemon);
  });
  return Math.max(...peaks) < MEMORY_MB_MAX;
}

await runTool(USAGE, { '--check': 'flag', '--rounds': { from: 1, to: 100 } }, async (options) => {
  const reason = missingSystemdHosts();
  if (reason !== false) {
    process.stderr.write(`nothing was measured: the benchmark ${reason}\n`);
    return false;
  }
  const hosts = await bootPair();
  try {
    await hosts.each(async (host) => {
      await host.write(
        '/etc/systemd/system/app.service',
        '[Service]\nExecStart=/bin/sleep infinity\n',
      );
      await host.must(`mkdir ${SITE}`);
    });
    await hosts.one.must(
      `crm --wait configure primitive app systemd:app meta shared-files=${SITE} op monitor interval=10s`,
    );
    await reportCpu(hosts, options.number('--rounds') ?? ROUNDS);
    const results = [await reportOpens(hosts), await reportMemory(hosts)];
    return !options.has('--check') || results.every(Boolean);
  } finally {
    await hosts.close();
  }
});
