/** Replays sessions that were recorded with crmsh. */
import { missing } from '@holdfast/base/test/needs.js';
import { emptyCib } from '@holdfast/cib';
import { configurationOf } from '@holdfast/crm-language';
import { readCrmshRecording } from '@holdfast/crm-language/test/support/crmsh-cases.js';
import t from 'tap';
import { shellFor } from './support/crm.js';
import { fakeDaemon } from './support/fake-daemon.js';
import {
  canonicalCib,
  GIVEN_CASE_KINDS,
  givenConfiguration,
  INTENDED_DIFFERENCES,
  runGivenCases,
  sourceOf,
} from './support/given-cases.js';

type Session = {
  id: string;
  input: string[];
  rc: number;
  expected_xml: string;
  expected_show: string;
};

const skip = missing({ cases: ['crmsh-recordings'] });

const sessions = skip === false ? (readCrmshRecording('recorded.json') as readonly Session[]) : [];

void t.test('recorded sessions produce the recorded configuration', { skip }, async (t) => {
  for (const session of sessions) {
    if (session.rc !== 0 || INTENDED_DIFFERENCES[session.id] !== undefined) continue;
    const daemon = await fakeDaemon(t, emptyCib());
    const shell = await shellFor(daemon);
    await shell.run('configure');
    let failed = false;
    for (const line of session.input) failed = (await shell.run(line)) !== 0 || failed;
    const ended = configurationOf(daemon.cib) ?? daemon.cib;
    t.same(
      canonicalCib(ended),
      canonicalCib(givenConfiguration(session.expected_xml)),
      `${session.id}: the CIB (${shell.said.err})`,
    );
    t.notOk(failed, `${session.id}: every line was accepted`);
    shell.said.out = '';
    await shell.run('show');
    t.equal(
      shell.said.out.trim(),
      session.expected_show.trim(),
      `${session.id}: the output of show`,
    );
    shell.place.shell.client?.close();
  }
});

void t.test('invalid lines in a recorded session have no effect', { skip }, async (t) => {
  for (const id of [
    'live-bad-keyword',
    'live-unknown-param',
    'live-unknown-ra',
    'live-nested-group',
  ]) {
    const session = sessions.find((each) => each.id === id);
    if (session === undefined) continue;
    const daemon = await fakeDaemon(t, emptyCib());
    const shell = await shellFor(daemon);
    await shell.run('configure');
    const codes = [];
    for (const line of session.input) codes.push(await shell.run(line));
    t.ok(
      codes.some((code) => code !== 0),
      `${id}: rejected`,
    );
    t.match(JSON.stringify(daemon.cib), 'stonith-enabled', `${id}: the valid line is kept`);
    t.notMatch(
      JSON.stringify(daemon.cib),
      /netmask_bits|NoSuchAgent|"g2"/,
      `${id}: the invalid line has no effect`,
    );
    shell.place.shell.client?.close();
  }
});

for (const kind of GIVEN_CASE_KINDS) {
  void t.test(
    `${kind} produce the recorded results`,
    { skip: missing({ cases: [sourceOf(kind)] }) },
    async (t) => {
      const results = await runGivenCases(t, kind);
      const different = results.filter(
        ({ id, difference }) => difference !== undefined && INTENDED_DIFFERENCES[id] === undefined,
      );
      t.ok(results.length > 0);
      t.same(different, []);
    },
  );
}
