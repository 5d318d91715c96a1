/** Tests which of two surviving databases a rebuild keeps. */
import { chooseSurvivingCopy } from '#src/workloads/postgres/surviving-copies.js';
import { parsePostgresLineage } from '@holdfast/base/postgres-lineage';
import t from 'tap';

const FIRST = 'timeline=00000001\nprimary=yes';
const STANDBY = 'timeline=00000001';
const SECOND = 'timeline=00000002\nparent=1 0/5000\nprimary=yes';
const SIBLING = 'timeline=00000002\nparent=1 0/6000\nprimary=yes';
const at = (copy: string, location: number, minute: number): string =>
  `${copy}\ncommit=0/${location} 2027-01-05 10:${minute}:00.000001`;

function choose(haone: string, hatwo: string, requested?: string) {
  const copy = (node: string, text: string) => {
    const lineage = parsePostgresLineage(text);
    if (lineage === undefined) throw new Error(text);
    return { ...lineage, node };
  };
  const copies = [copy('haone', haone), copy('hatwo', hatwo)] as const;
  const { notes, losses, crmCommands } = chooseSurvivingCopy({ id: 'db' }, copies, requested);
  const kept = crmCommands.find((words) => /complete|true/.test(words.at(-1) ?? ''));
  return {
    text: notes.join(' '),
    kept: `${kept?.[2]} ${kept?.at(-1)}`,
    tokens: losses.map(({ token }) => token),
  };
}

void t.test('the copy that has every commit is kept, whatever the clocks say', (t) => {
  t.match(choose(at(FIRST, 4000, 30), at(SECOND, 7000, 20)), {
    text: /haone \(timeline 1, last commit 2027-01-05 10:30:00 UTC\).*timeline 2 continues timeline 1/,
    ...{ kept: 'hatwo complete', tokens: [] },
  });
  for (const [haone, hatwo, kept] of [
    [at(FIRST, 4000, 10), SECOND, 'hatwo complete'],
    [at(FIRST, 5000, 20), at(SECOND, 4000, 10), 'haone true'],
    [at(FIRST, 5000, 20), at(STANDBY, 4000, 10), 'haone complete'],
    [at(STANDBY, 4000, 10), at(FIRST, 4000, 10), 'hatwo complete'],
  ] as const)
    t.match(choose(haone, hatwo), { kept, tokens: [] });
  t.end();
});

void t.test('a choice that may lose commits needs confirmation', (t) => {
  for (const [haone, hatwo, text] of [
    [at(FIRST, 5000, 10), at(SECOND, 7000, 20), /diverged from timeline 1, and each has/],
    [at(SIBLING, 8000, 10), at(SECOND, 7000, 20), /diverged from timeline 1/],
    [FIRST, at(SECOND, 7000, 20), /last commit unknown.*each may have/],
    [at(FIRST, 4000, 10), at(FIRST, 7000, 20), /may have diverged.*--data db=haone/],
  ] as const)
    t.match(choose(haone, hatwo), { text, kept: 'hatwo true', tokens: [/^haone:db:/] });
  t.match(choose(at(FIRST, 4000, 10), at(SECOND, 7000, 20), 'haone'), {
    kept: 'haone true',
    tokens: ['hatwo:db:timeline-2'],
  });
  t.end();
});
