import type { FencePath, FenceRecord } from '@holdfast/ipc';
import t from 'tap';
import { formatExposition } from '#src/exposition.js';
import { fencingMetrics } from '#src/holdfast.js';

const DRILLED: FencePath = {
  ...{ target: 'hatwo', device: 'pdu', executor: 'haone', goodAtMs: 1000 },
  last: { kind: 'asked', isGood: true, words: 'status: on', tookMs: 40, atMs: 1000 },
};
const FAILED: FenceRecord = {
  ...{ id: 'f', target: 'hatwo', action: 'reboot', state: 'failed', origin: 'haone' },
  ...{ reason: 'hatwo is lost', detail: 'pdu: no answer', lastDevice: 'pdu' },
  ...{ tried: [], progress: null, devices: [], startedAtMs: 2000, endedAtMs: 3000 },
};

void t.test('a path is not ready after fencing has failed on it', (t) => {
  const exposed = (fences: readonly FenceRecord[]): string =>
    formatExposition(fencingMetrics({ fencing: { targets: [], paths: [DRILLED] }, fences }));
  t.match(exposed([]), /^holdfast_fence_path_ready\{.*\} 1$/m);
  t.match(exposed([FAILED]), /^holdfast_fence_path_ready\{.*\} 0$/m);
  t.end();
});
