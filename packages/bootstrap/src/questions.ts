/**
 * The questions that must be answered before a host can become a node. Setup does not ask for anything that it can
 * detect on the host.
 */
import { isSameAddress } from '@holdfast/base/addresses';
import { FENCE_KIND_NAMES, FENCE_KINDS, fenceKindNamed } from './fence-kinds.ts';
import { type HostAddress, matchRingAddresses, proposeRingAddresses } from './host-network.ts';
import type { SetupAnswers, SetupQuestion } from './question.ts';

/** The information that the questions need about the cluster being joined. */
export type ClusterToJoin = {
  /** The addresses of one member, one per link. */
  readonly addresses: readonly string[];
  /** Default answers derived from the cluster's existing fence devices. */
  readonly known: SetupAnswers;
};

export function firstNodeQuestions(
  host: readonly HostAddress[],
  node: string,
  answers: SetupAnswers,
): readonly SetupQuestion[] {
  const found = proposeRingAddresses(host).map(({ address }) => address);
  const question = { ...addressQuestion(host, found), isSettled: found.length === 1 };
  return [question, ...fenceQuestions(node, {}, answers), arbitratorQuestion(answers)];
}

/** The answer for a cluster without an arbitrator. */
export const NO_ARBITRATOR = 'none';

/** Splits `[USER@]HOST`. A user name from a directory service can itself contain `@`. */
export function parseArbitratorLogin(text: string): {
  readonly host: string;
  readonly user: string | undefined;
} {
  const [, user, host = text] = /^(.+)@(.+)$/.exec(text) ?? [];
  return { host, user };
}

/** Returns the arbitrator question, which is asked only if the fencing method depends on an arbitrator. */
function arbitratorQuestion(answers: SetupAnswers): SetupQuestion {
  return {
    option: 'qnetd-hostname',
    text: 'Arbitrator host (two nodes need one for watchdog fencing)',
    proposal: NO_ARBITRATOR,
    isSettled: answers['fence'] !== 'watchdog',
    check: (answer) =>
      /^[\w.:%-]+$/.test(parseArbitratorLogin(answer).host)
        ? undefined
        : 'enter a host name, an address, or USER@HOST',
  };
}

export function joiningNodeQuestions(
  host: readonly HostAddress[],
  node: string,
  cluster: ClusterToJoin,
  answers: SetupAnswers,
): readonly SetupQuestion[] {
  const matched = matchRingAddresses(cluster.addresses, host).map((each) => each?.address);
  const found = matched.flatMap((each) => each ?? []);
  const links = cluster.addresses.length;
  const isWhole = found.length === links;
  const question = addressQuestion(host, isWhole ? found : []);
  const unshared = matched.lastIndexOf(undefined);
  const advice =
    unshared < 0 || found.length === 0
      ? ''
      : `; if this host has no connection to ${cluster.addresses[unshared] ?? ''}, first run on the peer: crm corosync link remove ${unshared} && crm corosync reload`;
  const text = `Addresses of this host, one for each link (peer addresses: ${cluster.addresses.join(', ')}${advice})`;
  const check = (answer: string): string | undefined =>
    question.check?.(answer) ??
    (answer.split(',').length === links ? undefined : `the cluster has ${links} links${advice}`);
  return [
    { ...question, text, check, isSettled: isWhole },
    ...fenceQuestions(node, cluster.known, answers),
  ];
}

function addressQuestion(host: readonly HostAddress[], found: readonly string[]): SetupQuestion {
  return {
    option: 'address',
    text: 'Addresses for cluster communication, one per network, separated by commas',
    proposal: found.length === 0 ? undefined : found.join(','),
    check: (answer) => {
      const given = answer.split(',');
      const twice = given.find((each, index) =>
        given.slice(0, index).some((before) => isSameAddress(before, each)),
      );
      // Two links that use the same cable would fail together.
      if (twice !== undefined)
        return `${twice} is listed twice; each link needs a different address`;
      const strange = given.find((each) => !isOfHost(host, each));
      if (strange === undefined) return undefined;
      const known = proposeRingAddresses(host).map(({ address, name }) => `${address} (${name})`);
      return `${strange} is not an address of this host; available addresses: ${known.join(', ') || 'none yet'}`;
    },
  };
}

/** Returns whether the address is local. All of 127.0.0.0/8 counts as local, for nodes that share one machine. */
function isOfHost(host: readonly HostAddress[], address: string): boolean {
  return address.startsWith('127.') || host.some((each) => isSameAddress(each.address, address));
}

export function fenceQuestions(
  node: string,
  known: SetupAnswers,
  answers: SetupAnswers,
): readonly SetupQuestion[] {
  const kind = fenceKindNamed(answers['fence']);
  return [
    {
      option: 'fence',
      text: `How can ${node} be powered off if it hangs?`,
      proposal: known['fence'],
      choices: FENCE_KIND_NAMES.map((word) => ({ word, help: FENCE_KINDS[word].help })),
    },
    ...(kind?.questions(node, known, answers) ?? []),
  ];
}
