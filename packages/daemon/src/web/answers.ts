/** The methods for the web process and its sessions, as the sockets of the shell serve them. */
import { fail, ok, type Result } from '@holdfast/base';
import type { Caller, MethodName, Methods, RpcFault } from '@holdfast/ipc';
import type { WebService } from './service.ts';

type Parts = { readonly web: WebService; readonly caller: Caller };
type Outcome<Name extends MethodName> = Result<Methods[Name]['result'], RpcFault>;

type WebAnswers = {
  readonly [Name in Extract<MethodName, `web.${string}` | `session.${string}`>]: (
    parts: Parts,
    params: Methods[Name]['params'],
  ) => Outcome<Name> | Promise<Outcome<Name>>;
};

const DISABLED: RpcFault = {
  code: 'unsupported',
  message: 'the dashboard is not enabled on this node; run crm web enable as root',
};

const onlyForWebProcess = (): Result<never, RpcFault> =>
  fail({ code: 'forbidden', message: 'only the web process can use sessions' });

export const WEB_ANSWERS: WebAnswers = {
  'web.reload': async ({ web }) => {
    const reloaded = await web.reload();
    return reloaded.ok ? ok({ outcome: web.isEnabled ? 'enabled' : 'disabled' }) : reloaded;
  },
  'web.login': async ({ web, caller }, params) => {
    if (!web.isEnabled) return fail(DISABLED);
    const token = await web.logins.login(params, caller);
    return token.ok ? ok({ token: token.value }) : token;
  },
  'web.logout': async ({ web, caller }, params) => {
    const ended = await web.logins.logout(params, caller);
    return ended.ok ? ok({ ended: ended.value }) : ended;
  },
  'web.sessions': ({ web, caller }, { user }) => ok({ sessions: web.logins.list(user, caller) }),
  'session.open': onlyForWebProcess,
  'session.check': onlyForWebProcess,
  'session.close': onlyForWebProcess,
  'session.call': onlyForWebProcess,
};
