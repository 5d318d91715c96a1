import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import t from 'tap';
import { readOptions } from '#src/options.js';

void t.test('the command line is parsed strictly', (t) => {
  const rows = [
    { words: ['--seed', '7', '--nodes', '3', '--ticks', '60', '--json'], why: undefined },
    { words: ['--seeds', '500'], why: undefined },
    { words: ['--minutes', '0'], why: /--minutes 0: expected a positive number/ },
    { words: ['--sede', '7'], why: /did you mean --seed/ },
    { words: ['--nodes', '6'], why: /expected an integer from 2 to 5/ },
    { words: ['--seed', 'x'], why: /expected an integer/ },
    { words: ['--seed'], why: /--seed: expected a value/ },
    { words: ['--plant', 'roses'], why: /expected one of/ },
    {
      words: ['--exercise', 'roses'],
      why: /--exercise roses: expected one of swarm, .*dependencies/,
    },
    { words: ['--seeds', '0'], why: /--seeds 0: expected an integer from 1/ },
    { words: ['--seeds', '999999999'], why: /expected an integer from 1 to 1000000/ },
    { words: ['a.json', '--seed', '3'], why: /--seed cannot be combined with the scenario file a/ },
    { words: ['a.json', '--fast'], why: /--fast cannot be combined/ },
    { words: ['a.json', '--html', join(tmpdir(), 'a.html'), '--coverage'], why: undefined },
    { words: ['a.json', '--html', './a.json'], why: /would overwrite a scenario file/ },
    { words: ['--seed', '3', '--seeds', '5'], why: /--seed and --seeds cannot be combined/ },
    { words: ['--cuts', '2', '--nodes', '3'], why: /--cuts simulates two nodes/ },
    { words: ['--save', tmpdir()], why: /this is a directory/ },
    { words: ['--save', `${process.execPath}/a/b.json`], why: /is not a directory/ },
  ];
  for (const { words, why } of rows) {
    const read = readOptions(words);
    if (why === undefined) t.ok(read.ok, words.join(' '));
    else t.match(read.ok ? 'accepted' : read.fault, why);
  }
  const one = readOptions(['--seed', '7', '--ticks', '60']);
  t.match(one.ok ? one.value : {}, { from: 7, count: 1, choice: { ticks: 60 } });
  t.end();
});

void t.test('no seed starts after the time limit', (t) => {
  const main = fileURLToPath(new URL('../dist/main.js', import.meta.url));
  const words = '--fast --ticks 1 --seeds 5 --workers 1 --minutes 0.00001 --json'.split(' ');
  const { stdout } = spawnSync(process.execPath, [main, ...words], { encoding: 'utf8' });
  t.has(JSON.parse(stdout.trimEnd().split('\n').at(-1) ?? ''), { seeds: 1, held: true });
  t.end();
});

void t.test('the replay command printed for a violation reproduces it', (t) => {
  const main = fileURLToPath(new URL('../dist/ring/main.js', import.meta.url));
  const run = (words: readonly string[]): string =>
    spawnSync(process.execPath, [main, ...words], { encoding: 'utf8' }).stdout;
  const out = run(['--seeds', '3', '--nodes', '3', '--plant', 'skips-gaps']);
  const [, command = ''] = /^full log: npm run sim:ring -- (.+)$/m.exec(out) ?? [];
  const [, verdict = 'none'] = /^(seed \d+, 3 nodes: VIOLATED\n.+)$/m.exec(out) ?? [];
  t.ok(run(command.split(' ')).includes(verdict), `${command}: ${verdict}`);
  t.end();
});
