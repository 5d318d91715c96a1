/** Proposes the other networks that the two nodes of a new pair share as further links. */
import { setTimeout as sleep } from 'node:timers/promises';
import { fail, monotonicNow, ok, type Result, shellLine } from '@holdfast/base';
import {
  type HostAddress,
  type SetupQuestion,
  type SharedNetwork,
  unusedSharedNetworks,
} from '@holdfast/bootstrap';
import { callDaemonFromShell, type CrmShell } from '../../../../core/shell.ts';
import { askExpiring, GIVEN_UP } from '../../../../core/questions/questions.ts';
import type { AdmissionAnswers } from './admission.ts';

type Cluster = AdmissionAnswers['look'];

export type LinkChoice = {
  readonly added: readonly SharedNetwork[];
  /** The networks about which the user could not be asked, or did not answer. */
  readonly offered: readonly SharedNetwork[];
};

export type JoiningHost = {
  readonly addresses: readonly HostAddress[];
  /** Its addresses on the cluster's present links. */
  readonly links: readonly string[];
  /** Whether an option has named them. */
  readonly isExplicit: boolean;
};

/** A link comes up within two pings. */
const LINK_MS_MAX = 5000;
const POLL_MS = 200;
const UNANSWERED = '';

/** A larger cluster needs the addresses of all nodes, so it gets no proposal. */
export async function chooseLinks(
  shell: CrmShell,
  { node, nodes, networks }: Cluster,
  host: JoiningHost,
): Promise<Result<LinkChoice, readonly string[]>> {
  const shared =
    nodes.length === 1 ? unusedSharedNetworks(host.addresses, networks, host.links) : [];
  if (host.isExplicit || shell.io.ask === undefined) return ok({ added: [], offered: shared });
  const added: SharedNetwork[] = [];
  for (const [index, network] of shared.entries()) {
    const answer = await askExpiring(shell, linkQuestion(node, network), UNANSWERED);
    if (answer === undefined) return fail([GIVEN_UP]);
    if (answer === UNANSWERED) return ok({ added, offered: shared.slice(index) });
    if (/^y/i.test(answer)) added.push(network);
  }
  return ok({ added, offered: [] });
}

function linkQuestion(node: string, { own, peer }: SharedNetwork): SetupQuestion {
  return {
    option: own.address,
    text: `${node} (${peer.address}) and this host (${own.address} on ${own.name}) share another network. Use it as a link too?`,
    proposal: 'yes',
    check: (answer) => (/^(y|yes|n|no)$/i.test(answer) ? undefined : 'enter yes or no'),
  };
}

/** Returns the commands that add the networks as links, or an empty string if there are none. */
export function linkAdvice(peer: string, node: string, offered: readonly SharedNetwork[]): string {
  if (offered.length === 0) return '';
  const commands = offered.map((each) =>
    shellLine(
      'crm',
      'corosync',
      'link',
      'add',
      `${peer}=${each.peer.address}`,
      `${node}=${each.own.address}`,
    ),
  );
  const names = offered.map(({ own }) => own.name).join(' and ');
  return `
The nodes are also connected through ${names}. With another link, a failed cable or switch does not separate them.
Add it before you set up a service, so that the replication can avoid the clients' network:

    ${[...commands, 'crm corosync push', 'crm corosync reload'].join(' && ')}
`;
}

/** Returns a risk for each new link that does not come up. Two hosts may use one subnet on networks that are not connected. */
export async function deadLinkRisks(
  shell: CrmShell,
  added: readonly SharedNetwork[],
): Promise<readonly string[]> {
  if (added.length === 0) return [];
  const end = monotonicNow() + LINK_MS_MAX;
  for (;;) {
    const status = await callDaemonFromShell(shell, 'cluster.status', {});
    const dead = (status.ok ? status.value.ring.links : []).filter(
      ({ state, address }) => state !== 'up' && added.some(({ peer }) => peer.address === address),
    );
    if (dead.length === 0 || monotonicNow() > end)
      return dead.map(
        ({ link, node, address }) =>
          `link ${link} does not reach ${node} at ${address}: check its cable and the firewall, or run crm corosync link remove ${link} && crm corosync push && crm corosync reload`,
      );
    await sleep(POLL_MS);
  }
}
