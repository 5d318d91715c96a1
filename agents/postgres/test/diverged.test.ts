/** Tests whether the data of a rejoining server is saved if it has commits that the primary lacks. */
import { createAgentTestHost } from '@holdfast/agent/test-host';
import { agent } from '@holdfast/postgres';
import t from 'tap';

const DATA = '/srv/db/main';
const CONTROL = `Database system identifier:           77
Latest checkpoint's TimeLineID:       1
Bytes per WAL segment:                16777216
`;
/** hatwo was promoted at 0/3000148. */
const PRIMARY = {
  ...{ isStandby: false, system: '77', segments: ['000000020000000000000003'] },
  history: '1\t0/3000148\tno recovery target specified\n',
};

const RECORD = '<node uname="haone"><nvpair name="postgres-db-data" value="outdated"/></node>';
const KEPT = '1-0-3000148';

type Left = {
  readonly segment: string;
  /** The number of commits in the remaining WAL. */
  readonly commits: number;
  /** Whether the server ran as primary without a synchronous standby. */
  readonly hasLedAlone: boolean;
  readonly isSynchronous: boolean;
  readonly mark?: string;
  readonly hasWeakCommits?: boolean;
  readonly history?: string;
  readonly waldumpError?: string;
  /** The history of this server, if it is on timeline 3. */
  readonly ownHistory?: string;
};

/** Starts the server while hatwo is the primary, and returns the name of the save. */
async function savedAs(left: Left): Promise<string | undefined> {
  const { segment, commits, hasLedAlone, isSynchronous, hasWeakCommits, waldumpError } = left;
  const host = createAgentTestHost({
    run: (command) => {
      const text = command.join(' ');
      if (text.includes('select json_build_object'))
        return JSON.stringify({
          ...PRIMARY,
          hasWeakCommits,
          history: left.history ?? PRIMARY.history,
        });
      if (command[0] === 'cibadmin') return RECORD;
      if (text.includes('pg_controldata')) return CONTROL;
      if (text.endsWith(`ls ${DATA}/pg_wal`)) return `${segment}\n`;
      if (text.includes('--rmgr=Transaction')) return `${commits}\n`;
      if (!text.includes('pg_waldump')) return undefined;
      return waldumpError === undefined ? 'rmgr: Heap' : { code: 1, stderr: waldumpError };
    },
  });
  host.nodeAttributes.set('postgres-db', new Map([['hatwo', 'primary 2']]));
  host.fileTexts.set(`${DATA}/PG_VERSION`, '15\n');
  if (hasLedAlone) host.fileTexts.set(`${DATA}.alone`, '1\n');
  if (left.mark !== undefined) host.fileTexts.set(`${DATA}.alone`, left.mark);
  if (left.ownHistory !== undefined)
    host.fileTexts.set(`${DATA}/pg_wal/00000003.history`, left.ownHistory);
  const parameters = {
    ...{ pgdata: DATA, bindir: '/pg', synchronous: String(isSynchronous) },
    CRM_meta_on_node: 'haone',
  };
  const outcome = await agent.perform({ task: 'start', resource: 'db', parameters }, host);
  const job = host.commands.find((command) => command.startsWith('setsid')) ?? '';
  t.match(outcome, { code: 0, reason: '' });
  t.match(job, /pg_rewind/);
  return /main\.saved\/(1-[\w-]+)/.exec(job)?.[1];
}

const LEFT: Left = {
  segment: '000000010000000000000003',
  ...{ commits: 3, hasLedAlone: true, isSynchronous: true },
};

void t.test('diverged commits are always saved', async (t) => {
  const waited = { ...LEFT, hasLedAlone: false };
  const rows: readonly (readonly [string, Left, string | undefined])[] = [
    ['they were acknowledged alone', LEFT, KEPT],
    ['they were waiting for the standby', waited, `${KEPT}-unconfirmed`],
    ['a role overrides synchronous_commit', { ...waited, hasWeakCommits: true }, KEPT],
    ['replication is asynchronous', { ...waited, isSynchronous: false }, KEPT],
    ['it was asynchronous at the time', { ...waited, mark: '1\nhatwo\n' }, KEPT],
    [
      'only a third node was missing',
      { ...waited, mark: '1\nhatwo\n(synchronous)\n' },
      `${KEPT}-unconfirmed`,
    ],
    ['the primary was restored', { ...waited, history: '1\t0/3000148\tbefore LSN\n' }, KEPT],
    [
      'the server was promoted by hand',
      { ...waited, segment: '000000030000000000000003', ownHistory: PRIMARY.history },
      KEPT,
    ],
    ['there are none', { ...LEFT, commits: 0 }, undefined],
    ['their WAL is recycled', { ...LEFT, segment: '0000000100000000000000FF', commits: 0 }, KEPT],
    ['pg_waldump fails', { ...LEFT, commits: 0, waldumpError: 'Input/output error' }, KEPT],
  ];
  for (const [why, left, expected] of rows) t.equal(await savedAs(left), expected, why);
});
