/** `crm explain` reads the flags of fence and refusal records, whatever their texts say. */
import t from 'tap';
import { fence, given, refusal, type Situation } from '../../support/troubled-pair.js';

const CHECK_FIRST = /unless it has already been applied; to check: crm configure history\n$/;

const ROWS: readonly (readonly [title: string, Situation, subject: string, answer: RegExp])[] = [
  [
    'fencing that an operator requested',
    { daemon: { fences: [fence({ reason: 'requested on haone', isRequested: true })] } },
    'fence hatwo',
    /because fencing was requested on haone/,
  ],
  [
    'fencing that an operator confirmed',
    { daemon: { fences: [fence({ detail: 'any wording', isConfirmedByHand: true })] } },
    'fence hatwo',
    /^hatwo was confirmed off/,
  ],
  [
    'a change with an unknown outcome',
    { daemon: refusal({ isOutcomeUnknown: true }) },
    'commit',
    CHECK_FIRST,
  ],
];

for (const [title, situation, subject, answer] of ROWS) {
  void t.test(title, async (t) => {
    const { ask } = await given(t, situation);
    t.match(await ask(`explain ${subject}`), { code: 0, out: answer });
  });
}
