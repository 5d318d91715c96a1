/** Tests that the example output in docs/operate/explain.md matches the actual output. */
import { readFileSync } from 'node:fs';
import t from 'tap';
import { assert, epochMs } from '@holdfast/base';
import { readCib } from '@holdfast/cib';
import { explainText, schedule, scheduleAnswer } from '@holdfast/scheduler';

const ROOT = new URL('../../../', import.meta.url);
const DOCUMENT = readFileSync(new URL('docs/operate/explain.md', ROOT), 'utf8');

function explain(name: string, resource: string, answer = scheduleAnswer): string | undefined {
  const read = readCib(readFileSync(new URL(`examples/explain/${name}.xml`, ROOT), 'utf8'));
  assert(read.ok, 'the examples are CIBs');
  t.same(read.value.faults, [], `${name}.xml has no errors`);
  const now = epochMs(1_700_000_200_000);
  const { ledger } = schedule({ cib: read.value.cib, now, explain: true });
  return ledger === undefined ? undefined : answer(ledger, resource);
}

const DOCUMENTED = [
  ['why-here', '--explain', scheduleAnswer],
  ['why-here', '--explain-all', explainText],
  ['why-not-there', '--explain', scheduleAnswer],
  ['why-did-it-move', '--explain', scheduleAnswer],
  ['why-is-it-stopped', '--explain', scheduleAnswer],
  ['why-was-it-fenced', '--explain', scheduleAnswer, 'haone'],
] as const;

for (const [name, option, answer, subject = 'web'] of DOCUMENTED) {
  void t.test(`${name} is explained as documented, with ${option}`, (t) => {
    const command = `$ crm simulate --xml-file examples/explain/${name}.xml ${option} ${subject}\n`;
    t.ok(DOCUMENT.includes(command), 'the command is documented');
    const begin = DOCUMENT.indexOf(command) + command.length;
    const documented = DOCUMENT.slice(begin, DOCUMENT.indexOf('\n```', begin));
    t.equal(explain(name, subject, answer)?.trimEnd(), documented);
    t.end();
  });
}

void t.test('an unknown resource has no explanation', (t) => {
  t.equal(explain('why-here', 'nothing'), undefined);
  t.end();
});
