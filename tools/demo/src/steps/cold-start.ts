/** Step 1: two nodes start with the example corosync.conf. The first one waits for its peer. */
import { labNowMs } from '@holdfast/lab';
import { TOKEN_MS } from '../corosync-conf.ts';
import { NODE_NAMES } from '../paths.ts';
import { formatSeconds } from '../report.ts';
import type { DemoContext } from '../demo-context.ts';
import { staysTrue, waitForValue, waitForCondition } from '../waits.ts';

const NAME = '1 cold start';
const WATCH_MS = 2 * TOKEN_MS;

export async function coldStartStep(stage: DemoContext): Promise<string> {
  const { timeline, pdu } = stage;
  timeline.say('demo', `cluster traffic is encrypted; the token timeout is ${TOKEN_MS} ms`);
  await pdu.switch('haone', 'on');
  timeline.say('PDU', 'outlet 1 is on: haone boots alone');
  const waiting = await waitForValue('haone responds and is waiting for its peer', async () => {
    await failIfEnded(stage);
    const status = await stage.status('haone');
    return status !== undefined && status.quorum.waitingFor.length > 0 ? status : undefined;
  });
  timeline.say('haone', `is waiting for ${waiting.quorum.waitingFor.join(', ')}`);
  const isPatient = await staysTrue(WATCH_MS, async () => {
    const status = await stage.status('haone');
    return status?.quorum.quorate !== true && (await pdu.shots(0)).length === 0;
  });
  stage.promise({
    name: NAME,
    promise: 'a node that starts alone waits, names the missing peer, and fences no node',
    measured: `haone is waiting for ${waiting.quorum.waitingFor.join(', ')}; ${isPatient ? 'still waiting' : 'no longer waiting'} ${formatSeconds(WATCH_MS)} later`,
    held: isPatient && waiting.quorum.waitingFor.join() === 'hatwo',
  });

  const from = labNowMs();
  await pdu.switch('hatwo', 'on');
  timeline.say('PDU', 'outlet 2 is on: hatwo boots');
  await waitForCondition('both nodes are quorate', async () => {
    const all = await Promise.all(NODE_NAMES.map((name) => stage.status(name)));
    return all.every(
      (status) => status?.quorum.quorate === true && status.ring.members.length === 2,
    );
  });
  const tookMs = labNowMs() - from;
  const shots = await pdu.shots(0);
  stage.promise({
    name: NAME,
    promise: 'once both nodes are up, both are quorate',
    measured: `quorate ${formatSeconds(tookMs)} after hatwo was powered on, ${shots.length} fencing operations`,
    held: shots.length === 0,
  });
  return 'haone waited for hatwo; no node was fenced';
}

/** Fails immediately with the daemon's error message if it refused to start, instead of waiting for the timeout. */
async function failIfEnded(stage: DemoContext): Promise<void> {
  const ended = (await stage.pdu.events(0)).find((event) => event.kind === 'exited');
  if (ended === undefined) return;
  throw new Error(
    `holdfastd exited unexpectedly: ${ended.how}; ${stage.lastWords('haone', 1).join('')}`,
  );
}
