/**
 * Sets up a two-node cluster with heuristics, using the commands in docs/operate/racks-and-sites.md, and then partitions it.
 */
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { makeThreeHosts } from '@holdfast/harness/three-hosts.js';
import { firedAt } from '@holdfast/harness/watchdog.js';
import type { ArbiterVerdict } from './rows.ts';

const FIRST_PAIR = "init and join; cut while haone's heuristics fail";

/**
 * Runs the scenario with TLS and the default timeouts. If `isQnetd` is set, uses Debian's corosync-qnetd instead of
 * `holdfast arbiter`.
 */
export async function judgeFirstPair(isQnetd: boolean): Promise<ArbiterVerdict> {
  const hosts = await makeThreeHosts();
  const { addressOf, must, run, cluster } = hosts;
  const says = async (node: 'haone' | 'hatwo', line: string, words: RegExp): Promise<void> => {
    await eventuallyValue(
      `on ${node}, ${line} prints ${String(words)}`,
      () => run(node, line),
      ({ out }) => words.test(out),
    );
  };
  try {
    if (isQnetd) await hosts.startQnetd('req');
    else await hosts.startArbiter();
    await hosts.serveSsh('haone', 'third');
    const heuristics = `--qdevice-heuristics "/usr/bin/test ! -e $HOLDFAST_ROOT/unwell"`;
    const arbitrator = `--qnetd-hostname ${addressOf('third')} ${heuristics}`;
    await must('haone', `crm cluster init --node haone --fence watchdog ${arbitrator}`);
    await must('haone', 'crm configure primitive shop ocf:holdfast:dummy');
    // Wait for the start, because stickiness only applies to a running resource.
    await says('haone', 'crm explain shop', /shop runs on haone/);
    await must('hatwo', `crm cluster join ${addressOf('haone')} --node hatwo`);
    await says('hatwo', 'crm corosync status qdevice', /Response: +yes/);
    await says('hatwo', 'crm explain shop', /shop runs on haone/);
    await must('haone', 'crm verify && touch "$HOLDFAST_ROOT/unwell"');
    hosts.cut(['haone', 'hatwo']);
    await eventuallyValue(
      'haone is reset',
      () => firedAt(cluster.node('haone')),
      (seen) => seen !== undefined,
    );
    const isEarly = /shop runs on hatwo/.test((await run('hatwo', 'crm explain shop')).out);
    await says('hatwo', 'crm explain shop', /shop runs on hatwo/);
    return {
      name: FIRST_PAIR,
      survivors: [2],
      faults: isEarly ? ['shop moved before the reset'] : [],
    };
  } catch (cause) {
    return { name: FIRST_PAIR, survivors: [], faults: [String(cause)] };
  } finally {
    hosts.close();
  }
}
