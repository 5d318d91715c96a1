/** Tests how a joining host handles the members' responses. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fail, ok, type Result } from '@holdfast/base';
import type { SetupAnswers } from '@holdfast/bootstrap';
import { admitEverywhere } from '#src/commands/cluster/setup/join/admit-on-members.js';
import type { AdmissionRequest } from '#src/commands/cluster/setup/join/admission.js';
import {
  type AdmittingMember,
  parseAdmissionAnswer,
} from '#src/commands/cluster/setup/join/member-connection.js';
import { joinCluster, type JoinInput } from '#src/commands/cluster/setup/join/joining-node.js';
import { writeSetupRecord } from '#src/commands/cluster/setup/record.js';
import t from 'tap';
import { shellFor } from '../../../support/crm.js';
import { fakeDaemon } from '../../../support/fake-daemon.js';
import { confOf, NEWCOMER, temporaryRoot } from '../../../support/joining.js';

type Asked = { readonly asked: AdmissionRequest[]; readonly member: AdmittingMember };

function fakeMember(
  name: string,
  answer: (request: AdmissionRequest) => Result<unknown, string>,
): Asked {
  const asked: AdmissionRequest[] = [];
  const ask = (request: AdmissionRequest): Promise<Result<unknown, string>> => {
    asked.push(request);
    return Promise.resolve(answer(request));
  };
  const member = {
    name,
    ask,
    reachMember: () => Promise.resolve(fail('no way')),
    end: () => undefined,
  };
  return { asked, member: member as unknown as AdmittingMember };
}

void t.test('a failed join restores the old file on every member and reloads it', async (t) => {
  const host = fakeMember('haone', () => fail('they did not meet'));
  const others = ['hatwo', 'hathree'].map((name) =>
    fakeMember(name, () => ok({ conf: `old of ${name}` })),
  );
  const admitted = await admitEverywhere(
    host.member,
    others.map(({ member }) => member),
    NEWCOMER,
    'new',
  );
  t.strictSame(admitted, fail('they did not meet'));
  const back = (name: string, isReloaded: boolean): readonly object[] => [
    { kind: 'take-conf', conf: 'new', isDry: true },
    { kind: 'take-conf', conf: 'new' },
    { kind: 'take-conf', conf: `old of ${name}`, isReloaded },
  ];
  t.strictSame(
    others.map(({ asked }) => asked),
    [back('hatwo', false), back('hathree', true)],
  );
});

void t.test('the old file is also restored on a member whose response was lost', async (t) => {
  let file = 'old';
  const host = fakeMember('haone', () => fail('never asked'));
  const other = fakeMember('hatwo', (request) => {
    const before = file;
    if (request.kind !== 'take-conf' || request.isDry === true) return ok({ conf: before });
    file = request.conf;
    return file === 'new' ? fail('hatwo: the connection was lost') : ok({ conf: before });
  });
  const admitted = await admitEverywhere(host.member, [other.member], NEWCOMER, 'new');
  t.strictSame(admitted, fail('hatwo: the connection was lost'));
  t.equal(file, 'old');
  t.strictSame(host.asked, []);
});

void t.test('a failure to restore the old file is reported', async (t) => {
  const host = fakeMember('haone', () => fail('they did not meet'));
  const other = fakeMember('hatwo', (request) =>
    'isReloaded' in request ? fail('hatwo: the disk is full') : ok({ conf: 'old' }),
  );
  const admitted = await admitEverywhere(host.member, [other.member], NEWCOMER, 'new');
  t.match(admitted, {
    ok: false,
    fault: /^they did not meet; .* \(hatwo: the disk is full\): on haone, run crm corosync push/,
  });
});

const JOIN: JoinInput = {
  node: undefined,
  address: ['127.0.0.2'],
  fence: 'manual',
  fenceAddress: undefined,
  fencePlug: undefined,
  fenceUser: undefined,
  fenceCertificate: undefined,
  fenceDisk: [],
  passwordFile: undefined,
  replace: undefined,
  force: false,
  noTrust: true,
  json: false,
  dryRun: false,
};

const REPORT = {
  changed: (): void => undefined,
  differs: (): void => undefined,
  planned: (): void => undefined,
};

/** Returns a fake member of a cluster of haone and hatwo, as a joining host sees it. */
function pair(known: SetupAnswers, needsWatchdog?: boolean): Asked {
  return fakeMember('haone', ({ kind }) => {
    const nodes = ['haone', 'hatwo'].map((name) => ({ name, addresses: ['127.0.0.1'] }));
    if (kind === 'look')
      return ok({
        cluster: 'ha',
        node: 'haone',
        nodes,
        members: ['haone'],
        known,
        needsWatchdog,
        now: Date.UTC(2026, 10, 25),
      });
    return kind === 'prepare' ? ok({ conf: confOf(''), key: '' }) : fail('no more');
  });
}

void t.test("a replacement host takes over the node's name and watchdog setup", async (t) => {
  const root = temporaryRoot(t);
  const file = join(root, 'etc/holdfast/sbd');
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, 'of somebody');
  const shell = await shellFor({ path: join(root, 'nobody.sock') }, false, root);
  const { asked, member } = pair({ fence: 'watchdog' });
  const input = { ...JOIN, fence: undefined, replace: 'HATWO' };
  const code = await joinCluster(shell.place.shell, input, REPORT, () =>
    Promise.resolve(ok(member)),
  );
  t.equal(code, 1);
  t.match(asked[1], { kind: 'prepare', node: 'hatwo', isReplacement: true });
  t.match(shell.said.err, `files from another cluster: ${file};`);
});

void t.test('the shared disk is checked regardless of the first fence device', async (t) => {
  const root = temporaryRoot(t);
  const disk = join(root, 'no-such-disk');
  const shell = await shellFor({ path: join(root, 'nobody.sock') }, false, root);
  const { member } = pair({ fence: 'ipmi', 'fence-disk': disk }, true);
  const input = { ...JOIN, fence: undefined, replace: 'hatwo' };
  t.equal(
    await joinCluster(shell.place.shell, input, REPORT, () => Promise.resolve(ok(member))),
    1,
  );
  t.match(shell.said.err, disk);
});

void t.test('a host that already has its own cluster cannot join another', async (t) => {
  const root = temporaryRoot(t);
  const daemon = await fakeDaemon(t);
  daemon.status = {
    ...daemon.status,
    node: 'hatwo',
    ring: { ...daemon.status.ring, members: ['hatwo'] },
  };
  const shell = await shellFor(daemon, false, root);
  const record = { command: 'init', node: 'hatwo', isComplete: true, completed: [] } as const;
  await writeSetupRecord(shell.place.shell, record);
  const { asked, member } = pair({});
  const code = await joinCluster(shell.place.shell, JOIN, REPORT, () =>
    Promise.resolve(ok(member)),
  );
  t.equal(code, 107);
  t.match(shell.said.err, /hatwo already has its own cluster, ha; run crm cluster init --undo/);
  t.strictSame(asked, []);
});

void t.test('a join does not start while another member is unreachable', async (t) => {
  const root = temporaryRoot(t);
  const shell = await shellFor({ path: join(root, 'nobody.sock') }, false, root);
  const { asked, member } = pair({});
  const input = { ...JOIN, node: 'hathree' };
  t.equal(
    await joinCluster(shell.place.shell, input, REPORT, () => Promise.resolve(ok(member))),
    1,
  );
  t.match(shell.said.err, 'cannot reach hatwo, which also needs the new corosync.conf: no way');
  t.strictSame(
    asked.map(({ kind }) => kind),
    ['look'],
  );
});

void t.test('a membership timeout is recognized by its flag', (t) => {
  const isTimeout = (answer: object): boolean =>
    parseAdmissionAnswer('haone', JSON.stringify(answer)).isMembershipTimeout === true;
  t.ok(isTimeout({ ...fail('any wording'), isMembershipTimeout: true }));
  t.notOk(isTimeout(fail('the disk is full')));
  t.end();
});
