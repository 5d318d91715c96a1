/** `npm run accept -- switch-reboots`: outages of a switch that carries both the ring and the PDU. */
import { mkdtempSync } from 'node:fs';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { missing } from '@holdfast/base/test/needs.js';
import { programPath } from '@holdfast/base/test/programs.js';
import { runTool } from '@holdfast/harness/command.js';
import { missingNamespaces } from '@holdfast/harness/namespaces.js';
import { builtRelease, missingRelease, RELEASES } from '../../compatibility/build-release.ts';
import { type Outage, runOutage } from './outage.ts';
import { type FenceSetup, Site } from './site.ts';

const OUTAGES_DEFAULT = 30;
const SETUPS: readonly FenceSetup[] = [
  { agent: 'fence-pdu', delayParameter: 'pcmk_delay_base' },
  { agent: 'fence_apc_snmp', delayParameter: 'pcmk_delay_base' },
  { agent: 'fence-pdu', delayParameter: 'delay' },
  { agent: 'fence_apc_snmp', delayParameter: 'delay' },
];
/** The closest offsets come first, for short runs. The count is odd, so that a long run tries each with both failures. */
const OFFSETS_MS = [0, 300, -300, 700, -700, 1500, -1500, 3000, -3000];

const USAGE = `npm run accept -- switch-reboots [--outages N] [--release VERSION]

Interrupts the switch of four two-node clusters until about the end of their fencing delay.
Needs root and Debian's fence-agents.

  --outages N        the total number of outages (default: ${OUTAGES_DEFAULT})
  --release VERSION  run the daemons of an earlier release, which is expected to fail

The exit code is 1 if the protected node loses power, the other node loses it twice or stays off,
or the service does not run afterwards.
`;

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

/** Returns one site's share of the outages. */
function outagesOf(site: number, total: number): readonly Outage[] {
  return Array.from({ length: Math.ceil((total - site) / SETUPS.length) }, (_, round) => ({
    failure: round % 2 === 0 ? 'no forwarding' : 'no carrier',
    offsetMs: OFFSETS_MS[round % OFFSETS_MS.length] ?? 0,
  }));
}

/** Returns the number of outages that passed. Stops at the first failure, after which both nodes may be off. */
async function runSite(
  daemon: string,
  setup: FenceSetup,
  outages: readonly Outage[],
): Promise<number> {
  if (outages.length === 0) return 0;
  const site = new Site(daemon);
  const name = `${setup.agent}, ${setup.delayParameter}`;
  let step = 'setup';
  let passed = 0;
  try {
    await site.configure(setup);
    await site.checkFencing();
    for (const outage of outages) {
      step = `${outage.failure}, offset ${outage.offsetMs} ms`;
      print(`passed  ${name}, ${step}: ${await runOutage(site, outage)}`);
      passed += 1;
    }
  } catch (cause) {
    print(`FAILED  ${name}, ${step}: ${cause instanceof Error ? cause.message : String(cause)}`);
    const directory = mkdtempSync(join(tmpdir(), 'holdfast-switch-reboots-'));
    site.saveFiles(directory);
    print(`        the logs are in ${directory}`);
  } finally {
    await site.close();
  }
  return passed;
}

// The exit handlers remove the namespaces, and the labs exit with this process.
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.on(signal, () => process.exit(128 + constants.signals[signal]));

const OPTIONS = {
  '--outages': { from: 1, to: 1000 },
  '--release': { oneOf: RELEASES.map(({ version }) => version) },
};

await runTool(USAGE, OPTIONS, async (options) => {
  const release = RELEASES.find(({ version }) => version === options.text('--release'));
  const reason = [
    missingNamespaces(),
    missing({ packages: ['fence-agents', 'snmp'] }),
    release && missingRelease(release),
  ].find((each) => typeof each === 'string');
  if (reason !== undefined) {
    process.stderr.write(`switch-reboots cannot run: ${reason}\n`);
    return false;
  }
  const daemon =
    release === undefined
      ? programPath('holdfastd')
      : join(await builtRelease(release), 'packages/daemon/dist/main.js');
  const total = options.number('--outages') ?? OUTAGES_DEFAULT;
  print(
    `Running ${total} outages, up to ${SETUPS.length} at a time. Each takes about half a minute.`,
  );
  const counts = await Promise.all(
    SETUPS.map((setup, index) => runSite(daemon, setup, outagesOf(index, total))),
  );
  const passed = counts.reduce((sum, count) => sum + count, 0);
  print(`\n${passed} of ${total} outages passed in ${Math.round(process.uptime())} s`);
  return passed === total;
});
