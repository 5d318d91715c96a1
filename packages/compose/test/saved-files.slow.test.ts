/** Runs the script that saves a container's files, with a directory in place of the engine's storage. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import t, { type Test } from 'tap';
import { saveFilesCommand } from '#src/saved-files.js';

const CHANGES = `C /app
A /app/orders.sqlite
C /app/seed.db
A /app/my *notes
D /app/gone
A /data
A /tmp/scratch
A /etc/generated.conf`;

function engineFor(t: Test, hasLayer: boolean) {
  const root = t.testdir({
    changes: CHANGES,
    layer: {
      app: { 'orders.sqlite': 'order', 'seed.db': 'seed', 'my *notes': 'note', 'main.js': '' },
      ...{ data: {}, tmp: { scratch: '' }, etc: { 'generated.conf': '' } },
    },
  });
  const engine = `engine() { case "$*" in
    *Mounts*) echo /data ;; *.Name*) echo /shop-web-1 ;; *UpperDir*) ${hasLayer ? `echo ${root}/layer` : 'false'} ;;
    diff*) cat ${root}/changes ;; export*) tar -C ${root}/layer -c app data tmp etc ;; esac; }`;
  const top = join(root, 'saved');
  const save = (startedAt: string, prelude = ''): string => {
    const settings = { engine: 'docker', project: 'shop' } as const;
    const [, , script = '', ...args] = saveFilesCommand(settings, [{ id: 'c1', startedAt }], top);
    const text = script.replace(/^engine\(\).*/, () => `${engine}\n${prelude}`);
    const ran = spawnSync('sh', ['-c', text, ...args], { encoding: 'utf8' });
    t.equal(ran.status, 0, ran.stderr);
    return ran.stdout.trim();
  };
  return { save, root, directory: join(top, 'shop') };
}

for (const hasLayer of [true, false])
  void t.test(`a run is saved once, from ${hasLayer ? 'its layer' : 'an export'}`, (t) => {
    const { save, directory } = engineFor(t, hasLayer);
    const copy = save('1');
    t.match(copy, /^shop-web-1\/\d+T\d+Z$/);
    t.same(readdirSync(join(directory, copy), { recursive: true }).sort(), [
      ...['app', 'app/my *notes', 'app/orders.sqlite', 'app/seed.db'],
    ]);
    t.equal(readFileSync(join(directory, copy, 'app/orders.sqlite'), 'utf8'), 'order');
    t.equal(save('1'), '');
    t.end();
  });

void t.test('later restarts do not displace the largest copy', (t) => {
  const { save, root, directory } = engineFor(t, true);
  const database = `${root}/layer/app/orders.sqlite`;
  save('0', `date() { echo 0; }; seq 50000 >${database}`);
  for (let run = 1; run <= 7; run += 1) save(`${run}`, `date() { echo ${run}; }; : >${database}`);
  t.same(readdirSync(join(directory, 'shop-web-1')), ['0', '3', '4', '5', '6', '7']);
  t.end();
});

void t.test('a copy that exceeds the limit is marked, and has the databases', (t) => {
  const { save, directory } = engineFor(t, true);
  const isOver = `du() { [ "$2" != new ] || { sleep 0.3; echo 9999999; }; }`;
  const copy = save('1', `${isOver}; kill() { [ "$1" = -0 ]; }`);
  t.match(copy, /\.incomplete$/);
  t.same(readdirSync(join(directory, copy, 'app')), ['orders.sqlite', 'seed.db']);
  t.end();
});
