/** `npm run sim:readiness`: checks the failover forecast against simulated node failures. */
import { parseProgramOptions } from '@holdfast/base/options';
import { type ReadinessTally, tallyReadiness } from './tally.ts';
import { runReadinessTrial } from './trial.ts';

const USAGE = `usage: npm run sim:readiness -- [--kills COUNT] [--from SEED] | --story SEED
  --kills COUNT  the number of nodes to kill (default: 1000)
  --from SEED    the first seed (default: 1)
  --story SEED   print the history of one seed
`;
const EXIT = { ok: 0, wrong: 1, usage: 64 };
const PROGRESS_EVERY = 100;

function report(tally: ReadinessTally): void {
  const { kills, lastSeed, ready, notReady, cautious, wrongSeeds, crashedSeeds } = tally;
  const crashed = crashedSeeds.length === 0 ? '' : `; CRASHED: seeds ${crashedSeeds.join(' ')}`;
  const needless = Object.entries(cautious).map(([code, count]) => `${count} ${code}`);
  process.stdout.write(
    `${kills} kills up to seed ${lastSeed}: ${ready} ready and recovered; ${notReady} not ready and not recovered; ` +
      `ready and recovered, but still moving: ${tally.restlessSeeds.length === 0 ? 'none' : `seeds ${tally.restlessSeeds.join(' ')}`}; ` +
      `not ready but recovered: ${needless.join(', ') || 'none'}; ` +
      `READY BUT NOT RECOVERED: ${wrongSeeds.length === 0 ? 'none' : `seeds ${wrongSeeds.join(' ')}`}${crashed}\n`,
  );
}

function printStory(seed: number): void {
  const trial = runReadinessTrial(seed);
  const lines =
    trial === undefined
      ? ['this seed kills no node']
      : [
          JSON.stringify(trial.cluster),
          ...trial.world.history.lines(),
          `not recovered: ${trial.missing.join(', ') || 'nothing'}`,
        ];
  process.stdout.write(`${lines.join('\n')}\n`);
}

function main(args: readonly string[]): number {
  if (args.includes('--help')) {
    process.stdout.write(USAGE);
    return EXIT.ok;
  }
  const parsed = parseProgramOptions(args, {
    '--kills': 'text',
    '--from': 'text',
    '--story': 'text',
  });
  const given = parsed.ok ? parsed.value.text : () => 'invalid';
  const [kills, from, story] = [
    given('--kills') ?? 1000,
    given('--from') ?? 1,
    given('--story') ?? 0,
  ];
  if (![kills, from, story].every((value) => /^\d{1,9}$/.test(String(value)))) {
    process.stderr.write(USAGE);
    return EXIT.usage;
  }
  if (story !== 0) {
    printStory(Number(story));
    return EXIT.ok;
  }
  const tally = tallyReadiness(Number(from), Number(kills), (now) => {
    if (now.kills % PROGRESS_EVERY === 0 && now.kills < Number(kills)) report(now);
  });
  report(tally);
  return tally.wrongSeeds.length + tally.crashedSeeds.length === 0 ? EXIT.ok : EXIT.wrong;
}

process.exitCode = main(process.argv.slice(2));
