/**
 * Entry point of `npm run accept -- services`. A pair runs Debian's units of five services, each with its own address,
 * and a third host runs their clients.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { quoteShellWord } from '@holdfast/base';
import { runTool } from '@holdfast/harness/command.js';
import {
  formPair,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { print } from '../install/hosts.ts';
import { type Service, SERVICES } from './services.ts';

const USAGE = `npm run accept -- services

Needs root and npm run setup:peers -- --nightly.
`;
const MONITOR_SECONDS = 5;

/** Each event begins with all services on haone. */
type Event = {
  readonly name: string;
  readonly cause: (hosts: SystemdHosts) => Promise<unknown>;
  readonly fencings?: number;
  /** The node that must run the services afterwards, without a failure. If undefined, any recovery is accepted. */
  readonly node?: string;
};

const reinstall = (host: SystemdHost): Promise<void> =>
  host.install('--reinstall', ...SERVICES.map(({ packages }) => packages));

const EVENTS: readonly Event[] = [
  { name: 'reboot', cause: ({ one }) => one.reboot(), node: 'hatwo' },
  { name: 'power cut', cause: ({ one }) => one.reboot(() => one.powerOff()), fencings: 1 },
  { name: 'reinstallation on the passive node', cause: ({ two }) => reinstall(two), node: 'haone' },
  { name: 'reinstallation on the active node', cause: ({ one }) => reinstall(one) },
  {
    name: 'reinstallation on the active node, in maintenance',
    cause: async ({ one }) => {
      await one.must('crm --wait maintenance on');
      await reinstall(one);
      await one.must('crm --wait resource refresh; crm --wait maintenance off');
    },
    node: 'haone',
  },
  {
    name: "reinstallation of Holdfast's packages",
    cause: ({ one }) => one.install('--reinstall', '/srv/holdfast/*.deb'),
    node: 'haone',
  },
  { name: 'reboot after the reinstallations', cause: ({ one }) => one.reboot(), node: 'hatwo' },
];

async function prepare(hosts: SystemdHosts): Promise<void> {
  await hosts.each(async (host) => {
    if (host === hosts.three) {
      await host.install(...SERVICES.map(({ clientPackage }) => clientPackage));
      return;
    }
    await host.install(...SERVICES.map(({ packages }) => packages));
    for (const { unit, setup } of SERVICES)
      await host.must(`systemctl start ${unit}\n${setup}\nsystemctl disable --now ${unit}`);
  });
  await formPair(hosts);
  const lines = SERVICES.flatMap(({ unit, address }) => [
    `primitive ${unit}-address ocf:holdfast:address params ip=${address}`,
    `primitive ${unit} systemd:${unit} meta harmless-warnings=local-data op monitor interval=${MONITOR_SECONDS}s`,
    `group ${unit}-group ${unit}-address ${unit}`,
  ]);
  print(await hosts.one.must('crm --wait configure 2>&1', `${lines.join('\n')}\ncommit\n`));
}

/** Waits until the client gets a response from a node that matches `pattern`, and returns that node. */
async function servingNode(
  { three }: SystemdHosts,
  { address, query }: Service,
  pattern = /^ha\w+$/m,
): Promise<string> {
  const output = await three.until(
    `address=${address} timeout 10 sh -c ${quoteShellWord(query)}`,
    pattern,
  );
  return pattern.exec(output)?.[0] ?? '';
}

/** Prints the state of a service after an event, and returns true if it is acceptable. */
async function judgeService(hosts: SystemdHosts, service: Service, event: Event): Promise<boolean> {
  const { unit } = service;
  const node = await servingNode(hosts, service);
  const passive = node === 'haone' ? hosts.two : hosts.one;
  const status = await passive.until('crm_mon -1f', new RegExp(` ${unit}\\s.*Started ${node}`));
  const failures = new RegExp(` ${unit}: .*fail-count=(\\w+)`).exec(status)?.[1] ?? '0';
  const problems = [];
  if ((await passive.run(`systemctl is-active ${unit}`)).code === 0)
    problems.push(`also runs on ${passive.name}`);
  for (const host of [hosts.one, hosts.two])
    if ((await host.run(`systemctl is-enabled ${unit}`)).code === 0)
      problems.push(`is enabled on ${host.name}`);
  if (event.node !== undefined && (node !== event.node || failures !== '0'))
    problems.push(`should run on ${event.node} without a failure`);
  const verdict = problems.length === 0 ? 'passed' : `FAILED: ${problems.join('; ')}`;
  print(`  ${unit.padEnd(14)}on ${node}, fail count ${failures}: ${verdict}`);
  return problems.length === 0;
}

async function judgeEvent(hosts: SystemdHosts, event: Event): Promise<boolean> {
  const { one } = hosts;
  await one.must(
    'crm resource cleanup; crm --wait node standby hatwo; crm --wait node online hatwo',
  );
  for (const service of SERVICES) await servingNode(hosts, service, /^haone$/m);
  print(event.name);
  const before = (await hosts.fencings()).length;
  await event.cause(hosts);
  await untilPairOnline(hosts);
  // Every monitor gets the chance to notice what the event has done.
  await sleep(2 * MONITOR_SECONDS * 1000);
  await one.must('crm_resource --wait');
  const fencings = (await hosts.fencings()).length - before;
  let isPassed = fencings === (event.fencings ?? 0);
  if (!isPassed) print(`  FAILED: ${fencings} fencing operations`);
  for (const service of SERVICES)
    isPassed = (await judgeService(hosts, service, event)) && isPassed;
  const status = await one.must('crm status');
  if (!isPassed || status.includes('What Is Wrong')) print(status);
  return isPassed;
}

await runTool(USAGE, {}, async () => {
  const results: boolean[] = [];
  await withHosts({ count: 3 }, async (hosts) => {
    await prepare(hosts);
    for (const event of EVENTS) results.push(await judgeEvent(hosts, event));
  });
  return results.every(Boolean);
});
