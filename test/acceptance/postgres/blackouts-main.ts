/** `npm run accept -- blackouts`: blackouts of a site with PostgreSQL and no operator. */
import { errorMessage, monotonicNow, prng } from '@holdfast/base';
import type { ProgramOptions } from '@holdfast/base/options';
import { missing } from '@holdfast/base/test/needs.js';
import { COUNT, runTool, SEED } from '@holdfast/harness/command.js';
import { MACHINE_NAMES, otherMachine } from '@holdfast/harness/machines.js';
import { watchWritableServers } from '../example-postgres/writable-servers.ts';
import { BLACKOUTS, diverge, requireAllCommits } from './blackouts.ts';
import { preparePrograms } from './pair.ts';
import { type Site, withSite } from './site.ts';

const DEFAULT_BLACKOUTS = 15;
const SITES = ['pair', 'arbitrator', 'always'];
const USAGE = `npm run accept -- blackouts [--blackouts N] [--seed N] [--site NAME] [--bindir DIR]

Cuts the power of two sites with synchronous PostgreSQL and resume-policy=safe, one of which has an arbitrator.
The copies of a third site diverge under resume-policy=always. No command helps a site to recover. Needs root.

  --blackouts N  the number of blackouts for each of the two sites (default: ${DEFAULT_BLACKOUTS})
  --seed N       selects the blackouts and the boot orders (default: 1)
  --site NAME    runs only one of these: ${SITES.join(', ')}
  --bindir DIR   PostgreSQL's programs, outside /tmp, /srv and /var/lib (default: Debian's newest)

The exit code is 1 if an acknowledged commit is lost, two servers are writable at once, or a node does not resume
or wait as it should. With KEEP_LOGS=DIR, the machines' disks are kept then.
`;
const KINDS = {
  '--blackouts': COUNT,
  '--seed': SEED,
  '--site': 'text',
  '--bindir': 'text',
} as const;

type Words = ProgramOptions<keyof typeof KINDS>;
type Print = (line: string) => void;

await runTool<keyof typeof KINDS>(USAGE, KINDS, run);

async function run(words: Words): Promise<boolean> {
  const names = SITES.filter((name) => name === (words.text('--site') ?? name));
  const problem =
    names.length === 0
      ? 'has no such site; --help lists them'
      : missing({ root: true, packages: ['iproute2', 'postgresql'] });
  if (problem !== false) {
    process.stderr.write(`The blackout test ${problem}\n`);
    return false;
  }
  const bindir = preparePrograms(words.text('--bindir'));
  return (await Promise.all(names.map((name) => runSite(name, bindir, words)))).every(Boolean);
}

async function runSite(name: string, bindir: string, words: Words): Promise<boolean> {
  const print: Print = (line) => {
    process.stdout.write(`${name}: ${line}\n`);
  };
  const policy = name === 'always' ? 'always' : 'safe';
  try {
    await withSite({ bindir, policy, hasArbitrator: name === 'arbitrator' }, async (site) => {
      const writable = watchWritableServers(site.pair.machines);
      await (
        policy === 'safe' ? runBlackouts(site, words, print) : runDivergence(site, print)
      ).finally(writable.stop);
      if (writable.most() > 1) throw new Error('two servers were writable at the same time');
    });
    return true;
  } catch (cause) {
    print(`FAILED: ${errorMessage(cause)}`);
    return false;
  }
}

async function runDivergence(site: Site, print: Print): Promise<void> {
  // Both nodes are promoted in this order, so they get the same timeline number.
  const saved = await diverge(site, await site.pair.untilReplicating());
  print(`the copies diverged; the ${saved} commits of the losing copy are saved and reported`);
}

async function runBlackouts(site: Site, words: Words, print: Print): Promise<void> {
  const random = prng(words.number('--seed') ?? 1);
  const count = words.number('--blackouts') ?? DEFAULT_BLACKOUTS;
  const kinds = Object.keys(BLACKOUTS);
  // Drawn without replacement, so that one round covers every kind, and two cover it in both roles.
  const remaining: string[] = [];
  let primary = await site.pair.untilReplicating();
  for (let number = 1; number <= count; number += 1) {
    if (remaining.length === 0) remaining.push(...kinds);
    const [kind = ''] = remaining.splice(random.below(remaining.length), 1);
    const round = Math.floor((number - 1) / kinds.length);
    const role = (kinds.indexOf(kind) + round) % 2 === 0 ? 'primary' : 'standby';
    const node = role === 'primary' ? primary : otherMachine(primary);
    const label = `${number}/${count} ${kind}, former ${role} ${node}`;
    const from = monotonicNow();
    try {
      const result = (await BLACKOUTS[kind]?.(site, node, random)) ?? '';
      primary = await site.pair.untilReplicating(() =>
        Promise.all(MACHINE_NAMES.map((name) => site.boot(name))),
      );
      await requireAllCommits(site, primary);
      print(`${label}: ${result} (${((monotonicNow() - from) / 1000).toFixed(0)} s)`);
    } catch (cause) {
      throw new Error(`${label}: ${errorMessage(cause)}`, { cause });
    }
  }
  print(`${count} blackouts, ${site.pair.acknowledged.length} acknowledged commits, none lost`);
}
