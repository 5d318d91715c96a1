/** Requests to the server, and the hooks that keep their results current. */
import { useEffect, useRef, useState } from 'preact/hooks';
import type { ClusterView } from '#src/dashboard/types.js';

export type Loaded<Value> = {
  readonly value?: Value;
  readonly error?: string;
  readonly status?: number;
};
type Fields = Readonly<Record<string, string | undefined>>;

const STALE_MS = 5000;
const RETRY_MS = 2000;
const DAEMON_FAULT = 'The cluster daemon on this node is not responding.';
let headerToken = '';
let isUserActive = true;
for (const name of ['pointerdown', 'keydown']) addEventListener(name, () => (isUserActive = true));

export function setHeaderToken(token: string): void {
  headerToken = token;
}

/** Sends a GET request or, with a body, a POST request. */
export async function request<Value>(path: string, body?: Fields): Promise<Loaded<Value>> {
  const headers = {
    'Content-Type': 'application/json',
    'X-Holdfast-Token': headerToken,
    ...(isUserActive && { 'X-Holdfast-Activity': '1' }),
  };
  isUserActive = false;
  try {
    const response = await fetch(`/api/${path}`, {
      headers,
      ...(body && { method: 'POST', body: JSON.stringify(body) }),
    });
    const value: unknown = await response.json();
    return response.ok
      ? { value: value as Value }
      : { error: (value as { message: string }).message, status: response.status };
  } catch {
    return { error: 'The web process is not responding.' };
  }
}

export function pathOf(name: string, fields: Fields): string {
  const given = Object.entries(fields).filter(
    (entry): entry is [string, string] => entry[1] !== undefined,
  );
  return `${name}?${new URLSearchParams(given).toString()}`;
}

/** Loads `path`, and again whenever `trigger` changes. At most one request is in progress. */
export function useQuery<Value>(path: string, trigger: unknown): Loaded<Value> {
  const [loaded, setLoaded] = useState<Loaded<Value> & { readonly path?: string }>({});
  const [attempt, retry] = useState({});
  const queue = useRef({ last: Promise.resolve(), count: 0 }).current;
  useEffect(() => {
    const turn = (queue.count += 1);
    queue.last = queue.last.then(async () => {
      if (turn === queue.count) setLoaded({ ...(await request<Value>(path)), path });
    });
  }, [path, trigger, attempt]);
  useEffect(() => {
    const isTemporary = loaded.error !== undefined && (loaded.status ?? 503) === 503;
    const timer = isTemporary ? setTimeout(retry, RETRY_MS, {}) : undefined;
    return () => {
      clearTimeout(timer);
    };
  }, [loaded]);
  return loaded.path === path ? loaded : {};
}

export type Live = {
  readonly view: ClusterView | undefined;
  /** The server's time, which is independent of the browser's clock. */
  readonly nowMs: number;
  readonly ageMs: number;
  /** Why the view is out of date, or undefined if it is current. */
  readonly stale: string | undefined;
};

type Received = { view?: ClusterView; serverMs: number; at: number; fault: string | undefined };

export function useLive(onEnded: () => void): Live {
  const received = useRef<Received>({
    serverMs: Date.now(),
    at: performance.now(),
    fault: undefined,
  }).current;
  const [, redraw] = useState({});
  useEffect(() => {
    const update = (change: Partial<Received>): void => {
      Object.assign(received, change);
      redraw({});
    };
    let source = openEvents(update, onEnded);
    const isStreaming = (): boolean =>
      source.readyState === EventSource.OPEN &&
      (performance.now() - received.at <= 2 * STALE_MS || received.fault !== undefined);
    const timer = setInterval(() => {
      redraw({});
      if (isStreaming() && !isUserActive) return;
      void request('session').then(({ status }) => {
        if (status === 401) onEnded();
        if (isStreaming()) return;
        // Only the daemon can check a session, so no new stream can report its absence.
        if (status === 503) update({ fault: DAEMON_FAULT });
        source.close();
        source = openEvents(update, onEnded);
      });
    }, RETRY_MS);
    return () => {
      clearInterval(timer);
      source.close();
    };
  }, []);
  const ageMs = performance.now() - received.at;
  const stale = received.fault ?? (ageMs > STALE_MS ? 'The node is not responding.' : undefined);
  return { view: received.view, nowMs: received.serverMs + ageMs, ageMs, stale };
}

function openEvents(update: (change: Partial<Received>) => void, onEnded: () => void): EventSource {
  const source = new EventSource('/api/events');
  source.addEventListener('view', ({ data }) => {
    update({ view: JSON.parse(data as string) as ClusterView });
  });
  source.addEventListener('current', ({ data }) => {
    update({ serverMs: Number(data), at: performance.now(), fault: undefined });
  });
  source.addEventListener('fault', ({ data }) => {
    const { code, message } = JSON.parse(data as string) as { code: string; message: string };
    update({
      fault: ['unreachable', 'timeout'].includes(code) ? DAEMON_FAULT : message,
    });
  });
  source.addEventListener('ended', onEnded);
  return source;
}
