/** A cluster with the settings of `crm cluster init`, and one service behind a floating address. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '@holdfast/base/test/run-program.js';
import { fenceKindNamed } from '@holdfast/bootstrap';
import { eventually } from '@holdfast/base/test/eventually.js';
import { MACHINE_WAIT } from '@holdfast/harness/machines.js';
import { createDatabases, databaseConfiguration, untilReplicating } from '../postgres/cluster.ts';
import { tellProgress } from '../runtime/comparison.ts';
import {
  type BenchmarkedPair,
  type BenchmarkedProduct,
  startBenchmarkedPair,
} from '../runtime/pair.ts';
import { SERVICE_ADDRESS, SERVICE_PORT, withClient } from './client.ts';

export const MONITOR_INTERVAL_MS = 10_000;
const INIT_DELAY = fenceKindNamed('pdu')?.delay ?? '0';
const SWITCH_MS = 100;
const METER_LAG_MS = 2000;
const SERVER = '/media/tools/bench/src/failover/server.pl';
const SERVER_ARGUMENTS = `${SERVICE_ADDRESS} ${SERVICE_PORT} /mnt`;

export type ClusterSettings = {
  /** Uses `token: 1000` and no fencing delay. */
  readonly hasShortTimers?: boolean;
  readonly isMetered?: boolean;
  /** Runs PostgreSQL instead of the simple service. */
  readonly isDatabase?: boolean;
  /** Waits before each round until Holdfast has tested its ARP probes. */
  readonly needsProbes?: boolean;
  /** Runs `crm fence drill --really` against the first node. Pacemaker has no such command. */
  readonly isDrilled?: boolean;
  /** Lets Holdfast's rehearsal power-cycle both nodes and set the delay. Pacemaker keeps the delay of `init`. */
  readonly isRehearsed?: boolean;
  /** Gives Holdfast an arbitrator. Both products keep the delay of `init`. */
  readonly hasArbitrator?: boolean;
};

export function startCluster(
  product: BenchmarkedProduct,
  { hasShortTimers = false, isMetered = false, hasArbitrator = false }: ClusterSettings,
): BenchmarkedPair {
  return startBenchmarkedPair(product, {
    totem: ['secauth: on', ...(hasShortTimers ? ['token: 1000'] : [])],
    hasArbitrator: hasArbitrator && product === 'holdfast',
    pdu: isMetered ? { metered: true, meterLagMs: METER_LAG_MS } : {},
  });
}

export async function configureCluster(
  pair: BenchmarkedPair,
  settings: ClusterSettings,
): Promise<void> {
  const [first, second] = pair.machines;
  await pair.settled();
  await pair.lab.request({ do: 'fault', device: 'pdu', switchMs: SWITCH_MS });
  await pair.configure(configuration(pair, settings));
  await pair.settled();
  if (settings.isDrilled === true && pair.product === 'holdfast')
    await pair.run(second, `crm --force fence drill ${first} --really`);
  if (settings.isDatabase === true) await startDatabase(pair, settings);
  await untilServiceIsOnFirstNode(pair, settings);
}

async function startDatabase(pair: BenchmarkedPair, settings: ClusterSettings): Promise<void> {
  await pair.settled();
  await createDatabases(pair);
  await pair.configure(databaseConfiguration(pair));
  if (settings.isRehearsed === true && pair.product === 'holdfast') await rehearse(pair);
}

async function untilPrimaryIsOnFirstNode(pair: BenchmarkedPair): Promise<void> {
  const [first, second] = pair.machines;
  if ((await untilReplicating(pair)) === first) return;
  await pair.run(first, `crm_resource --ban --promoted -r databases -N ${second}`);
  await pair.settled();
  await pair.run(first, 'crm_resource --clear -r databases');
  if ((await untilReplicating(pair)) !== first) throw new Error(`${first} was not promoted`);
}

/** The power cycle ends the command's session, so the result is read from the configuration. */
async function rehearse(pair: BenchmarkedPair): Promise<void> {
  const primary = await untilReplicating(pair);
  const run = (command: string): Promise<string> => pair.run(primary, command).catch(String);
  const output = await run('crm cluster rehearse --yes --power-cycle --set-delay');
  await eventually(
    'the rehearsal has set the fencing delay',
    async () => {
      const [, delay = INIT_DELAY] =
        /pcmk_delay_base=(\S+)/.exec(await run('crm configure show')) ?? [];
      if (delay === INIT_DELAY) return `${output}\n${await run('crm status')}`;
      tellProgress(`  the rehearsal has set a delay of ${delay}`);
      return true;
    },
    { ...MACHINE_WAIT, intervalMs: 3000 },
  );
}

/** Each product uses the agents that it ships, except that Pacemaker gets a faster fence agent than `fence_apc_snmp`. */
function configuration(
  { product, machines, pdu }: BenchmarkedPair,
  settings: ClusterSettings,
): string {
  const agents = {
    holdfast: {
      fence: `fence-pdu params ip=${pdu.address} ipport=${pdu.port} community=private`,
      address: `holdfast:address params ip=${SERVICE_ADDRESS}`,
      server: `holdfast:service params command="${SERVER} ${SERVER_ARGUMENTS}"`,
    },
    pacemaker: {
      fence: `fence_bench params ip="${pdu.address}:${pdu.port}"`,
      address: `heartbeat:IPaddr2 params ip=${SERVICE_ADDRESS} cidr_netmask=24`,
      server: `heartbeat:anything params binfile=${SERVER} cmdline_options="${SERVER_ARGUMENTS}"`,
    },
  }[product];
  const [first, second] = machines;
  const delay = settings.hasShortTimers === true ? '0' : INIT_DELAY;
  const monitor = `op monitor interval=${MONITOR_INTERVAL_MS / 1000}s`;
  const base = `primitive fence-${first} stonith:${agents.fence} pcmk_host_map="${first}:1" pcmk_delay_base=${delay}
primitive fence-${second} stonith:${agents.fence} pcmk_host_map="${second}:2"
property stonith-enabled=true${product === 'holdfast' ? ' fence-delay-waiver=true fence-loss-limit=0' : ''}
rsc_defaults resource-stickiness=100`;
  if (settings.isDatabase === true) return base;
  return `${base}
primitive address ocf:${agents.address} ${monitor}
primitive server ocf:${agents.server} ${monitor}
group shop address server
location shop-on-first shop 1000: ${first}`;
}

export async function untilServiceIsOnFirstNode(
  pair: BenchmarkedPair,
  { needsProbes = false, isDatabase = false }: ClusterSettings,
): Promise<void> {
  if (isDatabase) return untilPrimaryIsOnFirstNode(pair);
  const [first] = pair.machines;
  await pair.settled();
  await withClient(pair.enterOutside, ({ served }) =>
    served(`the service runs on ${first}`, ({ machine }) => machine === first),
  );
  await pair.settled();
  if (!needsProbes || pair.product !== 'holdfast') return;
  await eventually(
    'the probes have been tested',
    async () => {
      const status = await pair.run(first, `crm fence status ${first}`);
      return status.includes('probed addresses') || status;
    },
    { ...MACHINE_WAIT, intervalMs: 1000 },
  );
}

/** Keeps a machine that is switched on from booting until `resumeBoot` is called; see machine.sh. */
export function postponeBoot({ folder }: BenchmarkedPair): void {
  writeFileSync(join(folder, 'postpone-boot'), '');
}

export function resumeBoot({ folder }: BenchmarkedPair): void {
  rmSync(join(folder, 'postpone-boot'), { force: true });
}

/** Makes the switch drop all traffic of a node, until that node boots again. */
export async function disconnect(
  { enterOutside, machines }: BenchmarkedPair,
  machine: string = machines[0],
): Promise<void> {
  const { code, err } = await runProgram([
    ...enterOutside,
    'ip',
    'link',
    'set',
    machine,
    'nomaster',
  ]);
  if (code !== 0) throw new Error(`could not disconnect ${machine}: ${err}`);
}

/** Drops the ring's datagrams in both directions until the second node reboots, and waits until it is fenced. */
export function cutRing(pair: BenchmarkedPair): Promise<void> {
  const [first] = pair.machines;
  const chain = (hook: string, field: string): string =>
    `chain ${hook} { type filter hook ${hook} priority 0; ip ${field} ${first} drop; };`;
  const table = `table ip cut { ${chain('input', 'saddr')} ${chain('output', 'daddr')} }`;
  return failSecondNode(pair, (second) => pair.run(second, `nft '${table}'`));
}

/** Injects a failure of the second node, and waits until that node is fenced. */
export async function failSecondNode(
  { machines: [, second], lab }: BenchmarkedPair,
  inject: (machine: string) => Promise<unknown>,
): Promise<void> {
  const pid = await lab.pidOf(second);
  await inject(second);
  await eventually(`${second} is fenced`, async () => (await lab.pidOf(second)) !== pid, {
    ...MACHINE_WAIT,
    intervalMs: 2000,
  });
}

/** Returns how often the service was started while another instance was running; see server.pl. */
export function serviceOverlaps({ folder }: BenchmarkedPair): number {
  const path = join(folder, 'overlaps');
  return existsSync(path) ? readFileSync(path, 'utf8').split('\n').length - 1 : 0;
}
