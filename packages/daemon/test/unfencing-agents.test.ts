import { eventually } from '@holdfast/base/test/eventually.js';
import { readCib } from '@holdfast/cib';
import type { NodeInput } from '@holdfast/node';
import t from 'tap';
import { UnfencingAgents } from '#src/node/unfencing-agents.js';

const CIB = `<cib><configuration><resources>
<primitive id="disk" class="stonith" type="fence_scsi"/>
</resources></configuration></cib>`;
const METADATA =
  '<resource-agent><actions><action name="on" automatic="1"/></actions></resource-agent>';

const FOUND = [{ kind: 'unfencing-agents', agents: ['fence_scsi'] }];

function watch(runners: ConstructorParameters<typeof UnfencingAgents>[0], retryMs: number) {
  const found: NodeInput[] = [];
  const kinds: (string | undefined)[] = [];
  const events: string[] = [];
  const agents = new UnfencingAgents(
    runners,
    {
      onFound: (input) =>
        input.kind === 'fence-agent-kinds'
          ? kinds.push(input.cuts.get('fence_scsi'))
          : found.push(input),
      log: ({ event }) => events.push(event),
    },
    { waitMs: 1, retryMs },
  );
  const cib = readCib(CIB);
  if (cib.ok) agents.update(cib.value.cib.configuration);
  return { agents, kinds, found, events };
}

void t.test('metadata that could not be read is read again', async (t) => {
  const responses = [undefined, undefined, METADATA];
  const metadata = () => Promise.resolve(responses.shift());
  const loaded = () => Promise.resolve();
  const { found, events } = watch({ metadata, isLoading: () => false, loaded }, 1);
  await eventually('the agent is reported', () => found.length > 0);
  t.same([found, events], [FOUND, ['fence-metadata-missing']]);
});

void t.test('scheduling continues with a warning while the agents are loading', async (t) => {
  const responses = [undefined, METADATA];
  const metadata = () => Promise.resolve(responses.shift());
  const waiting: (() => void)[] = [];
  const loaded = () => new Promise<void>((resolve) => waiting.push(resolve));
  const { agents, found, events } = watch({ metadata, isLoading: () => true, loaded }, 600_000);
  let isScheduled = false;
  agents.whenKnown(() => (isScheduled = true));
  await eventually('scheduling continues', () => isScheduled);
  t.same([found, events], [[], ['fence-metadata-missing']]);
  for (const resolve of waiting) resolve();
  await eventually('the agent is reported', () => found.length > 0);
  t.same(found, FOUND);
});

void t.test('an agent counts as a power device only once its metadata shows that', async (t) => {
  for (const [actions, expected] of [
    ['<action name="on"/><action name="reboot"/>', undefined],
    ['<action name="on"/><action name="off"/>', 'access'],
    ['<action name="on" on_target="1"/><action name="reboot"/>', 'access'],
    ['<action name="on" automatic="1"/><action name="reboot"/>', 'access'],
  ] as const) {
    const responses = [
      undefined,
      'Traceback',
      `<resource-agent><actions>${actions}</actions></resource-agent>`,
    ];
    const metadata = () => Promise.resolve(responses.shift());
    const { kinds } = watch(
      { metadata, isLoading: () => false, loaded: () => Promise.resolve() },
      1,
    );
    await eventually('the metadata is read', () => kinds.length > 1);
    t.same(kinds, ['unknown', expected], actions);
  }
});
