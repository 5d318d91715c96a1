/**
 * Logs the output of operations. If an operation fails, adds the last lines of agent or service output to its result.
 */
import {
  doubtfulWords,
  formatDuration,
  maskSecretsInMessage,
  maskSecretsInText,
  OCF,
  ocfExitCodeText,
  redactSecretValues,
  secretsInParameters,
  wallClockNow,
} from '@holdfast/base';
import type { Operation, OperationResult } from '@holdfast/executor';
import { cleanAgentWarnings } from './warnings.ts';
import { outputExcerpt } from './excerpt.ts';
import { printableLine, printableText } from './printable-text.ts';
import { type ResourceLogPart, type ResourceLogRequest, ResourceLogs } from './resource-logs.ts';
import { REASON_MAX } from '../results.ts';
import { secretFileLines } from '../ocf/secrets.ts';
import { readUnitJournal } from '../systemd/unit-journal.ts';
import type { AgentRunnerTools } from '../types.ts';

type Mask = (text: string) => string;

/** Returns the names of the parameters that the operation's agent declares as private. */
type PrivateNames = (op: Operation, mayWait: boolean) => Promise<readonly string[]>;

const GOOD: ReadonlySet<number> = new Set([
  ...[OCF.ok, OCF.promoted, OCF.degraded, OCF.promotedDegraded],
]);
/** The longest time for which recovery may be delayed while output is collected to explain a failure. */
const COLLECT_MS_MAX = 600;
const OUTPUT_LOGGED_MAX = 64 * 1024;
/** Number of leading characters to compare, because an agent may truncate the lines that it quotes from its service. */
const QUOTE_LENGTH = 40;
const SECRETS_PER_RESOURCE_MAX = 64;

export class OperationOutput {
  readonly #tools: AgentRunnerTools;
  readonly #privateNames: PrivateNames;
  readonly #logs: ResourceLogs;
  /** The secrets of each resource, including earlier values, which may still appear in old log lines. */
  readonly #secrets = new Map<string, readonly string[]>();
  /** The last result of each recurring monitor, which is logged only when it changes. */
  readonly #lastLogged = new Map<string, string>();

  constructor(tools: AgentRunnerTools, privateNames: PrivateNames) {
    this.#tools = tools;
    this.#privateNames = privateNames;
    this.#logs = new ResourceLogs(tools.root, tools.configuredResources);
  }

  begin({ resource, task }: Operation): void {
    this.#logs.beginOperation(resource, task);
  }

  async complete(op: Operation, raw: OperationResult, isKilled: boolean): Promise<OperationResult> {
    // A monitor may also be killed long before its timeout because it was canceled.
    if (isKilled && op.intervalMs > 0 && raw.execMs < op.timeoutMs / 2) return raw;
    const hasFailed = isFailure(op, raw);
    const isQuiet = !hasFailed && raw.output === '' && raw.warnings === undefined;
    if (isQuiet && op.task === 'monitor' && !this.#lastLogged.has(keyOf(op))) {
      // The log of a service started by an earlier daemon may contain the resource's current secrets.
      if (op.intervalMs === 0 && GOOD.has(raw.rc)) await this.#maskFor(op, true);
      return raw;
    }
    return this.#explain(op, raw, { hasFailed, isQuiet, isKilled });
  }

  async #explain(
    op: Operation,
    raw: OperationResult,
    {
      hasFailed,
      isQuiet,
      isKilled,
    }: Readonly<Record<'hasFailed' | 'isQuiet' | 'isKilled', boolean>>,
  ): Promise<OperationResult> {
    const [mask, others] = await Promise.all([
      this.#maskFor(op, !isKilled && (!isQuiet || op.task === 'start')),
      hasFailed ? this.#otherOutput(op, raw) : { agent: '', service: '', journal: '' },
    ]);
    // The reason may quote the service, whose output can contain more than the configured secrets.
    const reason = others.service === '' ? mask.message(raw.reason) : mask.all(raw.reason);
    const result = {
      ...raw,
      reason: printableLine(reason, REASON_MAX),
      ...(raw.warnings && { warnings: cleanAgentWarnings(raw.warnings, mask.message) }),
    };
    const output = mask.all(lastWholeLines(raw.output));
    const journal = mask.all(others.journal);
    this.#log(op, result, [output, journal], isKilled);
    if (!hasFailed) return result;
    const own = outputExcerpt(output) || outputExcerpt(mask.all(others.agent));
    const service = outputExcerpt(journal || mask.all(others.service));
    return withLastOutput(result, own, service);
  }

  /** Reads a resource's logs and masks them. `secrets` lists the secrets in the current configuration. */
  readonly read = async (
    request: ResourceLogRequest,
    { secrets, privateNames }: { secrets: readonly string[]; privateNames: readonly string[] },
  ): Promise<readonly ResourceLogPart[]> => {
    const stored = await this.#tools.secrets.storedLines(request.resource);
    const known = [...secrets, ...stored, ...(this.#secrets.get(request.resource) ?? [])];
    return this.#logs.read(request, (text) =>
      maskSecretsInText(redactSecretValues(text, known), privateNames),
    );
  };

  close(): void {
    this.#logs.close();
  }

  async #maskFor(op: Operation, mayWait: boolean): Promise<{ message: Mask; all: Mask }> {
    const names = await this.#privateNames(op, mayWait);
    const resolved = this.#tools.secrets.resolve(op.resource, op.parameters);
    const commands = this.#tools.units.startCommands.get(op.resource) ?? [];
    const current = [
      ...secretsInParameters(resolved.parameters, names),
      ...doubtfulWordsIn(op, commands),
    ];
    const resource = op.resource.replace(/:\d+$/, '');
    const earlier = this.#secrets.get(resource) ?? [];
    const secrets = [...new Set([...current, ...secretFileLines(resolved), ...earlier])];
    if (secrets.length > 0 && mayWait)
      this.#secrets.set(resource, secrets.slice(0, SECRETS_PER_RESOURCE_MAX));
    const known: Mask = (text) => redactSecretValues(text, secrets);
    return {
      message: (text) => maskSecretsInMessage(known(text)),
      all: (text) => maskSecretsInText(known(text), names),
    };
  }

  async #otherOutput(
    op: Operation,
    result: OperationResult,
  ): Promise<Record<'agent' | 'service' | 'journal', string>> {
    const agent = this.#logs.collectAgentOutput(op.resource);
    const [service, journal] = await Promise.all([
      inTime(this.#logs.serviceOutput(op.resource)),
      inTime(readUnitJournal(this.#tools, op, result, COLLECT_MS_MAX)),
    ]);
    return { agent, service, journal };
  }

  #log(op: Operation, result: OperationResult, texts: readonly string[], isKilled: boolean): void {
    const output = texts.map((text) => printableText(text).trim()).filter((text) => text !== '');
    const { rc, reason, execMs } = result;
    if (op.intervalMs > 0) {
      const summary = [rc, reason, ...output].join('\n').slice(0, 2 * REASON_MAX);
      if (this.#lastLogged.get(keyOf(op)) === summary) return;
      if (output.length === 0 && GOOD.has(rc)) this.#lastLogged.delete(keyOf(op));
      else this.#lastLogged.set(keyOf(op), summary);
    } else if (op.task === 'start')
      for (const key of this.#lastLogged.keys())
        if (key.startsWith(`${op.resource} `)) this.#lastLogged.delete(key);
    const outcome = isKilled ? 'timed out' : describeOutcome(rc, reason);
    const time = new Date(wallClockNow()).toISOString();
    const line = `-- ${time} ${op.task} (${formatDuration(execMs)}): ${outcome}`;
    this.#logs.append(op.resource, `${[...output, line].join('\n')}\n`);
  }
}

/** Read-only users see exit reasons and logs, also after the parameter that they quote has been changed. */
function doubtfulWordsIn(
  { parameters }: Operation,
  commands: readonly string[],
): readonly string[] {
  const values = commands.map((command) => ['command', command] as const);
  return [...Object.entries(parameters), ...values].flatMap(([name, value]) =>
    /^(CRM_meta_|crm_feature_set$)/.test(name)
      ? []
      : doubtfulWords({ name, value, isParameter: true }),
  );
}

function keyOf({ resource, intervalMs }: Operation): string {
  return `${resource} ${intervalMs}`;
}

function describeOutcome(rc: number, reason: string): string {
  return `${ocfExitCodeText(rc) ?? `exit code ${rc}`}${reason === '' ? '' : `: ${reason}`}`;
}

/** "Not running" is a normal result for a probe and for a monitor of the Stopped role. */
function isFailure({ task, intervalMs, parameters }: Operation, result: OperationResult): boolean {
  if (result.status !== 'done') return true;
  if (result.rc !== OCF.notRunning || task !== 'monitor') return !GOOD.has(result.rc);
  return intervalMs > 0 && parameters['CRM_meta_role'] !== 'Stopped';
}

/**
 * Adds the last output to a result. If the agent gave its own exit reason, the agent's output is omitted, but the
 * service's output is still included.
 */
function withLastOutput(result: OperationResult, agent: string, service: string): OperationResult {
  const hasOwnReason = result.reason !== '' && result.status === 'done';
  const isQuoted = service
    .split(' | ')
    .some((line) => result.reason.includes(line.slice(0, QUOTE_LENGTH)));
  const lastOutput = [hasOwnReason ? '' : agent, isQuoted ? '' : service].filter(
    (text) => text !== '',
  );
  return lastOutput.length === 0 ? result : { ...result, lastOutput: lastOutput.join(' | ') };
}

function lastWholeLines(output: string): string {
  if (output.length <= OUTPUT_LOGGED_MAX) return output;
  const tail = output.slice(-OUTPUT_LOGGED_MAX);
  return tail.slice(tail.trimEnd().indexOf('\n') + 1);
}

function inTime(reading: Promise<string>): Promise<string> {
  return new Promise((resolve) => {
    const timer = setTimeout(resolve, COLLECT_MS_MAX, '');
    void reading
      .catch(() => '')
      .then((text) => {
        clearTimeout(timer);
        resolve(text);
      });
  });
}
