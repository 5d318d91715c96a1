/** Tests `crm simulate`: input formats, injected events and output. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import t from 'tap';
import { parseXml, readCib } from '@holdfast/cib';
import { crm, shellFor } from '../support/crm.js';
import { fakeDaemon } from '../support/fake-daemon.js';

const EXAMPLES = join(import.meta.dirname, '../../../../examples/explain');
const MOVED = join(EXAMPLES, 'why-did-it-move.xml');
/** An empty CIB, compressed with bzip2. */
const BZIPPED =
  'QlpoOTFBWSZTWV2KpgsAAA9bgAAQUAPoBwAAv+/fgCAAhQ01NU9Gk3oU9RpkbFPUBqYkGnpD1NADQGqpKA0ZHG3eN0' +
  '8nsOsyJxEiEy3SdBmakGpN9qL99hRiw5XA2arnEZM/OFoR+Kz2mmqPHQjGEozx+cIfdxYRJ0iNpBkDAbaKrrzctJo8' +
  'B9dVwgQNDLK4lpK38XckU4UJBdiqYLA=';
const MOVE_LINE = '  * Move       web   ( haone -> hatwo )';

void t.test('input is read from a file, standard input or a compressed file', async (t) => {
  const daemon = await fakeDaemon(t);
  const plain = await crm(daemon, ['simulate', '--xml-file', MOVED, '--format', 'dot']);
  t.equal(plain.code, 0, plain.err);
  t.match(plain.out, 'digraph');
  const text = readFileSync(MOVED, 'utf8');
  const piped = await crm(daemon, ['simulate', '--xml-file', '-', '--format=dot'], text);
  t.equal(piped.out, plain.out);
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-simulate-'));
  const zipped = join(directory, 'cib.gz');
  writeFileSync(zipped, gzipSync(text));
  t.equal((await crm(daemon, ['simulate', `--xml-file=${zipped}`, '--format=dot'])).out, plain.out);
  const bzipped = join(directory, 'cib.bz2');
  writeFileSync(bzipped, Buffer.from(BZIPPED, 'base64'));
  const other = await crm(daemon, ['simulate', '--xml-file', bzipped]);
  t.equal(other.code, 0, other.err);
  t.match(other.out, 'Current cluster status:');
});

void t.test('injected events affect the plan, and the results can be saved', async (t) => {
  const daemon = await fakeDaemon(t);
  const file = ['simulate', '--xml-file', MOVED];
  t.match((await crm(daemon, file)).out, MOVE_LINE);
  const down = await crm(daemon, [...file, '--node-down', 'hatwo']);
  t.equal(down.code, 0, down.err);
  t.match(down.out, 'Taking node hatwo offline');
  t.notMatch(down.out, MOVE_LINE);
  const failed = await crm(daemon, [...file, '--op-fail', 'web_start_0@hatwo=1']);
  t.match(failed.out, /Pretending action \d+ failed with rc=1/);

  const directory = mkdtempSync(join(tmpdir(), 'holdfast-simulate-'));
  const [output, dot] = [join(directory, 'after.xml'), join(directory, 'graph.dot')];
  await crm(daemon, [...file, '--save-output', output, '--save-dot', dot]);
  t.match(readFileSync(dot, 'utf8'), 'digraph');
  t.ok(readCib(readFileSync(output, 'utf8')).ok, 'the saved CIB is valid');
  const settled = await crm(daemon, ['simulate', '--xml-file', output]);
  t.notMatch(settled.out, 'Move ', 'the saved CIB needs no further move');
});

void t.test('one resource is explained, and JSON output contains all formats', async (t) => {
  const daemon = await fakeDaemon(t);
  const why = await crm(daemon, ['simulate', '--xml-file', MOVED, '--explain', 'web']);
  t.match(why.out, 'constraint web-prefers-hatwo');
  t.ok(why.out.trimEnd().split('\n').length <= 6, 'the explanation is at most six lines');
  const json = await crm(daemon, ['simulate', '--xml-file', MOVED, '--format', 'json']);
  const all = JSON.parse(json.out) as Record<string, string>;
  t.same(Object.keys(all), ['summary', 'dot', 'scores', 'graph']);
  t.match(all['graph'], '<transition_graph');
});

void t.test('explain shows the reasons and the recorded history for a live cluster', async (t) => {
  const read = parseXml(readFileSync(MOVED, 'utf8'));
  if (!read.ok) throw new Error('the example is a CIB');
  const daemon = await fakeDaemon(t, read.value);
  const why = await crm(daemon, ['explain', 'web', '--all']);
  t.equal(why.code, 0, why.err);
  t.match(why.out, /constraint web-prefers-hatwo[^]*History:\n {2}web is where it is/);
  const wrong = await crm(daemon, ['explain', 'wbe']);
  t.match(wrong.err, 'there is no resource wbe. Did you mean web?');
});

void t.test('explanations are available in short, full and JSON form', async (t) => {
  const read = parseXml(readFileSync(MOVED, 'utf8'));
  if (!read.ok) throw new Error('the example is a CIB');
  const daemon = await fakeDaemon(t, read.value);
  const shell = await shellFor(daemon);
  const answerTo = async (line: string): Promise<string> => {
    shell.said.out = '';
    t.equal(await shell.run(line), 0, line);
    return shell.said.out;
  };
  const short = await answerTo('explain web');
  t.match(short, 'web runs on haone; it will run on hatwo');
  t.notMatch(short, 'On record');
  const standings = [{ node: 'haone' }, { node: 'hatwo' }];
  t.match(JSON.parse(await answerTo('explain web --json')), { id: 'web', standings });
  t.match(await answerTo('simulate --explain-all web'), '  Actions:');
  const data = JSON.parse(await answerTo('simulate --explain web --format json')) as unknown;
  t.match(data, { answer: ['web runs on haone; it will run on hatwo'] });
  t.match(await answerTo('explain haone'), 'haone runs fence, web');
  shell.place.shell.client?.close();
});

void t.test('invalid input is rejected with a clear message', async (t) => {
  const daemon = await fakeDaemon(t);
  const refused = async (...words: readonly string[]): Promise<string> => {
    const { code, err } = await crm(daemon, ['simulate', ...words]);
    t.not(code, 0, words.join(' '));
    t.notMatch(err, '    at ', 'no stack trace');
    return err;
  };
  const file = ['--xml-file', MOVED];
  t.match(await refused('--xml-file', '/no/such/file'), 'cannot read /no/such/file');
  t.match(await refused(...file, '--save-dot', '/no/such/folder/x'), 'cannot write /no/such/');
  t.match(await refused(...file, '--date', 'tomorrowish'), '"tomorrowish" is not a valid date');
  t.match(await refused(...file, '--explain', 'wbe'), 'there is no resource "wbe"');
  t.match(await refused(...file, '--format', 'csv'), '--format must be one of summary, dot');
  t.match(await refused(...file, '--op-inject', 'web'), 'web');
  t.match(await refused(...file, '--frobnicate', 'x'), 'unknown simulate option "--frobnicate"');
  const directory = mkdtempSync(join(tmpdir(), 'holdfast-simulate-'));
  const cut = join(directory, 'cut.xml');
  writeFileSync(cut, readFileSync(MOVED, 'utf8').slice(0, 200));
  t.match(await refused('--xml-file', cut), /cut\.xml.*\d/);
  const notPacked = join(directory, 'x.gz');
  writeFileSync(notPacked, Buffer.from([0x1f, 0x8b, 1, 2, 3]));
  t.match(await refused('--xml-file', notPacked), 'cannot be decompressed');
});

void t.test('a decompression bomb is rejected', async (t) => {
  const daemon = await fakeDaemon(t);
  const file = join(mkdtempSync(join(tmpdir(), 'holdfast-simulate-')), 'endless.gz');
  writeFileSync(file, gzipSync(Buffer.alloc(300 * 1024 * 1024)));
  const { code, err } = await crm(daemon, ['simulate', '--xml-file', file]);
  t.not(code, 0);
  t.match(err, 'cannot be decompressed');
});
