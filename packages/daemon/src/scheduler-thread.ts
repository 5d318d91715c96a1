/** The scheduler thread: calculates one transition graph per request. */
import { parentPort } from 'node:worker_threads';
import { assert, epochMs } from '@holdfast/base';
import { type Cib, formatCibVersion, formatXml, statusToXml } from '@holdfast/cib';
import { finishedManualMoves, hasMovesUntilDone, schedule } from '@holdfast/scheduler';
import { describeOperation, type GraphAction } from '@holdfast/transition';
import { SchedulerCibUnpacker } from './scheduler/cib-transfer.ts';
import { answerForecastRequest, type ForecastRequest } from './scheduler/forecasts.ts';
import type {
  ScheduleReply,
  ScheduleRequest,
  StatusTextReply,
  StatusTextRequest,
} from './scheduler/worker.ts';
import {
  collectGarbageWhenIdle,
  compactHeapWhenIdle,
  hasHeapGrown,
} from '@holdfast/base/idle-collection';

/** An `--until-done` move is rechecked shortly after the transition has completed. */
const LOOK_AGAIN_MS = 500;

const port = parentPort;
assert(port !== null, 'this file runs in a worker');

const unpacker = new SchedulerCibUnpacker();

/** The status section of the last request. */
let status: Cib['status'] = { nodes: [], tickets: [] };

port.on('message', (request: ScheduleRequest | StatusTextRequest | ForecastRequest) => {
  if ('interrupted' in request) port.postMessage(answerForecastRequest(request));
  else port.postMessage('cib' in request ? answer(request) : writeStatus(request));
});

function writeStatus({ statusOf }: StatusTextRequest): StatusTextReply {
  return { statusOf, text: formatXml(statusToXml(status), 1) };
}

function answer({ seq, cib: packed, wallMs }: ScheduleRequest): ScheduleReply {
  const cib = unpacker.unpack(packed);
  ({ status } = cib);
  const now = epochMs(wallMs);
  const { graph, notes, recheckAt, summary, subjects } = schedule({ cib, now });
  const isIdle = graph.actions.length === 0;
  const { recheckInMs: moveMs = Infinity, ...finished } = isIdle
    ? finishedManualMoves(cib, now)
    : { ids: [], failed: [], recheckInMs: hasMovesUntilDone(cib) ? LOOK_AGAIN_MS : undefined };
  const recheckInMs = Math.min(moveMs, Math.max(0, (recheckAt ?? Infinity) - now));
  return {
    seq,
    graph,
    recheckInMs: recheckInMs === Infinity ? undefined : recheckInMs,
    notes,
    finishedMoves: { ...finished, base: formatCibVersion(cib.version) },
    decision: { atMs: wallMs, summary, subjects, actions: graph.actions.flatMap(actionText) },
  };
}

/** Describes an action that is executed outside the DC, in the same wording as the log. */
function actionText(action: GraphAction): readonly string[] {
  if (action.kind === 'resource') return [describeOperation(action, action.node)];
  return action.kind === 'fence' ? [`fence ${action.target}`] : [];
}

compactHeapWhenIdle();
// With `DAEMON_THREAD_HEAP_FLAG`, V8 would keep the garbage of a small cluster until it reaches up to 144 MB.
collectGarbageWhenIdle(undefined, hasHeapGrown);
