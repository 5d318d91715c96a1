/** A check that reaches a limit, or does not understand its input, has neither passed nor failed. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { hostAgentContext } from '@holdfast/agent';
import { processHost } from '@holdfast/agent/process';
import { missing } from '@holdfast/base/test/needs.js';
import t from 'tap';
import { BULK_FILES_LEAST } from '#src/preflight/bulk.js';
import { readReferences, readSettingDigest } from '#src/preflight/contents.js';
import { readTree } from '#src/preflight/trees.js';
import { ownSockets } from '#src/preflight/own-sockets.js';
import { readListeners } from '#src/preflight/sockets.js';
import { harness } from '../support.ts';
import { codes, inspect, place, request } from './support.ts';

void t.test('the last of many files and the end of a large one are compared', async (t) => {
  const { directory, sh } = place(t);
  const { runners, close } = harness({ ocf: { 'test/app': 'echo "<resource-agent/>"' } });
  t.teardown(close);
  sh('mkdir many; cd many; touch $(seq 600); truncate -s 17M ../large');
  for (const [name, change] of [
    ['many', 'echo new >many/99'],
    ['large', 'printf x | dd of=large bs=1 seek=17000000 conv=notrunc 2>/dev/null'],
  ] as const) {
    const examine = () => runners.preflight(request({ sharedFiles: [`${directory}/${name}`] }));
    const before = await examine();
    sh(change);
    const after = await examine();
    t.same([before.problems, after.problems], [[], []]);
    t.not(after.files.at(-1)?.digest, before.files.at(-1)?.digest, name);
  }
});

void t.test('the contents of unchanged files are not read again', async (t) => {
  const { directory, sh } = place(t);
  const { runners, close } = harness({ ocf: { 'test/app': 'echo "<resource-agent/>"' } });
  t.teardown(close);
  sh('head -c 30000000 /dev/zero | split --bytes=30000 --suffix-length=4; sleep 0.05');
  const bytesRead = () => Number(/rchar: (\d+)/.exec(readFileSync('/proc/self/io', 'utf8'))?.[1]);
  const examine = async () => {
    const before = bytesRead();
    await runners.preflight(request({ sharedFiles: [directory] }));
    return bytesRead() - before;
  };
  t.ok((await examine()) > 30_000_000);
  t.ok((await examine()) < 3_000_000);
});

void t.test('a digest is the same if a child process has read the files', async (t) => {
  const { directory, sh } = place(t);
  sh(`printf '# note\\na  = /etc/app/a.key /etc/app/b.pem\\n' >text; printf 'a\\0b' >binary; : >empty; seq 60000 >long
    touch $(seq ${BULK_FILES_LEAST}); sleep 0.05`);
  const need = { kind: 'directory', path: directory } as const;
  const paths = ['binary', 'empty', 'long', 'text'].map((name) => `${directory}/${name}`);
  const options = { followsLinkTo: () => true, contents: 'references' } as const;
  const { paths: fresh } = await inspect(need);
  const expected = [];
  for (const state of await Promise.all(paths.map((path) => fresh.look(path))))
    expected.push({
      digest: await readSettingDigest(state),
      references: await readReferences(state),
    });
  t.same(expected.at(-1)?.references, ['/etc/app/a.key', '/etc/app/b.pem']);
  for (const round of ['read', 'remembered']) {
    const tree = await readTree(await inspect(need), directory, options);
    t.same(
      tree
        .filter(({ path }) => paths.includes(path))
        .map((each) => 'summary' in each && each.summary),
      expected.map((each, index) => index !== 2 && each),
      round,
    );
  }
});

void t.test('a search that was cut off is reported', async (t) => {
  const { directory, sh } = place(t);
  const rows = [
    ['yes : | head -n 1000', /^$/],
    ['yes : | head -n 6000', /too long/],
    ['yes : | head -c 3000000', /too large/],
    ['seq -f ". /no/such/%g" 1100', /first 1000 paths/],
  ] as const;
  for (const [index, [script, expected]] of rows.entries()) {
    sh(`${script} >run${index}`);
    const found = await inspect({ kind: 'program', command: ['sh', `run${index}`], directory });
    t.match([[...found.gaps].join(), codes(found)], [expected, /^$/], script);
  }
});

void t.test(
  'all sites of nginx are examined, and one that is not understood is reported',
  async (t) => {
    const { directory, sh } = place(t);
    sh(
      'cp /bin/sleep nginx; mkdir sites; touch $(seq -f sites/%g 70); echo "include sites/*;" >nginx.conf',
    );
    const need = { kind: 'program', command: ['./nginx', '-c', 'nginx.conf'], directory } as const;
    const healthy = await inspect(need, { isActive: true });
    t.same([...healthy.gaps], []);
    sh('echo "server {" >sites/last');
    t.equal(codes(await inspect(need, { learned: [...healthy.confirmed] })), 'file-invalid');
    t.match([...(await inspect(need, { isActive: true })).gaps], [/was not understood/]);
  },
);

void t.test(
  'a port is found behind many descriptors',
  { skip: missing({ packages: ['iproute2'] }) },
  async (t) => {
    const script = `for (let n = 0; n < 200; n += 1) fs.openSync('/dev/null');
    const server = net.createServer().listen(0, '127.0.0.1', () => console.log(server.address().port));`;
    const child = spawn(process.execPath, ['--eval', script]);
    t.teardown(() => child.kill());
    const port = Number.parseInt(String(await once(child.stdout, 'data')));
    const { env } = process;
    const { run } = hostAgentContext(processHost, { env, stateFolder: '', log: () => undefined });
    const sockets = await ownSockets({ run }, [child.pid ?? 0]);
    t.ok(
      (await readListeners('tcp')).some((each) => each.port === port && sockets.has(each.socket)),
    );
  },
);
