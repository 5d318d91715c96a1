/** `npm run bench -- replication`: a volume with the recipe's DRBD settings, and with those of 0.5.0. */
import { setTimeout as sleep } from 'node:timers/promises';
import { median } from '@holdfast/bench';
import { runTool } from '@holdfast/harness/command.js';
import { missingKernelHosts, type SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { findPrimary, log, untilDrbd } from '../volumes/drbd.ts';
import {
  bootWritingPair,
  readWrites,
  untilRedundant,
  useReleasedFile,
  type Write,
  WRITE_INTERVAL_MS,
} from './pair.ts';

const DISK_MIB = 512;
const COPY_SECONDS = 20;
const COPY_RATIO_MIN = 5;
const PAUSE_RATIO_MAX = 0.8;
/** A query would take the only processor from the recovery. */
const QUIET_MS = 15_000;

const USAGE = `npm run bench -- replication [--check] [--rounds N] [--no-drill]

  --check     exit with 1 unless the copy is ${COPY_RATIO_MIN} times as fast, and the standby's loss costs at most ${PAUSE_RATIO_MAX} times as much
  --rounds N  how often each node loses power with each file (default: 1)
  --no-drill  skip the fencing drills, so that the default membership timeouts apply
`;

type Latency = { readonly medianMs: number; readonly p95Ms: number; readonly longestMs: number };
type Copy = { readonly mibPerSecond: number; readonly latency: Latency };
type Pauses = { readonly standbyMs: number; readonly primaryMs: number };

/** Prints the time and the KiB that remain, twice: after the rate has settled, and before the copy ends. */
const SAMPLE_COPY = `sample() { left=$(</proc/drbd); left=\${left##*oos:}; left=\${left%%[!0-9]*}; }
  sleep 3; sample; echo $EPOCHREALTIME $left
  for second in $(seq ${COPY_SECONDS}); do sleep 1; sample; [ $left -gt 65536 ] || break; done
  echo $EPOCHREALTIME $left`;

function latencyOf(writes: readonly Write[]): Latency {
  const sorted = writes.map((each) => each.previousLatencyMs).sort((one, other) => one - other);
  return {
    medianMs: median(sorted),
    p95Ms: sorted[Math.floor(0.95 * (sorted.length - 1))] ?? NaN,
    longestMs: sorted.at(-1) ?? NaN,
  };
}

async function measureRest(hosts: SystemdHosts): Promise<Latency> {
  const primary = await findPrimary(hosts);
  const { length } = await readWrites(primary);
  await sleep(COPY_SECONDS * 1000);
  return latencyOf(await readWrites(primary, length));
}

async function measureCopy(hosts: SystemdHosts): Promise<Copy> {
  const primary = await findPrimary(hosts);
  await untilDrbd(primary, /cs:SyncSource/);
  const samples = await primary.must(SAMPLE_COPY);
  const [from = NaN, before = NaN, to = NaN, after = NaN] = samples.split(/\s+/).map(Number);
  const writes = await readWrites(primary);
  return {
    mibPerSecond: (before - after) / 1024 / (to - from),
    latency: latencyOf(writes.filter(({ atMs }) => atMs >= from * 1000 && atMs <= to * 1000)),
  };
}

/** Returns the longest pause of the writer in milliseconds. The hosts share this machine's clock. */
async function measureLoss(hosts: SystemdHosts, role: 'primary' | 'standby'): Promise<number> {
  await untilRedundant(hosts);
  const primary = await findPrimary(hosts);
  const victim = role === 'primary' ? primary : hosts.peerOf(primary);
  const survivor = hosts.peerOf(victim);
  const { length } = await readWrites(primary);
  victim.holdBoot();
  await victim.powerOff();
  await sleep(QUIET_MS);
  await untilDrbd(survivor, / ro:Primary\/Unknown \S+ \w r/);
  await survivor.until('systemctl is-active till');
  await sleep(2000);
  const times = (await readWrites(survivor, length - 1)).map(({ atMs }) => atMs);
  const gaps = times.slice(1).map((atMs, index) => atMs - (times[index] ?? NaN));
  const pauseMs = Math.max(...gaps) - WRITE_INTERVAL_MS;
  log(`the loss of the ${role} has paused the writer for ${pauseMs} ms`);
  await victim.powerOn();
  return pauseMs;
}

async function measureLosses(hosts: SystemdHosts, rounds: number): Promise<Pauses> {
  const [standby, primary]: [number[], number[]] = [[], []];
  for (let round = 0; round < rounds; round += 1) {
    standby.push(await measureLoss(hosts, 'standby'));
    primary.push(await measureLoss(hosts, 'primary'));
  }
  await untilRedundant(hosts);
  return { standbyMs: median(standby), primaryMs: median(primary) };
}

async function prepareFencing(hosts: SystemdHosts, isDrilled: boolean): Promise<void> {
  if (!isDrilled) {
    await hosts.one.must('crm corosync set totem.token 3000; crm corosync reload');
    await hosts.each((host) => host.must('sync'));
    return;
  }
  for (const host of [hosts.two, hosts.one]) {
    await hosts.peerOf(host).must(`crm --force fence drill ${host.name} --really`);
    await untilRedundant(hosts);
  }
}

function describeLatency({ medianMs, p95Ms, longestMs }: Latency): string {
  return `a write takes ${medianMs.toFixed(1)} ms (95%: ${p95Ms.toFixed(1)}, longest: ${longestMs.toFixed(1)})`;
}

function describe(name: string, copy: Copy, { standbyMs, primaryMs }: Pauses): string {
  return `${name}:
  copy                 ${copy.mibPerSecond.toFixed(2)} MiB/s; ${describeLatency(copy.latency)}
  loss of the standby  ${(standbyMs / 1000).toFixed(1)} s
  loss of the primary  ${(primaryMs / 1000).toFixed(1)} s\n`;
}

const OPTIONS = {
  '--check': 'flag',
  '--no-drill': 'flag',
  '--rounds': { from: 1, to: 20 },
} as const;

await runTool(USAGE, OPTIONS, async (options) => {
  const reason = missingKernelHosts();
  if (reason !== false) {
    process.stderr.write(`nothing was compared: the benchmark ${reason}\n`);
    return false;
  }
  const rounds = options.number('--rounds') ?? 1;
  const hosts = await bootWritingPair(DISK_MIB);
  try {
    log('the service is running');
    await prepareFencing(hosts, !options.has('--no-drill'));
    const rest = await measureRest(hosts);
    log('using the file of 0.5.0');
    await hosts.each(useReleasedFile);
    const oldPauses = await measureLosses(hosts, rounds);
    const primary = await findPrimary(hosts);
    await primary.must('drbdadm invalidate-remote till');
    const oldCopy = await measureCopy(hosts);
    await primary.must('crm setup update --yes');
    const newCopy = await measureCopy(hosts);
    log(
      `the copy rate has changed from ${oldCopy.mibPerSecond.toFixed(2)} to ${newCopy.mibPerSecond.toFixed(2)} MiB/s`,
    );
    const newPauses = await measureLosses(hosts, rounds);
    const copyRatio = newCopy.mibPerSecond / oldCopy.mibPerSecond;
    const pauseRatio = newPauses.standbyMs / oldPauses.standbyMs;
    process.stdout.write(`without a copy, ${describeLatency(rest)}
${describe('the file of 0.5.0', oldCopy, oldPauses)}${describe('the current file', newCopy, newPauses)}\
ratios: copy ${copyRatio.toFixed(1)}, loss of the standby ${pauseRatio.toFixed(2)}, \
loss of the primary ${(newPauses.primaryMs / oldPauses.primaryMs).toFixed(2)}\n`);
    return (
      !options.has('--check') || (copyRatio >= COPY_RATIO_MIN && pauseRatio <= PAUSE_RATIO_MAX)
    );
  } finally {
    await hosts.close();
  }
});
