/** Sends the live view to browsers as server-sent events. One view is computed for all sessions with equal rights. */
import type { ServerResponse } from 'node:http';
import { type Result, wallClockNow } from '@holdfast/base';
import type { Client, RpcFault } from '@holdfast/ipc';
import { subscribe, type Subscription } from '../daemon/subscription.ts';
import type { JobResult, JobRunner } from './jobs.ts';

const STREAMS_MAX = 128;
/** A browser that reads more slowly than this is disconnected. */
const UNSENT_BYTES_MAX = 2 * 1024 * 1024;

type Stream = { readonly secret: string; readonly response: ServerResponse; sent?: string };

export class LiveViews {
  readonly #daemon: Client;
  readonly #jobs: JobRunner;
  readonly #streams = new Set<Stream>();
  #subscription: Subscription | undefined;

  constructor(daemon: Client, jobs: JobRunner) {
    this.#daemon = daemon;
    this.#jobs = jobs;
  }

  /** Starts a stream. Returns false if there are too many. */
  add(secret: string, response: ServerResponse): boolean {
    if (this.#streams.size >= STREAMS_MAX) return false;
    if (response.destroyed) return true;
    const stream = { secret, response };
    response
      .writeHead(200, { 'Content-Type': 'text/event-stream', 'X-Accel-Buffering': 'no' })
      .flushHeaders();
    this.#streams.add(stream);
    this.#subscription ??= subscribe(this.#daemon, (revision) => this.#refresh(revision));
    response.once('close', () => {
      this.#streams.delete(stream);
      if (this.#streams.size === 0) this.close();
    });
    return true;
  }

  close(): void {
    this.#subscription?.close();
    this.#subscription = undefined;
  }

  async #refresh(revision: Result<string, RpcFault>): Promise<void> {
    const views = new Map<string, JobResult>();
    for (const secret of new Set([...this.#streams].map((stream) => stream.secret))) {
      const view = revision.ok ? await this.#viewFor(secret, revision.value, views) : revision;
      for (const stream of this.#streams) if (stream.secret === secret) send(stream, view);
    }
  }

  /** Returns undefined if the session has ended. */
  async #viewFor(
    secret: string,
    revision: string,
    views: Map<string, JobResult>,
  ): Promise<JobResult | undefined> {
    const checked = await this.#daemon.call('session.check', { secret, isActivity: false });
    if (!checked.ok) return checked.fault.code === 'forbidden' ? undefined : checked;
    const { rights, name: user } = checked.value.session;
    const view =
      views.get(rights) ??
      (await this.#jobs.run({ query: 'view', parameters: { rights, revision }, secret, user }));
    views.set(rights, view);
    return view;
  }
}

function send(stream: Stream, view: JobResult | undefined): void {
  const { response } = stream;
  const write = (event: string, data: string): boolean =>
    response.write(`event: ${event}\ndata: ${data}\n\n`);
  if (response.writableEnded) return;
  if (response.writableLength > UNSENT_BYTES_MAX) response.destroy();
  else if (view === undefined) response.end('event: ended\ndata: null\n\n');
  else if (!view.ok) write('fault', JSON.stringify(view.fault));
  else {
    if (stream.sent !== view.value) write('view', view.value);
    stream.sent = view.value;
    write('current', String(wallClockNow()));
  }
}
