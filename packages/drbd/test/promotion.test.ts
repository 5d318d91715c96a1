/** Tests which copies may be promoted. The table specifies the behavior of code that must never lose a write. */
import { scoreDrbdPromotion } from '@holdfast/drbd';
import t from 'tap';
import { statusOf } from './samples.js';

const GUARDED = { isGuarded: true, allowsDataLoss: false };
const UNGUARDED = { isGuarded: false, allowsDataLoss: false };
const RISKY = { isGuarded: false, allowsDataLoss: true };

void t.test('a copy that may lack writes has no score', (t) => {
  /** The states are the connection, roles and disks, as shown in /proc/drbd. */
  const table: readonly (readonly [why: string, states: string, terms: object, wanted: object])[] =
    [
      ['equal', 'Connected Secondary/Secondary UpToDate/UpToDate', UNGUARDED, { value: 10_000 }],
      ['the peer serves', 'Connected Secondary/Primary UpToDate/UpToDate', UNGUARDED, { ok: true }],
      ['it serves alone', 'StandAlone Primary/Unknown UpToDate/DUnknown', UNGUARDED, { ok: true }],
      [
        'the peer resynchronises',
        'SyncSource Secondary/Secondary UpToDate/Inconsistent',
        UNGUARDED,
        { ok: true },
      ],
      [
        'the peer died',
        'WFConnection Secondary/Unknown UpToDate/DUnknown',
        GUARDED,
        { value: 1000 },
      ],
      [
        'the same, and nobody guards',
        'WFConnection Secondary/Unknown UpToDate/DUnknown',
        UNGUARDED,
        { fault: /hatwo is unreachable and may have newer data/ },
      ],
      [
        'the same, and it is wanted',
        'WFConnection Secondary/Unknown UpToDate/DUnknown',
        RISKY,
        { value: 1000 },
      ],
      [
        'the peer is known to be older',
        'WFConnection Secondary/Unknown UpToDate/Outdated',
        UNGUARDED,
        { value: 10_000 },
      ],
      [
        'outdated',
        'WFConnection Secondary/Unknown Outdated/DUnknown',
        RISKY,
        { fault: /outdated/ },
      ],
      [
        'half resynchronised',
        'SyncTarget Secondary/Primary Inconsistent/UpToDate',
        RISKY,
        { fault: /data is inconsistent/ },
      ],
      [
        'booted alone',
        'WFConnection Secondary/Unknown Consistent/DUnknown',
        GUARDED,
        { fault: /cannot be confirmed as up to date until its peer is back/ },
      ],
      [
        'no disk',
        'Connected Secondary/Primary Diskless/UpToDate',
        RISKY,
        { fault: /its disk is Diskless/ },
      ],
      [
        'a primary without a disk',
        'Connected Primary/Secondary Diskless/UpToDate',
        RISKY,
        { ok: false },
      ],
      [
        'split brain',
        'StandAlone Secondary/Unknown UpToDate/DUnknown',
        RISKY,
        { fault: /is not replicating with hatwo.*crm volume status/ },
      ],
      [
        'split brain, each calls the other outdated',
        'StandAlone Secondary/Unknown UpToDate/Outdated',
        RISKY,
        { ok: false },
      ],
      [
        'a state that nobody knows',
        'Surprised Secondary/Unknown UpToDate/DUnknown',
        RISKY,
        { ok: false },
      ],
    ];
  for (const [why, states, terms, wanted] of table)
    t.match(scoreDrbdPromotion(statusOf(states), terms as typeof GUARDED), wanted, why);
  t.match(scoreDrbdPromotion({ role: 'Secondary', volumes: [], peers: [] }, RISKY), { ok: false });
  t.end();
});

void t.test('one bad volume prevents the promotion of all volumes', (t) => {
  const good = statusOf('Connected Secondary/Secondary UpToDate/UpToDate');
  const outdated = { volume: 1, disk: 'Outdated', isClient: false };
  const both = { ...good, volumes: [...good.volumes, outdated] };
  t.match(scoreDrbdPromotion(both, RISKY), { ok: false });
  t.end();
});
