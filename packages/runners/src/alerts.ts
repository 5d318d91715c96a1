/** Runs alert agents, as an unprivileged user if possible, and kills them on timeout (C7.4, C7.5). */
import { randomUUID } from 'node:crypto';
import { chownSync, mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { AlertCall, AlertCallEnd } from '@holdfast/alerts';
import { redactSecrets, timerDelayMs } from '@holdfast/base';
import { type AgentChild, type ChildEnd, startChild } from './process/child.ts';
import { clusterUser } from './process/cluster-user.ts';
import { agentEnvironment } from './ocf/environment.ts';
import type { AgentRunJournal } from './journal/operation-journal.ts';
import { printableLine } from './output/printable-text.ts';
import type { AgentRunnerTools } from './types.ts';

type AlertTools = AgentRunnerTools & { readonly journal: AgentRunJournal };

/**
 * How long alert agents may keep running at shutdown. The daemon sends the alerts for its final stop operations but
 * waits no longer than this for them.
 */
const CLOSE_WAIT_MS = 5000;

/** Maximum length of the output quoted from a failed alert agent. */
const WORDS_MAX = 300;

export class AlertProgramRunner {
  readonly #tools: AlertTools;
  readonly #running = new Map<string, AgentChild>();
  #onIdle: (() => void) | undefined;

  constructor(tools: AlertTools) {
    this.#tools = tools;
    createAlertLogDirectory(tools.root);
  }

  /** Runs an alert agent. `onEnd` is called exactly once, and never before this function returns. */
  readonly call = (call: AlertCall, onEnd: (end: AlertCallEnd) => void): void => {
    if (this.#onIdle !== undefined) return;
    const { journal, childOptions, alertDirectory } = this.#tools;
    const path = call.path.includes('/') ? call.path : join(alertDirectory ?? '', call.path);
    const mark = `${randomUUID()}-alert`;
    journal.beginRun(mark, basename(path), 'alert');
    const env = {
      ...agentEnvironment(this.#tools),
      HOLDFAST_ALERT_RETRY: 'true',
      ...call.parameters,
      ...call.environment,
    };
    const user = clusterUser();
    const command = { path, args: [], env, options: childOptions, mark, user, leadsGroup: true };
    const child = startChild(command, (ended) => {
      clearTimeout(timer);
      journal.endRun(mark);
      this.#running.delete(mark);
      onEnd(endOf(ended, call, path));
      if (this.#running.size === 0) this.#onIdle?.();
    });
    const timer = setTimeout(child.kill, timerDelayMs(call.timeoutMs));
    this.#running.set(mark, child);
  };

  /** Stops accepting calls and gives running alert agents a short time to finish. */
  async close(): Promise<void> {
    const isIdle = new Promise<void>((resolve) => {
      this.#onIdle = resolve;
    });
    if (this.#running.size === 0) return;
    const timer = setTimeout(() => {
      for (const child of this.#running.values()) child.kill();
    }, CLOSE_WAIT_MS);
    await isIdle;
    clearTimeout(timer);
  }
}

/** Alert programs do not run as root, so they need a directory that they can write to. */
function createAlertLogDirectory(root: string): void {
  const directory = join(root, 'var/log/holdfast/alerts');
  const user = clusterUser();
  try {
    const isNew = mkdirSync(directory, { recursive: true }) !== undefined;
    if (isNew && user !== undefined) chownSync(directory, user.uid, user.gid);
  } catch {
    // Any alert that needs the directory will fail, and the failure will appear in the status.
  }
}

function endOf(
  { how, stdout, stderr }: ChildEnd,
  { parameters, environment }: AlertCall,
  path: string,
): AlertCallEnd {
  switch (how.kind) {
    case 'exited': {
      const [last = ''] = (stderr.trim() === '' ? stdout : stderr).trim().split('\n').slice(-1);
      // The path in a webhook URL serves as a credential.
      const given = { ...parameters, recipient: environment['CRM_alert_recipient'] ?? '' };
      return {
        kind: 'exited',
        code: how.code,
        words: printableLine(redactSecrets(last, given), WORDS_MAX),
      };
    }
    case 'killed':
      return { kind: 'timed-out' };
    case 'signalled':
      return { kind: 'failed', what: `was terminated by ${how.signal}` };
    case 'not-started':
      return { kind: 'failed', what: `cannot be started: ${path}: ${reasonFor(how.errno)}` };
  }
}

function reasonFor(errno: string): string {
  switch (errno) {
    case 'ENOENT':
      return 'the program does not exist on this node; install it, or correct the path of the alert';
    case 'EACCES':
    case 'EPERM':
      return 'the hacluster user is not permitted to run the program; make it readable and executable for all users (chmod +rx)';
    default:
      return errno;
  }
}
