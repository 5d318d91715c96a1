/** Shows an action's command and effects, and runs it on request. */
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import type { Action, CommandOutput, Forecast } from '#src/dashboard/types.js';
import { type Loaded, request } from './api.ts';
import { Badge, ForecastView, When } from './parts.tsx';

type Props = { readonly action: Action; readonly canWrite: boolean; readonly onClose: () => void };

export function ActionDialog({ action, canWrite, onClose }: Props): VNode {
  const dialog = useRef<HTMLDialogElement>(null);
  const [preview, setPreview] = useState<Loaded<Forecast>>({});
  const [result, setResult] = useState<Loaded<CommandOutput>>();
  const loadPreview = (): void => {
    setPreview({});
    setResult(undefined);
    void request<Forecast>('preview', action).then(setPreview);
  };
  const run = (): void => {
    setResult({});
    void request<CommandOutput>('action', { ...action, base: preview.value?.base }).then(setResult);
  };
  useEffect(() => {
    dialog.current?.showModal();
    loadPreview();
  }, []);
  return (
    <dialog ref={dialog} onClose={onClose} aria-labelledby="action-title">
      <h2 id="action-title">Preview</h2>
      <When loaded={preview}>{(forecast) => <ForecastView forecast={forecast} />}</When>
      {result && (
        <When loaded={result}>
          {({ text }) => (
            <p role="status">
              <Badge level="ok">Done</Badge> {text}
            </p>
          )}
        </When>
      )}
      {!canWrite && (
        <p class="muted">
          This session is read-only. Run the command in a shell, or log in with{' '}
          <code>crm web login --write</code>.
        </p>
      )}
      <div class="tools">
        <button onClick={() => dialog.current?.close()}>
          {canWrite && !result ? 'Cancel' : 'Close'}
        </button>
        {result?.status === 409 && <button onClick={loadPreview}>Preview again</button>}
        {canWrite && !result && (
          <button class="primary" disabled={!preview.value} onClick={run}>
            Run command
          </button>
        )}
      </div>
    </dialog>
  );
}
