/** `npm run bench -- keepalived`: the outage of nginx behind an address, with Holdfast and with Debian's keepalived. */
import { setTimeout as sleep } from 'node:timers/promises';
import { monotonicNow } from '@holdfast/base';
import { CHECK_HELP, median, recordedRatios, runBenchmark } from '@holdfast/bench';
import { runTool } from '@holdfast/harness/command.js';
import {
  missingSystemdHosts,
  type SystemdHost,
  type SystemdHosts,
  untilPairOnline,
  withHosts,
} from '@holdfast/harness/systemd-hosts.js';
import { Client } from './client.ts';
import { withRehearsedPair } from './pair.ts';
import { rolesOf } from './roles.ts';
import { ADDRESS, type Application, ERRORING_FILE } from './setup/application.ts';
import { HOT_NGINX, NGINX } from './setup/nginx.ts';
import { installApplication } from './setup/steps.ts';
import { lengthOf } from './verdict.ts';

const ROUNDS = 8;
const REQUEST_INTERVAL_MS = 10;
const ADVERTISEMENT_INTERVAL_MS = 1000;
/** Holdfast tests its probes after a boot, and avoids a node whose link has just come up. */
const REST_MS = 40_000;
/** A hot standby only has to publish its links and checks. */
const HOT_REST_MS = 5000;
const STEADY_MS = 2000;

const FAULTS = {
  cable: (host: SystemdHost) => host.setClientLink('down'),
  power: (host: SystemdHost) => host.powerOff(),
  hang: (host: SystemdHost) => host.hang(),
  frozen: (host: SystemdHost) => host.must('systemctl kill --signal STOP nginx'),
  errors: (host: SystemdHost) => host.write(ERRORING_FILE, ''),
};
type FaultName = keyof typeof FAULTS;

/** nginx runs on both hosts, as is usual with keepalived. All other timers have their defaults. */
const keepalivedConf = (settings: string): string => `vrrp_script health {
  script "/usr/bin/curl -fs http://127.0.0.1:8080/health"
  user nobody nogroup
}
vrrp_instance shop {
  track_script {
    health
  }
  interface eth1${settings}
  virtual_router_id 79
  virtual_ipaddress {
    ${ADDRESS}/24
  }
}
`;

const USAGE = `npm run bench -- keepalived [--check] [--row NAME]… [--rounds N] [--ordinary]

  --check     ${CHECK_HELP}
  --row NAME  measure only this fault of the active node: ${Object.keys(FAULTS).join(', ')}
  --rounds N  the number of rounds; the median is reported (default: ${ROUNDS})
  --ordinary  measure only a service that is not a hot standby, and compare nothing
`;

type Product = (act: (hosts: SystemdHosts) => Promise<void>) => Promise<void>;

const holdfastWith =
  (application: Application, restMs: number): Product =>
  (act) =>
    withRehearsedPair(application, (hosts) =>
      untilPairOnline(hosts)
        .then(() => sleep(restMs, hosts))
        .then(act),
    );

const keepalivedWith =
  (settings: string): Product =>
  (act) =>
    withHosts({ hasClientNetwork: true, isInstalled: false }, async (hosts) => {
      await installApplication(hosts, { ...NGINX, packages: ['nginx', 'keepalived'] });
      await hosts.each(async (host) => {
        await host.write('/etc/keepalived/keepalived.conf', keepalivedConf(settings));
        await host.must('systemctl start nginx keepalived');
      });
      await act(hosts);
    });

const PRODUCTS = {
  'hot standby': holdfastWith(HOT_NGINX, HOT_REST_MS),
  'ordinary service': holdfastWith(NGINX, REST_MS),
  keepalived: keepalivedWith(''),
  'keepalived, advert_int 0.1': keepalivedWith('\n  version 3\n  advert_int 0.1'),
};

/** Returns the median outage in seconds. The faults are spread evenly over keepalived's advertisement interval. */
async function measure(
  product: keyof typeof PRODUCTS,
  fault: FaultName,
  rounds: number,
): Promise<number> {
  const outages: number[] = [];
  for (let round = 0; round < rounds; round += 1)
    await PRODUCTS[product](async (hosts) => {
      const client = new Client(hosts, REQUEST_INTERVAL_MS);
      await client.untilServedFor(STEADY_MS);
      const { active } = await rolesOf(hosts);
      active.holdBoot();
      await sleep((round / rounds) * ADVERTISEMENT_INTERVAL_MS);
      const fromMs = monotonicNow();
      await FAULTS[fault](active);
      await sleep(STEADY_MS);
      await client.untilServedFor(STEADY_MS);
      const seconds = Math.max(0, ...client.outagesSince(fromMs).map(lengthOf)) / 1000;
      process.stderr.write(`  ${fault}, ${product}: ${seconds.toFixed(2)} s\n`);
      outages.push(seconds);
    });
  const [middle, worst] = [median(outages), Math.max(...outages)];
  process.stdout.write(
    `${fault}, ${product}: ${middle.toFixed(2)} s, at worst ${worst.toFixed(2)} s\n`,
  );
  return middle;
}

const OPTIONS = {
  '--check': 'flag',
  '--ordinary': 'flag',
  '--row': { oneOf: Object.keys(FAULTS) },
  '--rounds': { from: 1, to: 100 },
} as const;

await runTool(USAGE, OPTIONS, async (options) => {
  const reason = missingSystemdHosts(['nginx', 'keepalived']);
  if (reason !== false) {
    process.stderr.write(`nothing was compared: the benchmark ${reason}\n`);
    return false;
  }
  const chosen = options.has('--row') ? options.texts('--row') : Object.keys(FAULTS);
  const rounds = options.number('--rounds') ?? ROUNDS;
  if (options.has('--ordinary')) {
    for (const fault of chosen as readonly FaultName[])
      await measure('ordinary service', fault, rounds);
    return true;
  }
  const check = { recorded: recordedRatios('keepalived'), isCheck: options.has('--check') };
  const { isPassed } = await runBenchmark(check, async (faults: readonly string[] = chosen) => {
    const ratios: Record<string, number> = {};
    for (const fault of faults as readonly FaultName[]) {
      const ours = await measure('hot standby', fault, rounds);
      await measure('keepalived, advert_int 0.1', fault, rounds);
      ratios[fault] = ours / (await measure('keepalived', fault, rounds));
      process.stdout.write(`${fault}: ratio to keepalived's default ${ratios[fault].toFixed(2)}\n`);
    }
    return { ratios };
  });
  return isPassed;
});
