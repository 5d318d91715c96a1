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
import { Card, duration, Icon, type PageProps } from './parts.tsx';
import { Incidents } from './pages/services.tsx';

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

/** A longer verdict would not fit a phone as a heading, so it is split after its first words. */
const HEADING_MAX = 44;

function splitHeading(text: string): readonly (string | undefined)[] {
  const parts = text.length > HEADING_MAX ? /^(.+?[.:]) (.+)/s.exec(text) : null;
  return parts?.slice(1) ?? [text];
}

function Verdict({ live: { view, stale, ageMs, nowMs } }: { readonly live: Live }): VNode {
  const { level, text, fix } =
    stale === undefined && view
      ? view.overview.verdict
      : { level: 'neutral' as const, text: stale ?? 'Connecting…', fix: null };
  const [heading, rest] = splitHeading(text);
  useEffect(() => {
    document.title = `${view?.cluster ?? 'Holdfast'}: ${text}`;
  }, [text]);
  return (
    <div class={`verdict ${level}`}>
      <Icon level={level} />
      <div>
        <h1 aria-live="polite">{heading}</h1>
        {rest && <div class="incident">{rest}</div>}
        {fix && (
          <div class="incident">
            <b>To do:</b> <code>{fix}</code>
          </div>
        )}
        {view && stale === undefined && <Incidents view={view} nowMs={nowMs} />}
        {view && (
          <p>
            Seen from {view.node} ·{' '}
            {stale === undefined
              ? `live, updated ${duration(ageMs)} ago`
              : `out of date: the data below is ${duration(ageMs)} old`}
          </p>
        )}
      </div>
    </div>
  );
}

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

function Dashboard({
  session,
  hash,
  onEnded,
}: {
  readonly session: SessionInfo;
  readonly hash: string;
  readonly onEnded: () => void;
}): VNode {
  const live = useLive(onEnded);
  const [action, setAction] = useState<Action>();
  const [, name = '', id = ''] = hash.split('/');
  const Page = PAGES.find((page) => page.name === name)?.Page ?? OverviewPage;
  return (
    <>
      <header class="top">
        <span class="brand">
          <img src="/icon.svg" alt="Holdfast" />
          {live.view?.cluster}
        </span>
        <Navigation name={name} />
        <span class="muted">
          {session.name}
          {session.canWrite ? '' : ' · read-only'}
        </span>
        {!session.isScreen && (
          <button onClick={() => void request('logout', {}).then(onEnded)}>Log out</button>
        )}
      </header>
      <main>
        <Verdict live={live} />
        <OtherNodes live={live} />
        <div class={live.stale === undefined ? 'page' : 'page stale'}>
          {live.view && (
            <Page
              key={hash}
              view={live.view}
              nowMs={live.nowMs}
              id={decodeURIComponent(id)}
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
      </main>
    </>
  );
}

async function openSession(): Promise<Loaded<SessionInfo>> {
  const [, token] = /^#token=(.+)/.exec(location.hash) ?? [];
  const session = await (token === undefined
    ? request<SessionInfo>('session')
    : request<SessionInfo>('login', { token }));
  if (token !== undefined && (session.value !== undefined || session.status === 401))
    history.replaceState(null, '', '#/');
  setHeaderToken(session.value?.token ?? '');
  return session;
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
      <Dashboard key={session.value.token} session={session.value} hash={hash} onEnded={onEnded} />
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
