/** Shows an action's command and effects, and runs it on request. */
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Action, ActionResult, Preview } from '#src/dashboard/types.js';
import { type Loaded, request } from './api.ts';
import { Badge, ForecastView, Icon, When } from './parts.tsx';

type Props = { readonly action: Action; readonly canWrite: boolean; readonly onClose: () => void };

function Warnings({ warnings }: Pick<Preview, 'warnings'>): VNode {
  return (
    <>
      {warnings.map((text) => (
        <p class="fact caution">
          <Icon level="warning" />
          <span>
            <b>Warning:</b> {text}
          </span>
        </p>
      ))}
    </>
  );
}

/** The warnings of the preview are still on the screen, so only new ones are shown. */
function Result({
  text,
  warnings,
  shown,
}: ActionResult & { readonly shown: Preview | undefined }): VNode {
  return (
    <div role="status">
      <p>
        {warnings.length === 0 ? (
          <Badge level="ok">Done</Badge>
        ) : (
          <Badge level="warning">Ran with warnings</Badge>
        )}
      </p>
      {text && <p class="lines">{text}</p>}
      <Warnings warnings={warnings.filter((each) => shown?.warnings.includes(each) !== true)} />
    </div>
  );
}

/** The first click changes the dialog, so the second one of a double click would hit another button. */
function ignoreRepeatedClick(event: MouseEvent): void {
  if (event.detail > 1) event.stopPropagation();
}

export function ActionDialog({ action, canWrite, onClose }: Props): VNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const [preview, setPreview] = useState<Loaded<Preview>>({});
  const [result, setResult] = useState<Loaded<ActionResult>>();
  const loadPreview = (): void => {
    setPreview({});
    setResult(undefined);
    void request<Preview>('preview', action).then(setPreview);
  };
  const run = (): void => {
    setResult({});
    void request<ActionResult>('action', { ...action, base: preview.value?.base }).then(setResult);
  };
  useEffect(() => {
    dialog.current?.showModal();
    loadPreview();
  }, []);
  return (
    <dialog ref={dialog} onClose={onClose} aria-labelledby="action-title">
      <h2 id="action-title">Preview</h2>
      <When loaded={preview}>
        {(forecast) => (
          <>
            <ForecastView forecast={forecast} />
            <Warnings warnings={forecast.warnings} />
          </>
        )}
      </When>
      {result && (
        <When loaded={result}>{(value) => <Result {...value} shown={preview.value} />}</When>
      )}
      {!canWrite && (
        <p class="muted">
          This session is read-only. Run the command in a shell, or log in with{' '}
          <code>crm web login --write</code>.
        </p>
      )}
      <div class="tools" onClickCapture={ignoreRepeatedClick}>
        <button onClick={() => dialog.current?.close()}>
          {canWrite && !result ? 'Cancel' : 'Close'}
        </button>
        {result?.status === 409 && <button onClick={loadPreview}>Preview again</button>}
        {canWrite && !result && (
          <button class="primary" disabled={!preview.value} onClick={run}>
            {preview.value?.warnings.length ? 'Run anyway' : 'Run command'}
          </button>
        )}
      </div>
    </dialog>
  );
}
