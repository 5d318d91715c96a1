/** Tests how a recipe is confirmed, interrupted, repeated and rolled back. Commands are recorded but not run. */
import { matchScreen } from '@holdfast/base/test/screens.js';
import { CHANGE_RECORDS_PATH as RECORD, readClusterFromXml } from '@holdfast/crm-status';
import { parseXml } from '@holdfast/cib';
import { forecastFailover } from '@holdfast/readiness';
import { settledCluster } from '@holdfast/readiness/test/support/settled.js';
import { resourceProgress } from '#src/workloads/common/readiness.js';
import { readStatusWithFindings } from '#src/core/status.js';
import { cibText, type ClusterState, GOAL, NODES } from '../../support/recipe-cluster.js';
import { valueOf } from '../../support/recipe-facts.js';
import { fixture, PLAN } from '../../support/recipe-run.js';
import { findStaleOriginal } from '#src/workloads/postgres/standby.js';
import t from 'tap';

void t.test('a plan is printed, applied and verified, and leaves no record', async (t) => {
  const { shell, commands, records, run } = await fixture(t);
  t.equal(await run(), 0, shell.said.err);
  t.same(commands, ['haone: do-first', 'hatwo: do-second']);
  matchScreen(t, 'agreed-setup', shell.said.out);
  t.same(records(), []);
});

void t.test('a dry run tests fencing as the real run does, and changes nothing', async (t) => {
  const { shell, daemon, commands, files, run } = await fixture(t);
  t.equal(await run({ dryRun: true }), 0);
  t.match(shell.said.err, 'contains photos');
  t.same([commands, files.size], [[], 0]);
  t.matchOnly(
    daemon.asked.filter(({ method }) => !/query|status|history|findings/.test(method)),
    NODES.map((node) => ({ method: 'fence.drill', params: { node, really: false, user: String } })),
  );
});

void t.test('neither --yes nor --force confirms a loss', async (t) => {
  const { shell, commands, run } = await fixture(t, {}, true);
  t.equal(await run({ overwrite: [] }), 107);
  t.equal(await run({ overwrite: ['haone:ext4:photos', 'yes'] }), 107);
  t.match(shell.said.err, 'add --overwrite hatwo:ext4:photos');
  t.same(commands, []);
});

void t.test('at a terminal, a loss is confirmed by typing its name', async (t) => {
  const typed = ['y', 'hatwo:ext4:photos'];
  const { commands, run } = await fixture(t, { ask: () => Promise.resolve(typed.shift()) });
  t.equal(await run({ overwrite: [] }), 107);
  t.same(commands, []);
  t.equal(await run({ overwrite: [] }), 0);
});

void t.test('a plan is not applied if another setup has started during the prompt', async (t) => {
  const confirm = async (): Promise<boolean> => {
    failing.add('do-second');
    await run();
    return true;
  };
  const { shell, commands, failing, run } = await fixture(t, { confirm });
  t.equal(await run({ yes: false }), 1);
  t.match(shell.said.err, 'since the plan was made');
  t.equal(commands.length, 2, 'only the other setup has run its steps');
});

void t.test('a cluster that could not fail over is rejected before any change', async (t) => {
  const { shell, daemon, commands, setState, run } = await fixture(t);
  for (const [state, error] of [
    [{ property: 'stonith-enabled' }, 'crm configure property stonith-enabled=true'],
    [{ peerAttribute: 'standby' }, 'crm node online hatwo'],
  ] as const) {
    setState(state);
    t.equal(await run(), 1);
    t.match(shell.said.err, error);
  }
  setState({});
  daemon.fencing = {
    targets: [
      { node: 'hatwo', levels: [], isMember: true, isHeld: false, budgetMs: 0, attempts: null },
    ],
    paths: [],
  };
  t.equal(await run(), 1);
  t.match(shell.said.err, 'hatwo: no fence device');
  t.same(commands, []);
});

void t.test(
  'an early interruption is rolled back, and the loss must be confirmed again',
  async (t) => {
    const { commands, files, records, failing, run } = await fixture(t);
    failing.add('do-second');
    t.equal(await run(), 1);
    failing.clear();
    // The record on one node is enough.
    files.delete(`haone:${RECORD}`);
    t.equal(await run({ overwrite: [] }), 107);
    t.same(commands.slice(2), ['hatwo: undo-second', 'haone: undo-first']);
    t.same(records(), []);
  },
);

void t.test('a late failure is resumed without repeating earlier steps', async (t) => {
  const { shell, commands, setState, run } = await fixture(t);
  setState({ startCode: 1 });
  t.equal(await run(), 1);
  t.match(shell.said.err, /db_start_0 failed on hatwo[^]*crm setup test --name test --undo/);
  setState({});
  t.equal(await run({ options: { mount: '/srv/b' } }), 64, 'other answers are rejected');
  t.equal(await run({ options: { mount: '/srv/a' }, overwrite: [] }), 0);
  t.equal(commands.length, 2);
});

void t.test(
  'a rollback needs consent if it was not requested, or if it stops resources',
  async (t) => {
    const early = await fixture(t);
    early.failing.add('do-second');
    await early.run();
    t.equal(await early.run({ yes: false }), 107);
    t.match(early.shell.said.out, 'would roll back: hatwo: second');
    const late = await fixture(t);
    late.setState({ startCode: 1 });
    await late.run();
    t.equal(await late.run({ undo: true, yes: false }), 107);
    t.notMatch([...early.commands, ...late.commands].join(), 'undo');
  },
);

void t.test('a setup that was completed by hand is not rolled back', async (t) => {
  const { shell, daemon, commands, failing, run } = await fixture(t);
  failing.add('do-second');
  await run();
  const mount = `<primitive id="fs" class="ocf" type="Filesystem"><instance_attributes id="i"><nvpair id="d" name="directory" value="/srv/a"/></instance_attributes></primitive>`;
  daemon.cib = valueOf(parseXml(cibText({}).replace('<resources>', `<resources>${mount}`)));
  t.equal(await run(), 107);
  t.match(shell.said.err, 'crm cluster changes --discard test');
  t.notMatch(commands.join(), 'undo');
});

void t.test(
  'a setup waits until its peer could take over, and prints lasting weaknesses',
  async (t) => {
    const { shell, daemon, setState } = await fixture(t);
    const progress = async (state: ClusterState, code = 'not-enabled'): Promise<unknown> => {
      setState(state);
      const { cib } = readClusterFromXml(daemon.cib, 0);
      const rebootProblems = [{ code, subject: 'hatwo', text: 'a weakness', fix: null }];
      const { nodes, causes } = forecastFailover({
        ...settledCluster(NODES, []),
        cib,
        rebootProblems,
      });
      daemon.failover = {
        ...{ state: 'not-ready', nodes, sinceMs: 0, isCurrent: true, overrides: [] },
        ...{ isProven: false, unproven: [] },
        causes: causes.map((each) => ({ ...each, sinceMs: 0, by: null })),
      };
      return resourceProgress(valueOf(await readStatusWithFindings(shell.place.shell)), GOAL);
    };
    const constraints = '<rsc_location id="ban" rsc="db-clone" node="hatwo" score="-INFINITY"/>';
    t.match(await progress({ constraints }), { kind: 'pending', text: /ban/ });
    t.match(await progress({ peerScore: '-INFINITY' }), { kind: 'pending', text: /promot/ });
    t.match(await progress({}), { kind: 'done', value: /a weakness[^]*can fail over to hatwo/ });
    t.match(await progress({}, 'preflight'), { kind: 'done', value: /a weakness[^]*NOT ready/ });
  },
);

void t.test('an interrupted rollback continues where it stopped', async (t) => {
  const { commands, failing, run } = await fixture(t);
  failing.add('do-second').add('undo-first');
  await run();
  t.equal(await run({ undo: true }), 1);
  failing.clear();
  t.equal(await run({ undo: true }), 0);
  t.same(commands.slice(2), ['hatwo: undo-second', 'haone: undo-first', 'haone: undo-first']);
  t.equal(await run({ undo: true }), 1, 'nothing is left to roll back');
});

void t.test('a damaged record is reported and left in place', async (t) => {
  const { shell, files, run } = await fixture(t);
  for (const text of ['', 'null', '{"format":2}']) {
    files.set(`hatwo:${RECORD}`, text);
    t.equal(await run(), 1);
  }
  t.match(shell.said.err, `hatwo: ${RECORD} is damaged`);
});

void t.test('a rollback is refused after the database has failed over', (t) => {
  const error = (promoted: string): string | undefined =>
    findStaleOriginal(readClusterFromXml(valueOf(parseXml(cibText({ promoted }))), 0), PLAN);
  t.equal(error('haone'), undefined);
  t.match(error('hatwo'), 'haone may lack commits');
  t.end();
});

void t.test('crm script list names the recipes', async (t) => {
  const { shell } = await fixture(t);
  t.equal(await shell.runCommand('script', 'list'), 0);
  t.match(shell.said.out, /^crm setup service .*\ncrm setup postgres /);
});
