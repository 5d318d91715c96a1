/** Turns log entries into the moments at which resources have begun and ceased to serve. All times are monotonic. */
import { type LogFields, type Note, OCF } from '@holdfast/base';
import type { XmlElement } from '@holdfast/cib';

export type Trigger =
  | {
      readonly kind: 'loss';
      readonly node: string;
      readonly at: number;
      hasLostPower: boolean;
      fencingMs?: number;
    }
  | { readonly kind: 'failure'; readonly node: string; readonly resource: string }
  /** `by` is the user whose command changed the configuration just before the stop. */
  | { readonly kind: 'stop'; readonly node: string; readonly by: string | undefined };

/** The roles in `keys`, such as `promote db`, are lost if there is a trigger, and are otherwise gained. */
export type RoleEvent = {
  readonly at: number;
  readonly node: string;
  readonly keys: readonly string[];
  readonly trigger?: Trigger;
};

/** Only a node that cannot record anything lets this many events accumulate. */
const EVENTS_MAX = 10_000;
/** A stop this soon after a command is attributed to its user, unless the command began with a start. */
const COMMAND_MS = 15_000;

export function roleKey(task: 'start' | 'promote', resource: string): string {
  return `${task} ${resource.replace(/:\d+$/, '')}`;
}

export class RoleEvents {
  #cib: XmlElement | undefined;
  #command:
    | { readonly user: string | undefined; readonly at: number; hasStopped?: true }
    | undefined;
  #events: RoleEvent[] = [];
  #lastHeardAt: number | undefined;
  readonly #powerless = new Set<string>();
  /** The last loss of each node, until it is fenced. */
  readonly #losses = new Map<string, Trigger & { readonly kind: 'loss' }>();

  get hasAny(): boolean {
    return this.#events.length > 0;
  }

  /** Returns the events since the previous call, in the order in which they were logged. */
  take(): RoleEvent[] {
    return this.#events.splice(0);
  }

  /** `cib` is the stored configuration. */
  add({ event, fields = {} }: Note, cib: XmlElement, at: number): void {
    this.#followCommands(cib, at);
    if (event === 'op-done' || event === 'op-failed')
      this.#onResult(fields, event === 'op-failed', at);
    else this.#onNodeEvent(event, fields, at);
  }

  #onNodeEvent(event: Note['event'], fields: LogFields, at: number): void {
    const { node = '', silentMs, members = [], isOff } = fields;
    if (event === 'gather') this.#lastHeardAt = at - (silentMs ?? 0);
    else if (event === 'node-lost') this.#onLoss(fields, at);
    else if (event === 'membership') for (const each of members) this.#powerless.delete(each);
    else if (event === 'power-lost' || isOff === true) this.#onPower(node, isOff === true, at);
  }

  /** Agents store their data records as root too, but only a command names itself as the client. */
  #followCommands(cib: XmlElement, at: number): void {
    const { 'update-client': client, 'update-user': user } = cib.attributes;
    if (cib !== (this.#cib ?? cib) && client !== undefined) this.#command = { user, at };
    this.#cib = cib;
  }

  #onResult({ node = '', operation, tookMs = 0 }: LogFields, hasFailed: boolean, at: number): void {
    if (operation === undefined || operation.task === 'notify') return;
    const { resource, task, rc } = operation;
    const [started, promoted] = [roleKey('start', resource), roleKey('promote', resource)];
    // Clients lose a service when its stop begins, and get it back when its start ends.
    const lose = (keys: readonly string[], trigger: Trigger): void => {
      this.#push({ at: at - tookMs, node, keys, trigger });
    };
    if (hasFailed || (task === 'monitor' && rc === OCF.notRunning))
      lose([started, promoted], { kind: 'failure', node, resource });
    else if (task === 'stop') lose([started, promoted], this.#stopTrigger(node, at - tookMs));
    else if (task === 'demote') lose([promoted], this.#stopTrigger(node, at - tookMs));
    else this.#onSuccess(node, operation, at);
  }

  #onSuccess(
    node: string,
    { resource, task, rc }: NonNullable<LogFields['operation']>,
    at: number,
  ): void {
    const started = roleKey('start', resource);
    if (task === 'start' && this.#command?.hasStopped !== true) this.#command = undefined;
    if (task === 'promote' || rc === OCF.promoted)
      this.#push({ at, node, keys: [started, roleKey('promote', resource)] });
    else if (['start', 'migrate_from', 'monitor'].includes(task))
      this.#push({ at, node, keys: [started] });
  }

  #stopTrigger(node: string, at: number): Trigger {
    const command = this.#command;
    if (command === undefined || at - command.at >= COMMAND_MS)
      return { kind: 'stop', node, by: undefined };
    command.hasStopped = true;
    return { kind: 'stop', node, by: command.user };
  }

  #onLoss({ node = '', active = [] }: LogFields, at: number): void {
    const trigger = { kind: 'loss', node, at, hasLostPower: this.#powerless.has(node) } as const;
    this.#losses.set(node, trigger);
    const keys = active.flatMap(({ resource }) => [
      roleKey('start', resource),
      roleKey('promote', resource),
    ]);
    this.#push({ at: this.#lastHeardAt ?? at, node, keys, trigger });
  }

  #onPower(node: string, isFenced: boolean, at: number): void {
    const loss = this.#losses.get(node);
    if (isFenced) this.#losses.delete(node);
    else this.#powerless.add(node);
    if (loss !== undefined)
      Object.assign(loss, isFenced ? { fencingMs: at - loss.at } : { hasLostPower: true });
  }

  #push(event: RoleEvent): void {
    if (this.#events.length < EVENTS_MAX) this.#events.push(event);
  }
}
