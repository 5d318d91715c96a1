/** No sequence of faults and commands makes the rules for resuming harmful. See `support/resume-model.ts`. */
import t from 'tap';
import * as rules from '#src/resume/rules.js';
import { type Design, PLAIN } from './support/resume-pair.ts';
import { searchForHarm } from './support/resume-search.ts';

for (const policy of ['safe', 'always'] as const)
  for (const hasArbitrator of [false, true])
    for (const hasOlderPeer of [false, true])
      void t.test(JSON.stringify({ policy, hasArbitrator, hasOlderPeer }), (t) => {
        const { states, ...found } = searchForHarm({
          ...PLAIN,
          policy,
          hasArbitrator,
          hasOlderPeer,
        });
        t.same(found, { harm: null, story: [] }, `${states} states`);
        t.end();
      });

const WRONG: Readonly<Record<string, readonly [string, Partial<Design>]>> = {
  'the peer joins before the record is deleted': ['stale data', { flaw: 'joins-before-deleting' }],
  'both restarted daemons resume': ['dual fence', { resumeHold: () => undefined }],
  'a new ring leaves the precedence where it is': ['dual fence', { flaw: 'keeps-precedence' }],
  'a restored record is trusted': ['stale data', { flaw: 'trusts-backups' }],
  'the same boot suffices after a clean stop': [
    'stale data',
    { flaw: 'leaves-with-record', policy: 'always' },
  ],
  'the last node does not fence after a reboot': [
    'two owners',
    { mustFenceToResume: ({ record }) => record?.isLast !== true },
  ],
  'the arbitrator keeps the loser listed': [
    'stale data',
    { flaw: 'keeps-list', hasArbitrator: true },
  ],
  'the arbitrator lists a waiting node': [
    'stale data',
    { flaw: 'lists-any-voter', hasArbitrator: true },
  ],
  'an unblocked node reboots its peer': ['stale data', { mustKeepPeerOff: () => false }],
  'a repeated resumption reboots the peer': [
    'fencing loop',
    {
      recordOnResuming: (record, ground) =>
        rules.recordOnResuming({ ...record, isRecent: false }, ground),
    },
  ],
  'an older peer is trusted': [
    'stale data',
    {
      hasOlderPeer: true,
      resumeGround: (facts) =>
        rules.resumeGround({
          ...facts,
          record: facts.record && { ...facts.record, peerPolicy: 'safe' },
        }),
    },
  ],
  'the record overrules the arbitrator': [
    'stale data',
    {
      hasArbitrator: true,
      resumeGround: (facts) => rules.resumeGround({ ...facts, listing: 'unknown' }),
    },
  ],
  'changes are durable with `always`': [
    'lost change',
    { policy: 'always', hasArbitrator: true, mayPeerResume: () => false },
  ],
};

void t.test('each deliberately wrong rule does harm', (t) => {
  for (const [name, [harm, change]] of Object.entries(WRONG))
    t.equal(searchForHarm({ ...PLAIN, ...change }).harm, harm, name);
  t.end();
});
