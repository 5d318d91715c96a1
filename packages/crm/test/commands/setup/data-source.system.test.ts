/** Tests that a setup does not replace the data with an empty or newly installed database. */
import { execFileSync } from 'node:child_process';
import { type DataRequest, planData } from '#src/workloads/volume/data/plan.js';
import t from 'tap';
import { errorsOf, MIB } from '../../support/recipe-facts.js';
import { scriptedNode } from '../../support/scripted-node.js';

const KEPT = { 'data.before-holdfast-1': { rows: '1' } };

/** Inspects the real directory `root/data` for haone. `peer` is the result of the inspection on hatwo. */
async function errors(
  root: string,
  peer: string,
  changes: Partial<DataRequest> = {},
): Promise<string> {
  return errorsOf(
    await planData({
      nodes: [
        scriptedNode('haone', ([program = '', ...args]) =>
          execFileSync(program, args, { encoding: 'utf8' }),
        ),
        scriptedNode('hatwo', () => `real=/srv/data\n${peer}`),
      ],
      directory: `${root}/data`,
      copyFrom: undefined,
      application: { copies: {}, activeOn: ['hatwo'], release: [] },
      target: { kind: 'new', sizeBytes: 64 * MIB },
      ...changes,
    }),
  );
}

for (const [state, files] of Object.entries({ missing: KEPT, empty: { ...KEPT, data: {} } }))
  void t.test(`a source that an earlier setup left ${state} is refused`, async (t) => {
    const root = t.testdir(files);
    for (const peer of ['', 'content=files'])
      t.match(await errors(root, peer), /^haone: .*--data NODE.*mv -T .*before-holdfast-1/);
    t.equal(await errors(root, '', { target: { kind: 'kept' } }), '');
    t.equal(await errors(root, 'content=files', { copyFrom: 'hatwo' }), '');
  });

void t.test('a running installation does not win against a stopped one', async (t) => {
  const root = t.testdir({ ...KEPT, data: { rows: '1' } });
  t.match(await errors(root, 'content=files\ninodes=200'), /they differ.*--copy-from/);
});

void t.test('data that is named after a node is refused', async (t) => {
  const data = {
    mnesia: { 'rabbit@haone': { 'haone.dat': '' }, 'rabbit@haone.pid': '' },
    'HAONE.example.org-bin.000001': '',
    ...{ 'haone.err': '', 'haone-slow.log.1': '', logs: { haone: '' }, haone2: '', chaone: '' },
    cur: { '1700000000.V801I2M3.haone:2,S': '' },
  };
  const root = t.testdir({ data });
  const [rabbit, binlog] = ['mnesia/rabbit@haone', 'HAONE.example.org-bin.000001'].map(
    (name) => `${root}/data/${name}`,
  ) as [string, string];
  const application = { copies: {}, activeOn: ['haone'], release: [] };
  const refusal = (...local: string[]) => errors(root, '', { application, local });
  t.match(await refusal(), `is part of ${rabbit} and ${binlog}. A service`);
  t.match(await refusal(binlog), /NODENAME=rabbit@localhost .* add --local \S+rabbit@haone'?$/);
  t.notMatch(await refusal(binlog, rabbit), /name of a node/);
});
