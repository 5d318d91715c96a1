/** The dashboard's entry point: login, navigation, and the verdict above every page. */
import { render, type VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { Action, SessionInfo } from '#src/dashboard/types.js';
import { ActionDialog } from './action-dialog.tsx';
import { type Live, type Loaded, request, setHeaderToken, useLive } from './api.ts';
import { ConfigurationPage } from './pages/configuration.tsx';
import { NodePage, ResourcePage } from './pages/details.tsx';
import { FencingPage } from './pages/fencing.tsx';
import { OverviewPage } from './pages/overview.tsx';
import { TimelinePage } from './pages/timeline.tsx';
import { WhatIfPage } from './pages/what-if.tsx';
import { Card, type PageProps } from './parts.tsx';
import { Verdict } from './verdict.tsx';

const PAGES: readonly {
  readonly name: string;
  readonly title?: string;
  readonly Page: (props: PageProps) => VNode;
}[] = [
  { name: '', title: 'Overview', Page: OverviewPage },
  { name: 'timeline', title: 'Timeline', Page: TimelinePage },
  { name: 'fencing', title: 'Fencing', Page: FencingPage },
  { name: 'what-if', title: 'What if', Page: WhatIfPage },
  { name: 'configuration', title: 'Configuration', Page: ConfigurationPage },
  { name: 'resource', Page: ResourcePage },
  { name: 'node', Page: NodePage },
];
const RETRY_MS = 3000;
const USED_LINK = 'This link has expired or was already used. Your earlier session continues.';

function OtherNodes({ live: { view, stale } }: { readonly live: Live }): VNode {
  const peers = view?.peers ?? [];
  if (stale === undefined || peers.length === 0) return <></>;
  return (
    <Card title="Continue on another node">
      {peers.map(({ node, url }) =>
        url === null ? (
          <p>
            {node} has not reported a dashboard. Run <code>crm status</code> there.
          </p>
        ) : (
          <p>
            <a href={`${url}/${location.hash}`}>Open the dashboard of {node}</a>
            {/^https:\/\/(127\.|\[::1\])/.test(url) && ` through an SSH tunnel to ${node}`}. If you
            have no session there, run <code>crm web login</code> on {node}.
          </p>
        ),
      )}
    </Card>
  );
}

function Navigation({ name }: { readonly name: string }): VNode {
  return (
    <nav>
      {PAGES.map(
        (page) =>
          page.title && (
            <a href={`#/${page.name}`} aria-current={page.name === name && 'page'}>
              {page.title}
            </a>
          ),
      )}
    </nav>
  );
}

function Header({
  session,
  cluster,
  name,
  onLogOut,
}: {
  readonly session: SessionInfo;
  readonly cluster: string | undefined;
  readonly name: string;
  readonly onLogOut: () => void;
}): VNode {
  return (
    <header class="top">
      <span class="brand">
        <img src="/icon.svg" alt="Holdfast" />
        {cluster}
      </span>
      <Navigation name={name} />
      <span class="muted">
        {session.name}
        {session.canWrite ? '' : ' · read-only'}
      </span>
      {!session.isScreen && <button onClick={onLogOut}>Log out</button>}
    </header>
  );
}

function Notice({
  text,
  onDismiss,
}: {
  readonly text: string;
  readonly onDismiss: () => void;
}): VNode {
  return (
    <p class="error" role="alert">
      {text} <button onClick={onDismiss}>Dismiss</button>
    </p>
  );
}

/** Returns a malformed escape sequence unchanged, so that the page can report an unknown name. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** The preview belongs to the page, so that it closes when the user navigates. */
function CurrentPage({
  session,
  live,
  name,
  id,
}: {
  readonly session: SessionInfo;
  readonly live: Live;
  readonly name: string;
  readonly id: string;
}): VNode {
  const [action, setAction] = useState<Action>();
  const Page = PAGES.find((page) => page.name === name)?.Page ?? OverviewPage;
  return (
    <>
      <div class={live.stale === undefined ? 'page' : 'page stale'}>
        {live.view && (
          <Page
            view={live.view}
            nowMs={live.nowMs}
            id={id}
            act={session.isScreen ? undefined : setAction}
          />
        )}
      </div>
      {action && (
        <ActionDialog
          action={action}
          canWrite={session.canWrite}
          onClose={() => {
            setAction(undefined);
          }}
        />
      )}
    </>
  );
}

function Dashboard({
  session,
  notice,
  hash,
  onEnded,
}: {
  readonly session: SessionInfo;
  readonly notice: string | undefined;
  readonly hash: string;
  readonly onEnded: () => void;
}): VNode {
  const live = useLive(onEnded);
  const [message, setMessage] = useState(notice);
  useEffect(() => {
    setMessage(notice);
  }, [notice]);
  const logOut = async (): Promise<void> => {
    const { error, status } = await request('logout', {});
    if (error === undefined || status === 401) onEnded();
    else setMessage(`The logout failed, so the session may still be valid. ${error}`);
  };
  const [, name = '', id = ''] = hash.split('/');
  return (
    <>
      <Header
        session={session}
        cluster={live.view?.cluster}
        name={name}
        onLogOut={() => void logOut()}
      />
      <main>
        {message && (
          <Notice
            text={message}
            onDismiss={() => {
              setMessage(undefined);
            }}
          />
        )}
        <Verdict live={live} />
        <OtherNodes live={live} />
        <CurrentPage key={hash} {...{ session, live, name }} id={decoded(id)} />
      </main>
    </>
  );
}

/** If a link is refused but an earlier session is valid, the result has both the error and that session. */
async function openSession(): Promise<Loaded<SessionInfo>> {
  const [, token] = /^#token=(.+)/.exec(location.hash) ?? [];
  const session = await (token === undefined
    ? request<SessionInfo>('session')
    : request<SessionInfo>('login', { token }));
  if (token !== undefined && (session.value !== undefined || session.status === 401))
    history.replaceState(null, '', '#/');
  const isRefused = token !== undefined && session.status === 401;
  const { value } = isRefused ? await request<SessionInfo>('session') : session;
  setHeaderToken(value?.token ?? '');
  return isRefused && value ? { ...session, value, error: USED_LINK } : session;
}

function App(): VNode {
  const [session, setSession] = useState<Loaded<SessionInfo>>({});
  const [hash, setHash] = useState(location.hash);
  const open = (): void => void openSession().then(setSession);
  useEffect(() => {
    open();
    addEventListener('hashchange', () => {
      setHash(location.hash);
      if (location.hash.startsWith('#token=')) open();
    });
  }, []);
  // A wall screen must recover by itself if it was switched on while the daemon was down.
  useEffect(() => {
    if (session.error !== undefined && session.status !== 401) setTimeout(open, RETRY_MS);
  }, [session]);
  const onEnded = (): void => {
    setSession({ error: 'The session has ended.', status: 401 });
  };
  if (session.value)
    return (
      <Dashboard
        key={session.value.token}
        session={session.value}
        notice={session.error}
        hash={hash}
        onEnded={onEnded}
      />
    );
  return (
    <main class="login">
      <section class="card">
        <h1>Holdfast</h1>
        <p role="status">{session.error ?? 'Connecting…'}</p>
        {session.status === 401 && (
          <>
            <p class="muted">
              To log in, run this command on the node and open the link that it prints:
            </p>
            <pre class="command">crm web login</pre>
          </>
        )}
      </section>
    </main>
  );
}

render(<App />, document.body);
