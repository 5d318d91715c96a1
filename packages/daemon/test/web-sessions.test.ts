import { ok } from '@holdfast/base';
import type { Caller, Handler } from '@holdfast/ipc';
import t from 'tap';
import { WebLogins } from '#src/web/logins.js';
import { WebScreens } from '#src/web/screens.js';
import { webSocketHandler } from '#src/web/socket-handler.js';

const MINUTE = 60_000;
const ROOT: Caller = { readOnly: false };
const ANN: Caller = { readOnly: false, user: { name: 'ann', groups: [] } };

function given(stateDirectory = '') {
  const state = { now: 0, ann: ANN as Caller | undefined };
  const logins = new WebLogins({
    stateDirectory,
    now: () => state.now,
    log: () => undefined,
    callerOf: () => state.ann,
    invite: (user) => Promise.resolve(user === 'ann'),
  });
  const link = async (caller: Caller, canWrite = false): Promise<string> => {
    const token = await logins.login({ user: 'ann', canWrite }, caller);
    return token.ok ? token.value : '';
  };
  const session = async (caller: Caller, canWrite = false) =>
    logins.open(await link(caller, canWrite))?.secret ?? '';
  return { state, logins, link, session };
}

void t.test('links and sessions expire', async (t) => {
  const { state, logins, link, session } = given();
  const [late, idle, busy] = [await link(ROOT), await session(ROOT), await session(ROOT)];
  t.notOk(logins.check(late, false), 'a link is not a session');
  state.now = MINUTE;
  t.notOk(logins.open(late));
  for (; state.now < 720 * MINUTE; state.now += 29 * MINUTE) {
    t.ok(logins.check(busy, true));
    t.equal(logins.check(idle, false) !== undefined, state.now < 30 * MINUTE);
  }
  t.notOk(logins.check(busy, true), 'activity does not extend the 12 hours');
});

void t.test(
  "the group's shared socket issues no session, whatever name the client gives",
  async (t) => {
    const { logins } = given();
    for (const [user, code] of [
      ['ann', 'not-ready'],
      ['nobody', 'forbidden'],
    ] as const)
      t.match(await logins.login({ user, canWrite: false }, { readOnly: true }), {
        fault: { code },
      });
  },
);

void t.test('a session ends when its user loses access', async (t) => {
  const { state, logins, session } = given();
  const secret = await session(ANN);
  state.ann = undefined;
  t.notOk(logins.check(secret, false));
  t.match(await logins.login({ user: 'bob', canWrite: true }, { readOnly: true }), { ok: false });
  t.match(await logins.logout({ user: 'ann', isForAll: true }, ANN), { ok: false });
});

void t.test(
  'a screen survives a restart until it is revoked, and only root can create one',
  async (t) => {
    const directory = t.testdir();
    const { logins } = given(directory);
    const screen = { user: 'root', canWrite: false, screen: 'wall' };
    t.match(await logins.login(screen, ANN), { ok: false });
    const created = await logins.login(screen, ROOT);
    const token = created.ok ? created.value : '';
    const restarted = new WebScreens(directory);
    await restarted.load();
    t.equal(restarted.find(token)?.name, 'wall');
    await logins.logout({ ...screen, isForAll: false }, ROOT);
    t.notOk(logins.check(token, false));
  },
);

void t.test('the web process has no rights beyond its sessions', async (t) => {
  const { logins, session } = given();
  const api: Handler = (_method, _params, caller) => Promise.resolve(ok(caller as never));
  const handler = webSocketHandler({
    api,
    logins,
    hasMetrics: () => true,
    staleBase: () => undefined,
  });
  const call = (method: string, params: object, secret?: string) =>
    handler('session.call', { method, params, ...(secret && { secret }) }, ROOT);
  const [reader, writer] = [await session(ROOT), await session(ROOT, true)];
  const forbidden = { fault: { code: 'forbidden' } };
  t.match(await handler('cib.query', {}, ROOT), forbidden);
  t.match(await call('cib.history', {}), forbidden);
  t.match(await call('resource.cleanup', { user: 'x' }, reader), forbidden);
  t.match(await call('fence.confirm', { user: 'x', node: 'a' }, writer), forbidden);
  t.match(await call('web.login', { user: 'x', canWrite: true }, writer), forbidden);
  t.match(await call('cib.query', {}), { value: { result: { web: 'metrics' } } });
  t.match(await call('cib.query', {}, writer), {
    value: { result: { readOnly: true, web: 'root' } },
  });
});
