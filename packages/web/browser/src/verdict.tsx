/** The banner above every page: the verdict or, if the data is out of date, the reason. */
import type { VNode } from 'preact';
import { useEffect } from 'preact/hooks';
import type { ClusterView } from '#src/dashboard/types.js';
import type { Live } from './api.ts';
import { Incidents } from './pages/services.tsx';
import { duration, Icon, ItemDetails } from './parts.tsx';
import { statementsOf } from './statements.ts';

/** A longer verdict would not fit a phone as a heading, so it is split after its first words. */
const HEADING_MAX = 44;

function split(text: string): readonly [heading: string, rest: string] {
  const [, heading = text, rest = ''] =
    (text.length > HEADING_MAX && /^(.+?[.:]) (.+)/s.exec(text)) || [];
  return [heading.replace(/:$/, ''), rest];
}

function Current({ view, nowMs }: { readonly view: ClusterView; readonly nowMs: number }): VNode {
  const { text, fix } = view.overview.verdict;
  const { inVerdict } = statementsOf(view);
  const [, rest] = split(text);
  return (
    <>
      <div class="incident">
        {inVerdict?.sinceMs ? rest.replace(/\.$/, '') : rest}
        {inVerdict && <ItemDetails item={inVerdict} nowMs={nowMs} />}
      </div>
      {fix && (
        <div class="incident">
          <b>To do:</b> <code>{fix}</code>
        </div>
      )}
      <Incidents view={view} nowMs={nowMs} />
    </>
  );
}

export function Verdict({ live: { view, stale, ageMs, nowMs } }: { readonly live: Live }): VNode {
  const isStale = stale !== undefined;
  const { level, text } = isStale
    ? { level: 'critical' as const, text: stale }
    : (view?.overview.verdict ?? { level: 'neutral' as const, text: 'Connecting…' });
  useEffect(() => {
    document.title = `${view?.cluster ?? 'Holdfast'}: ${text}`;
  }, [text]);
  const age = isStale
    ? `out of date: the data below is ${duration(ageMs)} old`
    : `live, updated ${duration(ageMs)} ago`;
  return (
    <div class={`verdict ${level}${isStale ? ' silent' : ''}`}>
      <Icon level={level} />
      <div>
        <h1 aria-live="polite">{isStale ? text : split(text)[0]}</h1>
        {view && !isStale && <Current view={view} nowMs={nowMs} />}
        {view && (
          <p>
            Seen from {view.node} · {age}
          </p>
        )}
      </div>
    </div>
  );
}
