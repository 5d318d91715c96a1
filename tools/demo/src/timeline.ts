/** The timeline of a run: its steps, what each actor did, and the result of each check. */

type Actor = 'demo' | 'haone' | 'hatwo' | 'PDU' | 'link' | 'customer' | 'crm';

/** `atMs` is the time since the start of the run. */
export type TimelineEvent = { readonly atMs: number; readonly text: string } & (
  | { readonly kind: 'step'; readonly name: string }
  | { readonly kind: 'note'; readonly actor: Actor }
  | { readonly kind: 'check'; readonly isHeld: boolean }
);

export type Timeline = {
  readonly events: readonly TimelineEvent[];
  elapsedMs(): number;
  say(actor: Actor, message: string): void;
  /** Starts a new step. */
  step(name: string, description: string): void;
  verdict(isHeld: boolean, message: string): void;
  /** Calls `listener` with every past and future event. */
  subscribe(listener: (event: TimelineEvent) => void): void;
};

const ACTOR_WIDTH = 'customer'.length;

export function startTimeline(): Timeline {
  const from = performance.now();
  const events: TimelineEvent[] = [];
  const listeners: ((event: TimelineEvent) => void)[] = [];
  const elapsedMs = (): number => performance.now() - from;
  const add = (event: TimelineEvent): void => {
    events.push(event);
    for (const listener of listeners) listener(event);
  };
  return {
    events,
    elapsedMs,
    say: (actor, text) => {
      add({ kind: 'note', atMs: elapsedMs(), actor, text });
    },
    step: (name, text) => {
      add({ kind: 'step', atMs: elapsedMs(), name, text });
    },
    verdict: (isHeld, text) => {
      add({ kind: 'check', atMs: elapsedMs(), isHeld, text });
    },
    subscribe: (listener) => {
      for (const event of events) listener(event);
      listeners.push(listener);
    },
  };
}

/** Formats an event for the log and for a pipe: the seconds since the start, the actor and the message. */
export function formatEvent(event: TimelineEvent): string {
  if (event.kind === 'step') return `\n${event.name}: ${event.text}\n`;
  const clock = (event.atMs / 1000).toFixed(2).padStart(7);
  const [actor, mark] =
    event.kind === 'note' ? [event.actor, ''] : ['check', `${markOf(event.isHeld)} `];
  return `${clock}  ${actor.padEnd(ACTOR_WIDTH)}  ${mark}${event.text}\n`;
}

export function markOf(isHeld: boolean): string {
  return isHeld ? '✔' : '✘';
}
