/** `npm run accept -- hot-standby`: a hot standby under a lasting load, with packet loss, and without any client. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import { runTool } from '@holdfast/harness/command.js';
import {
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
} from '@holdfast/harness/systemd-hosts.js';
import { print } from '../install/hosts.ts';
import { Client } from './client.ts';
import { withRehearsedPair } from './pair.ts';
import { SERVICE_URL } from './setup/application.ts';
import { HOT_NAME, HOT_NGINX } from './setup/nginx.ts';

type Outcome = { readonly text: string; readonly isPassed: boolean };

const MINUTES = 20;
const MOVES_MAX = 2;
const LOADERS = 20;
/** Over one minute, the figures of two equal nodes differ by up to 0.3% of a core. */
const IDLE_MS = 150_000;
/** A daemon's use falls for about four minutes after the setup, which would count against the first measurement. */
const WARM_UP_MS = 240_000;
const IDLE_PERCENT_MAX = 1;

/** One worker compresses a large file for every request, so that each client waits for all others. */
async function saturate(hosts: SystemdHosts, seconds: number): Promise<void> {
  await hosts.each((host) =>
    host.must(`head -c 2M /dev/urandom | od -x | head -c 3M >/var/www/large.html
      sed -i 's/^worker_processes .*/worker_processes 1;/; s/# gzip_comp_level .*/gzip_comp_level 9;/' /etc/nginx/nginx.conf
      systemctl reload nginx`),
  );
  await hosts.client.must(`for each in $(seq ${LOADERS}); do
      timeout ${seconds} sh -c "while :; do curl --noproxy '*' -s -m 60 -H 'Accept-Encoding: gzip' -o /dev/null ${SERVICE_URL}/large.html || sleep 0.1; done" &
    done; wait`);
}

async function losePackets(hosts: SystemdHosts, seconds: number): Promise<void> {
  const chain =
    'chain in { type filter hook ingress devices = { eth0, eth1 } priority 0; numgen random mod 100 < 20 drop; }';
  await hosts.each((host) => host.must('nft -f -', `table netdev loss {\n${chain}\n}\n`));
  await sleep(seconds * 1000);
}

async function countMoves(hosts: SystemdHosts, fault: () => Promise<void>): Promise<Outcome> {
  const client = new Client(hosts, 2000);
  await sleep(5000);
  const [fromMs, before] = [monotonicNow(), (await hosts.fencings()).length];
  await fault();
  const [moves, fencings] = [client.movesSince(fromMs), (await hosts.fencings()).length - before];
  const events = await hosts.each((host) =>
    host.run(
      `journalctl -b -u holdfast -o short | grep -E 'fast check|borrow|membership|start on'`,
    ),
  );
  print(events.map(({ out }) => out).join(''));
  return {
    text: `${moves} moves, ${fencings} fencing operations`,
    isPassed: moves <= MOVES_MAX && fencings === 0,
  };
}

/** Returns the use of the whole host, as a percentage of one core. */
async function idlePercent(host: SystemdHost): Promise<number> {
  const read = `awk '$1 == "usage_usec" { print $2 }' /sys/fs/cgroup/cpu.stat`;
  const used = await host.must(
    `from=$(${read}); sleep ${IDLE_MS / 1000}; echo $(($(${read}) - from))`,
  );
  return Number(used) / 10 / IDLE_MS;
}

async function compareIdleUse(hosts: SystemdHosts): Promise<Outcome> {
  await sleep(WARM_UP_MS);
  const hot = await hosts.each(idlePercent);
  await hosts.one.must(`crm --wait resource meta ${HOT_NAME}-clone set hot-standby false; sleep 5`);
  const plain = await hosts.each(idlePercent);
  const list = (values: readonly number[]): string =>
    values.map((each) => `${each.toFixed(2)}%`).join(' and ');
  return {
    text: `${list(hot)} of a core, and ${list(plain)} as a plain clone`,
    isPassed: hot.every((each, index) => each - (plain[index] ?? 0) <= IDLE_PERCENT_MAX),
  };
}

const ROWS: Readonly<Record<string, (hosts: SystemdHosts, seconds: number) => Promise<Outcome>>> = {
  load: (hosts, seconds) => countMoves(hosts, () => saturate(hosts, seconds)),
  loss: (hosts, seconds) => countMoves(hosts, () => losePackets(hosts, seconds)),
  idle: compareIdleUse,
};

const USAGE = `npm run accept -- hot-standby [--row NAME]… [--minutes N]

  --row NAME   run only this one of ${Object.keys(ROWS).join(', ')}
  --minutes N  how long the load and the loss last (default: ${MINUTES})

Needs root and npm run setup:peers -- --nightly.
`;

const OPTIONS = { '--row': { oneOf: Object.keys(ROWS) }, '--minutes': { from: 1, to: 600 } };

await runTool(USAGE, OPTIONS, async (options) => {
  const seconds = 60 * (options.number('--minutes') ?? MINUTES);
  const outcomes: Outcome[] = [];
  for (const [name, run] of Object.entries(ROWS))
    if (!options.has('--row') || options.texts('--row').includes(name))
      await withRehearsedPair(HOT_NGINX, async (hosts) => {
        await untilPairOnline(hosts);
        await hosts.one.until('crm status', /Failover: ready/);
        const outcome = await run(hosts, seconds);
        print(`${name}: ${outcome.text}${outcome.isPassed ? '' : '; FAILED'}`);
        outcomes.push(outcome);
      });
  return outcomes.every(({ isPassed }) => isPassed);
});
