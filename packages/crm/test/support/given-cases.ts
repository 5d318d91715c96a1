/** Replays recorded crmsh cases in Holdfast's shell, and reports the differences for each case. */
import {
  childElements,
  emptyCib,
  everyElement,
  parseXml,
  withChildren,
  type XmlElement,
} from '@holdfast/cib';
import {
  configurationOf,
  everyCrmObject,
  findCrmObject,
  mapElements,
  selectCrmObjects,
} from '@holdfast/crm-language';
import type { Test } from 'tap';
import { filterText } from '#src/core/external-programs.js';
import { loadConfiguration } from '@holdfast/crm-language/test/support/configuration-lines.js';
import { type CrmshCase, readCrmshCases } from '@holdfast/crm-language/test/support/crmsh-cases.js';
import { type InProcess, shellFor } from './crm.js';
import { type FakeDaemon, fakeDaemon, withNodes } from './fake-daemon.js';

/** Cases with an intentionally different result, each with the reason. */
export const INTENDED_DIFFERENCES: Readonly<Record<string, string>> = {
  'live-rules-params': 'without a fence device the change is made, with a warning',
  'live-seed-k8s-two-node-2': 'the agent that was missing there is here',
  'live-seed-k8s-two-node-2-forced': 'the same',
  'live-bad-keyword': 'a misspelt keyword is refused, not guessed',
  'live-acl': 'acl_group is known here',
};

/** `difference` is undefined if the result matches the recording. */
export type GivenCaseResult = { readonly id: string; readonly difference: string | undefined };

type Ended = {
  readonly want: XmlElement;
  readonly got: XmlElement | undefined;
  /** Whether any line was rejected. */
  readonly isRefused: boolean;
};

export function givenConfiguration(xml: string): XmlElement {
  const parsed = parseXml(xml);
  if (!parsed.ok) throw new Error(parsed.fault.what);
  return configurationOf(parsed.value) ?? parsed.value;
}

const EMPTY_IS_NOTHING =
  /^(crm_config|nodes|resources|constraints|fencing-topology|tags|alerts|acls|operations|.*_attributes)$/;
const UNORDERED =
  /^cib$|attributes$|utilization|property_set|configuration|resources|constraints|primitive|group|clone|nodes|bundle|operations/;

/**
 * Returns a form for comparison that ignores the order of attributes and nvpair sets, and omits empty sections and
 * sets.
 */
export function canonicalCib(object: XmlElement): unknown {
  const attributes = Object.entries(object.attributes).sort(([a], [b]) => (a < b ? -1 : 1));
  const children = childElements(object)
    .filter((child) => !EMPTY_IS_NOTHING.test(child.name) || childElements(child).length > 0)
    .map(canonicalCib);
  if (UNORDERED.test(object.name))
    children.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1));
  return [object.name, attributes, ...children];
}

/**
 * Removes from `want` the operations and timeouts that newer crmsh releases add from agent metadata. Holdfast does
 * not add them.
 */
function withoutAdvice(want: XmlElement, got: XmlElement): XmlElement {
  const ops = new Map(
    [...everyElement(got)]
      .filter(({ name }) => name === 'op')
      .map((op) => [op.attributes['id'], op.attributes] as const),
  );
  return mapElements(want, (element) => {
    if (element.name !== 'operations') return element;
    const kept = childElements(element).flatMap((op) => {
      const own = ops.get(op.attributes['id']);
      if (own === undefined) return [];
      const { timeout, ...rest } = op.attributes;
      return [
        own['timeout'] === undefined && timeout !== undefined ? { ...op, attributes: rest } : op,
      ];
    });
    return withChildren(element, kept);
  });
}

function differenceOf({ want, got }: Ended): string | undefined {
  if (got === undefined) return 'the object is not there';
  const wanted = JSON.stringify(canonicalCib(withoutAdvice(want, got)));
  const found = JSON.stringify(canonicalCib(got));
  return wanted === found ? undefined : `want ${wanted}\ngot  ${found}`;
}

type Place = { readonly daemon: FakeDaemon; readonly shell: InProcess };

async function openPlace(
  t: Pick<Test, 'teardown'>,
  cib: XmlElement,
  isForced: boolean,
): Promise<Place> {
  const daemon = await fakeDaemon(t, cib);
  const shell = await shellFor(daemon, isForced);
  const io = { ...shell.place.shell.io, filter: filterText };
  Object.assign(shell.place.shell, { io });
  return { daemon, shell };
}

/** Runs all lines, and returns whether any was rejected. */
async function runAll({ shell }: Place, lines: readonly string[]): Promise<boolean> {
  let isRefused = false;
  for (const line of lines) isRefused = (await shell.run(line)) !== 0 || isRefused;
  return isRefused;
}

/** Replays a `configure` session, and returns the part of the configuration that it shows at the end. */
async function endSession(place: Place, each: CrmshCase): Promise<Ended> {
  const lines = each.input.filter((line) => line !== 'quit');
  const isRefused = await runAll(place, ['configure', ...lines, 'commit']);
  const { cib } = place.daemon;
  const request = { before: cib, cib };
  const words = (each.query ?? '').split(' ').slice(1);
  const objects = selectCrmObjects(request, words);
  const shown = loadConfiguration(emptyCib(), each.expected_show ?? '');
  const want = withChildren(emptyCib(), everyCrmObject(shown));
  return { want, got: objects.ok ? withChildren(emptyCib(), objects.value) : undefined, isRefused };
}

const OPS =
  'op monitor timeout=20s interval=10s op start timeout=20s interval=0s op stop timeout=20s interval=0s';
/** The initial configuration of the recorded commands. */
const BASIC_SET = [
  'property stonith-enabled=false',
  ...['p0', 'p1', 'p3'].map((id) => `primitive ${id} ocf:pacemaker:Dummy ${OPS}`),
  'primitive p2 Delay params startdelay=2 mondelay=2 stopdelay=2 op monitor timeout=40s interval=10s op start timeout=30s interval=0s op stop timeout=40s interval=0s',
  'clone c1 p1 meta interleave=true',
  'clone m1 p2 meta promotable=true interleave=true',
  'op_defaults timeout=60s',
];

/** Replays resource and node commands, and returns the one object that the case queries. */
async function endCommands(place: Place, each: CrmshCase): Promise<Ended> {
  // Older crmsh releases add no operations and no interleave attribute to the initial configuration.
  const hasDefaults = readCrmshCases('commands')[0]?.expected_xml?.includes('<op ') === true;
  const initial = BASIC_SET.map((line) =>
    hasDefaults ? line : line.replace(/ op .*|( meta)? interleave=true/, ''),
  );
  await runAll(
    place,
    initial.map((line) => `configure ${line}`),
  );
  const lines = each.input.map((line) => line.replace(/^-F /, ''));
  const isRefused = await runAll(place, lines);
  const id = each.query?.split(' ').at(-1) ?? '';
  const want = findCrmObject(givenConfiguration(each.expected_xml ?? ''), id);
  if (want === undefined) throw new Error(`${each.id}: ${id} is not in the expected XML`);
  return { want, got: findCrmObject(place.daemon.cib, id), isRefused };
}

/** Replays a session, and returns the whole configuration. */
async function endRecorded(place: Place, each: CrmshCase): Promise<Ended> {
  const isRefused = await runAll(place, ['configure', ...each.input]);
  const want = givenConfiguration(each.expected_xml ?? '');
  return { want, got: configurationOf(place.daemon.cib), isRefused };
}

const KINDS = {
  sessions: { end: endSession, start: (): XmlElement => emptyCib() },
  commands: { end: endCommands, start: (): XmlElement => withNodes(emptyCib(), 'node1') },
  recorded: { end: endRecorded, start: (): XmlElement => emptyCib() },
} as const;

export type GivenCaseKind = keyof typeof KINDS;
export const GIVEN_CASE_KINDS = Object.keys(KINDS) as readonly GivenCaseKind[];

export function sourceOf(kind: GivenCaseKind): 'crmsh' | 'crmsh-recordings' {
  return kind === 'recorded' ? 'crmsh-recordings' : 'crmsh';
}

export async function runGivenCases(
  t: Pick<Test, 'teardown'>,
  kind: GivenCaseKind,
): Promise<readonly GivenCaseResult[]> {
  const { end, start } = KINDS[kind];
  const results: GivenCaseResult[] = [];
  for (const each of readCrmshCases(kind)) {
    // Some cases record only messages, and no configuration.
    if ((each.expected_xml ?? each.expected_show) === undefined) continue;
    const isForced = kind !== 'recorded' || each.reference?.includes('-F') === true;
    const place = await openPlace(t, start(), isForced);
    const ended = await end(place, each);
    place.shell.place.shell.client?.close();
    // If crmsh rejected the input, Holdfast must reject it too. The valid lines that are kept may differ.
    const isRight = each.rc !== undefined && each.rc !== 0 && ended.isRefused;
    results.push({ id: each.id, difference: isRight ? undefined : differenceOf(ended) });
  }
  if (results.length === 0) throw new Error(`no case of the kind "${kind}" has an expected result`);
  return results;
}
