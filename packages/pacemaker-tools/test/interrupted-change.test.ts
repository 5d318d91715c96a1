/** Tests commands whose change is interrupted because the other node of a pair fails. */
import { fail, ok } from '@holdfast/base';
import { changeChild, formatXml } from '@holdfast/cib';
import t from 'tap';
import { type Answers, callTool, type Ended, toolCallOf } from './call.js';
import { oneCluster, xmlOf } from './one-cluster.js';

const PEER_STATES = {
  member: 'in_ccm="true" crmd="online" join="member" expected="member"',
  lost: 'in_ccm="false" crmd="offline" join="down" expected="member"',
  fenced: 'in_ccm="false" crmd="offline" join="down" expected="down"',
};
const CONSTRAINT =
  '<rsc_location id="drbd-fence-by-handler-r0-disk" rsc="disk" node="node2" score="-INFINITY"/>';
const FENCE_PEER = ['cibadmin', '-C', '-o', 'constraints', '-X', CONSTRAINT];
const UNFENCE_PEER = [
  'cibadmin',
  '-fD',
  '-X',
  '<rsc_location id="drbd-fence-by-handler-r0-disk"/>',
];
const SET_RECORD = 'crm_attribute -N node2 -l forever -n db-data-status -v DISCONNECT';
const START_MS = toolCallOf('cibadmin').nowMs;

const FAULTS = {
  unknown: { code: 'failed', message: 'the membership changed', isOutcomeUnknown: true },
  'not-ready': { code: 'not-ready', message: 'still agreeing' },
  'no-quorum': { code: 'no-quorum', message: 'no quorum' },
  stale: { code: 'stale', message: 'also changed' },
} as const;

type Story = {
  /** The responses to the first attempts. With `applied`, the change takes effect although its outcome is unknown. */
  readonly responses?: readonly (keyof typeof FAULTS | 'applied')[];
  /** When the peer becomes a member again or is fenced. By default, that never happens. */
  readonly end?: readonly [seconds: number, state: 'member' | 'fenced'];
  /** Set if the peer was lost before the command started. */
  readonly lostSecondsAgo?: number;
  readonly constraints?: string;
  readonly isFencingEnabled?: boolean;
};

type Outcome = Ended & { readonly seconds: number; readonly sent: number; readonly cib: string };

function pairXml({ constraints = '', isFencingEnabled = true }: Story): string {
  return `<cib admin_epoch="0" epoch="3" num_updates="0" have-quorum="1" dc-uuid="1"><configuration>
    <crm_config><cluster_property_set id="o"><nvpair id="o-s" name="stonith-enabled" value="${isFencingEnabled}"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
    <resources><primitive id="disk" class="ocf" provider="holdfast" type="dummy"/></resources>
    <constraints>${constraints}</constraints></configuration><status/></cib>`;
}

/** The peer is lost while the first attempt is in progress. */
function play(line: string | readonly string[], story: Story): Outcome {
  const { responses = [], end: [endSeconds, endState] = [Infinity, 'member'] } = story;
  const cluster = oneCluster(xmlOf(pairXml(story)));
  let [elapsedMs, sent] = [0, 0];
  let peer: keyof typeof PEER_STATES = 'member';
  const setPeer = (state: typeof peer): void => {
    peer = state;
    const nodes = `<node_state id="1" uname="node1" ${PEER_STATES.member}/><node_state id="2" uname="node2" ${PEER_STATES[state]}/>`;
    cluster.cib = changeChild(cluster.cib, 'status', () => xmlOf(`<status>${nodes}</status>`));
  };
  setPeer(story.lostSecondsAgo === undefined ? 'member' : 'lost');
  const respond = (apply: () => ReturnType<NonNullable<Answers['cib.change']>> | undefined) => {
    const response = responses[sent++];
    if (sent === 1) setPeer('lost');
    if (response !== undefined && response !== 'applied') return fail(FAULTS[response]);
    const result = apply() ?? fail(FAULTS.stale);
    if (response === 'applied') return fail(FAULTS.unknown);
    const storedOn = peer === 'member' ? ['node1', 'node2'] : ['node1'];
    // With resume-policy=always, a change on a lone node is never durable.
    return result.ok ? ok({ ...result.value, storedOn, durable: peer === 'member' }) : result;
  };
  const lost = [{ node: 'node2', sinceMs: START_MS - 1000 * (story.lostSecondsAgo ?? 0) }];
  const ended = callTool(line, {
    ...cluster.answers,
    'cib.change': (params) => respond(() => cluster.answers['cib.change']?.(params)),
    'cib.replace': (params) => respond(() => cluster.answers['cib.replace']?.(params)),
    'cluster.status': () => ok({ lost } as never),
    'time.wait': ({ ms }) => {
      elapsedMs += ms;
      if (elapsedMs >= endSeconds * 1000) setPeer(endState);
      return { nowMs: START_MS + elapsedMs };
    },
  });
  return { ...ended, seconds: elapsedMs / 1000, sent, cib: formatXml(cluster.cib) };
}

void t.test('a change succeeds as soon as the peer is fenced or back, and no sooner', (t) => {
  for (const [line, wanted] of [
    [FENCE_PEER, /drbd-fence-by-handler/],
    [SET_RECORD, /DISCONNECT/],
    ['crm_resource -r disk --meta -p target-role -v Stopped', /Stopped/],
    ['cibadmin --bump', /epoch="[45]"/],
  ] as const)
    for (const responses of [[], ['unknown'], ['applied'], ['not-ready']] as const)
      for (const state of ['member', 'fenced'] as const)
        t.match(
          play(line, { responses, end: [7, state] }),
          { code: 0, seconds: 7, cib: wanted },
          JSON.stringify([line, responses, state]),
        );
  t.end();
});

void t.test('a repeated increment is applied once', (t) => {
  const line = 'crm_attribute -N node2 -l forever -n count -v value++';
  const once = play(line, { isFencingEnabled: false }).cib.match(/name="count" value="[^"]*"/);
  t.match(play(line, { responses: ['applied'], end: [1, 'fenced'] }).cib, String(once));
  t.end();
});

void t.test('while the peer is not fenced, only the fence-peer handler keeps waiting', (t) => {
  const unknown = play(SET_RECORD, { responses: ['unknown'] });
  t.match(unknown, { code: 1, seconds: 15, sent: 1, stderr: /waiting for node2 to rejoin/ });
  t.match(play(SET_RECORD, {}), { code: 1, seconds: 15, stderr: /node2 left while the change/ });
  const late = play(FENCE_PEER, { responses: ['unknown'], end: [600, 'fenced'] });
  t.match(late, { code: 0, seconds: 600, sent: 2 });
  t.end();
});

void t.test('the fence-peer handler waits for a peer that it may have seen as a member', (t) => {
  const end = [20, 'fenced'] as const;
  t.match(play(FENCE_PEER, { lostSecondsAgo: 1, end }), { code: 0, seconds: 20 });
  t.match(play(FENCE_PEER, { lostSecondsAgo: 90, end }), { code: 0, seconds: 0 });
  t.match(play(SET_RECORD, { lostSecondsAgo: 1, end }), { code: 0, seconds: 0 });
  t.end();
});

void t.test('only the fence-peer handler waits for quorum', (t) => {
  const story = { responses: ['no-quorum'], end: [5, 'fenced'] } as const;
  t.match(play(FENCE_PEER, story), { code: 0, seconds: 5 });
  t.match(play(SET_RECORD, story), { code: 106, seconds: 0 });
  t.end();
});

void t.test('without fencing, a change is repeated at once', (t) => {
  const story = { responses: ['unknown'], isFencingEnabled: false } as const;
  t.match(play(SET_RECORD, story), { code: 0, seconds: 0.25, cib: /DISCONNECT/ });
  t.end();
});

void t.test('the removal of a fence-peer constraint is never repeated', (t) => {
  const story = { responses: ['unknown'], end: [1, 'fenced'], constraints: CONSTRAINT } as const;
  t.match(play(UNFENCE_PEER, story), {
    code: 1,
    sent: 1,
    cib: /drbd-fence-by-handler/,
    stderr: /only when .* in sync/,
  });
  t.end();
});

void t.test('an error after an unknown outcome does not claim that nothing was changed', (t) => {
  const end = [1, 'member'] as const;
  const conflict = play(SET_RECORD, { responses: ['applied', 'stale'], end });
  t.match(conflict, { code: 1, sent: 2, stderr: /membership changed/ });
  const endless = play(SET_RECORD, { responses: Array(100).fill('unknown'), end });
  t.match(endless, { code: 1, sent: 20 });
  t.end();
});
