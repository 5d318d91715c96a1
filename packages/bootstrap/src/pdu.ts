/**
 * The setup questions and fence devices for a node whose power supplies are on one or two PDUs. Both addresses are
 * given in one answer, so a node with one PDU needs no additional input.
 */
import { SECRET_IN_FILE } from '@holdfast/base';
import { inheritedPduParameters } from './inherited-parameters.ts';
import { HYPERVISORS } from './hypervisors.ts';
import type { SetupAnswers, SetupQuestion } from './question.ts';

/** The suffix of the ID of the device for a node's second PDU. */
export const SECOND_PDU_SUFFIX = '-supply2';

/** The keys of the answers for each PDU. `address` is the key in the answers derived from existing devices. */
const FIRST = { address: 'fence-address', plug: 'fence-plug', community: 'password-file' };
const SECOND = {
  address: 'fence-second-address',
  plug: 'fence-second-plug',
  community: 'second-password-file',
};

export function pduQuestions(
  node: string,
  known: SetupAnswers,
  answers: SetupAnswers = {},
): readonly SetupQuestion[] {
  const addresses = [known[FIRST.address], known[SECOND.address]].filter(
    (each) => each !== undefined,
  );
  const proposal = addresses.length === 0 ? undefined : addresses.join(',');
  const [first = '', second] = splitAddresses(answers[FIRST.address] ?? proposal);
  const questions = [
    {
      option: FIRST.address,
      text: `Address of the PDU that powers ${node} (if a second power supply is on another PDU, enter both: A,B)`,
      proposal,
      check: faultOfAddresses,
    },
    ...withAccess(first, known, answers, [
      communityQuestion(FIRST.community, '', known[FIRST.community]),
      plugQuestion(FIRST.plug, second === undefined ? node : `${node} on ${first}`),
    ]),
  ];
  if (second === undefined) return questions;
  return [
    ...questions,
    ...withAccess(second, known, answers, [
      communityQuestion(
        SECOND.community,
        ` to ${second}`,
        known[SECOND.community] ?? answers[FIRST.community],
      ),
      plugQuestion(SECOND.plug, `the second power supply of ${node} on ${second}`),
    ]),
  ];
}

/** Completes the questions about one PDU with the settings that the cluster already uses for it. */
function withAccess(
  ip: string,
  known: SetupAnswers,
  answers: SetupAnswers,
  [login, plug]: readonly [SetupQuestion, SetupQuestion],
): readonly SetupQuestion[] {
  const inherited =
    knownParameters(known, ip) ??
    inheritedPduParameters(knownParameters(known, known[FIRST.address] ?? '') ?? {}, false);
  const community = answers[login.option] ?? login.proposal;
  const outletsOf =
    ip === '' || community === undefined
      ? undefined
      : { agent: 'fence-pdu', parameters: { ...inherited, ip, community } };
  const isSettled = inherited['snmp_version'] === '3' && login.proposal !== undefined;
  return [
    { ...plug, outletsOf },
    { ...login, isSettled },
  ];
}

/** Returns the inheritable parameters of the cluster's PDU at this address, or undefined if there is none. */
function knownParameters(known: SetupAnswers, ip: string): SetupAnswers | undefined {
  const prefix = parameterKey(ip, '');
  const entries = Object.entries(known).filter(([key]) => key.startsWith(prefix));
  if (entries.length === 0 && ip !== known[SECOND.address]) return undefined;
  return Object.fromEntries(entries.map(([key, value]) => [key.slice(prefix.length), value]));
}

function parameterKey(ip: string, name: string): string {
  return `pdu ${ip.toLowerCase()} ${name}`;
}

/** Returns the parameters of the fence device for each of the node's PDUs. */
export function pduParameters(
  node: string,
  answers: SetupAnswers,
): readonly Readonly<Record<string, string>>[] {
  return splitAddresses(answers[FIRST.address]).map((ip, index) => {
    const { plug, community } = index === 0 ? FIRST : SECOND;
    return {
      pcmk_host_map: `${node}:${answers[plug] ?? ''}`,
      ip,
      community: answers[community] ?? '',
    };
  });
}

/** Returns the settings of an existing PDU device that are proposed to the next node, or needed to list its outlets. */
export function answersFromPdu(
  id: string,
  ip: string | undefined,
  parameters: SetupAnswers,
): Partial<SetupAnswers> {
  const keys = id.endsWith(SECOND_PDU_SUFFIX) ? SECOND : FIRST;
  const inherited = Object.entries(inheritedPduParameters(parameters, true));
  return {
    fence: 'pdu',
    [keys.address]: ip,
    [keys.community]: parameters['community'],
    ...Object.fromEntries(inherited.map(([name, value]) => [parameterKey(ip ?? '', name), value])),
  };
}

/** Returns a remaining risk if the answers name only one outlet, because setup cannot count a host's power supplies. */
export function singleOutletRisks(node: string, answers: SetupAnswers): readonly string[] {
  if (HYPERVISORS.some(({ name }) => name === answers['fence'])) return [];
  if (answers[FIRST.plug]?.includes(',') !== false || SECOND.plug in answers) return [];
  return [
    `fencing switches only one outlet of ${node}; if it has a second power supply, add that outlet, or a device for its PDU in the same level (fencing_topology)`,
  ];
}

function splitAddresses(answer = ''): readonly string[] {
  return answer.split(',').map((each) => each.trim());
}

function faultOfAddresses(answer: string): string | undefined {
  const addresses = splitAddresses(answer.toLowerCase());
  if (addresses.length > 2 || addresses.some((each) => !/^[^\s;]+$/.test(each)))
    return 'enter one address, or two separated by a comma';
  return addresses[0] === addresses[1]
    ? 'for two power supplies on one PDU, enter its address once and list both outlets'
    : undefined;
}

function plugQuestion(option: string, subject: string): SetupQuestion {
  return { option, text: `PDU outlets for ${subject}, separated by commas`, check: faultOfPlugs };
}

function faultOfPlugs(answer: string): string | undefined {
  return /^[^\s;]+$/.test(answer)
    ? undefined
    : 'enter an outlet such as 5, or 5,6 for two power supplies';
}

function communityQuestion(
  option: string,
  place: string,
  known: string | undefined,
): SetupQuestion {
  // The secret file belongs to the previous node's device, and no other device can read it.
  const isInFile = known === SECRET_IN_FILE;
  const enter = isInFile ? '' : ` (Enter: ${known === undefined ? 'private' : 'as before'})`;
  return {
    option,
    text: `SNMP community with write access${place}${enter}`,
    isSecret: true,
    proposal: isInFile ? undefined : (known ?? 'private'),
  };
}
