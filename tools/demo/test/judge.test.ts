import t from 'tap';
import {
  demoInstancesInJournal,
  type DemoServiceJournalEntry,
  longestOutageMs,
  demoInstanceOverlaps,
  parseDemoServiceJournal,
  type DemoInstanceEndProof,
  demoAddressConflicts,
  demoReportOf,
  type PromiseRow,
  type DemoProbeSample,
} from '@holdfast/demo';

/** Parses text such as `haone 7 start@100 beat@125` into the journal entries of one service instance. */
function life(text: string): DemoServiceJournalEntry[] {
  const [node = '', pid = '', ...words] = text.split(' ');
  return words.map((word) => {
    const [kind = '', at = ''] = word.split('@');
    return {
      kind: kind as DemoServiceJournalEntry['kind'],
      at: Number(at),
      pid: Number(pid),
      node,
    };
  });
}

const off = (node: string, at: number): DemoInstanceEndProof => ({ kind: 'power-off', node, at });

void t.test('two instances overlap unless the first is confirmed to have ended', (t) => {
  const rows: readonly {
    why: string;
    journal: readonly string[];
    proofs: readonly DemoInstanceEndProof[];
    overlaps: readonly string[];
  }[] = [
    {
      why: 'stopped by its own word, then started elsewhere',
      journal: ['haone 1 start@0 beat@25 stop@50', 'hatwo 2 start@60 beat@85'],
      proofs: [],
      overlaps: [],
    },
    {
      why: 'started before the other had stopped',
      journal: ['haone 1 start@0 beat@25 stop@50', 'hatwo 2 start@40 beat@65 stop@90'],
      proofs: [],
      overlaps: ['hatwo over haone by 10'],
    },
    {
      why: 'power cut, proven, then started',
      journal: ['haone 1 start@0 beat@25', 'hatwo 2 start@300 beat@325'],
      proofs: [off('haone', 40)],
      overlaps: [],
    },
    {
      why: 'silent is not over: a frozen instance without proof counts as running',
      journal: ['haone 1 start@0 beat@25', 'hatwo 2 start@3000 beat@3025'],
      proofs: [],
      overlaps: ['hatwo over haone by 50'],
    },
    {
      why: 'fenced, but after the other was started',
      journal: ['haone 1 start@0 beat@25', 'hatwo 2 start@3000 beat@3025 beat@3500'],
      proofs: [off('haone', 3200)],
      overlaps: ['hatwo over haone by 200'],
    },
    {
      why: 'a word after the proof: the proof was none',
      journal: ['haone 1 start@0 beat@25 beat@500', 'hatwo 2 start@300 beat@325 stop@400'],
      proofs: [off('haone', 40)],
      overlaps: ['hatwo over haone by 100'],
    },
    {
      why: 'the power of another node is no proof',
      journal: ['haone 1 start@0 beat@25', 'hatwo 2 start@300 stop@400'],
      proofs: [off('hatwo', 40)],
      overlaps: ['hatwo over haone by 100'],
    },
    {
      why: 'killed by hand and restarted on the same node',
      journal: ['haone 1 start@0 beat@25', 'haone 2 start@300 beat@325'],
      proofs: [{ kind: 'killed', pid: 1, at: 30 }],
      overlaps: [],
    },
    {
      why: 'a PID is reused after a stop',
      journal: ['haone 1 start@0 stop@50', 'hatwo 2 start@60 stop@90', 'haone 1 start@100'],
      proofs: [],
      overlaps: [],
    },
    {
      why: 'a PID is reused after a power cut',
      journal: ['haone 1 start@0 beat@25', 'hatwo 2 start@60 stop@90', 'haone 1 start@100'],
      proofs: [off('haone', 40)],
      overlaps: [],
    },
    {
      why: 'an instance with a reused PID starts too early',
      journal: ['haone 1 start@0 stop@50', 'hatwo 2 start@60 stop@90', 'haone 1 start@80'],
      proofs: [],
      overlaps: ['haone over hatwo by 10'],
    },
    {
      why: 'three at once are three pairs',
      journal: [
        'haone 1 start@0 stop@100',
        'hatwo 2 start@50 stop@100',
        'haone 3 start@60 stop@100',
      ],
      proofs: [],
      overlaps: ['hatwo over haone by 50', 'haone over haone by 40', 'haone over hatwo by 40'],
    },
  ];
  for (const { why, journal, proofs, overlaps } of rows) {
    const entries = journal.flatMap((each) => life(each)).sort((a, b) => a.at - b.at);
    const found = demoInstanceOverlaps(demoInstancesInJournal(entries, proofs)).map(
      ({ first, second, byMs }) => `${second.node} over ${first.node} by ${byMs}`,
    );
    t.strictSame(found, overlaps, why);
  }
  t.equal(
    demoAddressConflicts(life('hatwo 2 start@1 refused@2')).length,
    1,
    'an address that is already in use counts as a conflict',
  );
  t.end();
});

void t.test('the outage is the longest gap between two responses around a failure', (t) => {
  const samples = (text: string): DemoProbeSample[] =>
    text.split(' ').map((each) => ({
      from: Number(each.slice(1)) - 5,
      to: Number(each.slice(1)),
      isServed: each.startsWith('+'),
    }));
  const rows: readonly [string, string, number, number, number][] = [
    ['no failure, no outage', '+10 +30 +50', 0, 60, 0],
    ['from the last answer to the next', '+10 -30 -50 +70 +90', 0, 100, 60],
    ['the longest of two', '+10 -30 +50 -60 -80 -100 +200', 0, 250, 150],
    ['one that has not ended counts up to now', '+10 -30 -50', 0, 500, 490],
    ['one before the window does not count', '+10 -30 +500 +520', 510, 600, 0],
    ['nobody served since the beginning', '-30 -50 +80', 20, 100, 60],
  ];
  for (const [why, text, from, to, expected] of rows) {
    t.equal(longestOutageMs(samples(text), from, to), expected, why);
  }
  t.end();
});

void t.test(
  'a journal is read up to its last complete line, and invalid lines are skipped',
  (t) => {
    const good = '{"kind":"beat","at":1,"pid":2,"node":"haone"}';
    t.strictSame(parseDemoServiceJournal(`${good}\n{"kind":"be`), [
      { kind: 'beat', at: 1, pid: 2, node: 'haone' },
    ]);
    t.strictSame(parseDemoServiceJournal(good), [], 'no line is complete');
    const nonsense = ['{}', '[]', 'null', 'x', '{"kind":"dance","at":1,"pid":2,"node":"a"}'];
    t.strictSame(parseDemoServiceJournal(`${nonsense.join('\n')}\n${good}\n`).length, 1);
    t.end();
  },
);

void t.test('the report passes only if it has at least one check and all checks pass', (t) => {
  const row = (held: boolean): PromiseRow => ({ name: 'n', promise: 'p', measured: 'm', held });
  t.equal(demoReportOf([]).held, false);
  t.equal(demoReportOf([row(true), row(true)]).held, true);
  t.equal(demoReportOf([row(true), row(false)]).held, false);
  t.end();
});
