/**
 * Five troubleshooting scenarios. In each, the operator queries the cluster and runs the suggested command, after
 * which the cluster must be healthy again.
 */
import assert from 'node:assert/strict';
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { OperatorSession } from './session.ts';

export type Scene = {
  readonly title: string;
  readonly play: (session: OperatorSession) => Promise<void>;
};

/** Configures the cluster with a sticky resource `web` on hatwo. haone wins a split because fencing it is delayed. */
export async function configurePair(session: OperatorSession): Promise<void> {
  await session.waitFor('haone', 'crm status', /Online: \[ haone hatwo \]/);
  const pdu = `ip=${session.pair.pduAddress} community=private`;
  const script = [
    'property stonith-max-attempts=2',
    'rsc_defaults resource-stickiness=100',
    `primitive fence-haone stonith:fence-pdu params pcmk_host_map=haone:1 pcmk_delay_base=5s ${pdu}`,
    `primitive fence-hatwo stonith:fence-pdu params pcmk_host_map=hatwo:2 ${pdu}`,
    'location fence-haone-on-hatwo fence-haone 50: hatwo',
    'location fence-hatwo-on-haone fence-hatwo 50: haone',
    'primitive web ocf:shop:web op monitor interval=10s op stop on-fail=block',
    'location web-prefers-hatwo web 50: hatwo',
  ];
  const done = await session.run('haone', `crm configure <<END\n${script.join('\n')}\ncommit\nEND`);
  assert.equal(done.code, 0, done.text);
  await session.seeAllWell('hatwo');
}

const RECOVERED = /web\s.*Started haone/;
const STEPS = /noticed (\S+) s, agreed (\S+) s, fenced (\S+) s, started (\S+) s/;

async function pullPlug(session: OperatorSession): Promise<void> {
  const { pair } = session;
  pair.enableAtBoot('hatwo', false);
  session.tell('the power cord of hatwo is unplugged');
  const pulledAtMs = Date.now();
  await pair.plugPower('hatwo', false);
  await session.waitFor('haone', 'crm status', RECOVERED);
  await session.status('haone', /hatwo is offline: it was fenced/);
  await session.explain('haone', 'failover', /web recovered on haone/, STEPS);
  await checkFailoverTime(session, pulledAtMs);
  const answer = await session.explain(
    'haone',
    'fence',
    /stopped responding/,
    /by haone using fence-hatwo/,
  );
  session.tell('power to hatwo is restored; holdfastd is not enabled at boot on that node');
  await pair.plugPower('hatwo', true);
  await session.follow(answer, 'Fix');
  await session.showAllWell('haone');
}

/** A node holds an idle token for up to 200 ms, and pulling the cord also takes a moment. */
const TOLERANCE_MS = 500;

/**
 * Checks the reported failover time against two times that the cluster does not know: when the cord was pulled and
 * when the agent created its state file.
 */
async function checkFailoverTime(session: OperatorSession, pulledAtMs: number): Promise<void> {
  const { steps } = JSON.parse(
    (await session.run('haone', 'crm explain failover --json')).text,
  ) as { steps: { ms: number }[] };
  const toldMs = steps.reduce((sum, { ms }) => sum + ms, 0);
  const seenMs = statSync(join(session.pair.rootOf('haone'), 'run/web.state')).mtimeMs - pulledAtMs;
  assert.ok(
    Math.abs(toldMs - seenMs) < TOLERANCE_MS,
    `the steps add up to ${toldMs} ms, and it took ${seenMs} ms`,
  );
}

async function cutLink(session: OperatorSession): Promise<void> {
  session.tell('the cluster cable of hatwo is unplugged; both nodes can still reach the PDU');
  session.pair.plugRingCable('hatwo', false);
  await session.waitFor('haone', 'crm status', RECOVERED);
  await session.waitFor('hatwo', 'crm status', /waiting for its network/);
  await session.status('haone', /hatwo is offline: it was fenced/);
  const answer = await session.explain('haone', 'hatwo', /no response on link 0/);
  session.tell('hatwo is powered on, so the second suggestion applies');
  const there = await session.follow(answer, 'Or', { code: 102 });
  assert.match(there.text, /eth0 on hatwo .* has no carrier\nFix: reconnect eth0/);
  session.tell('the cable is reconnected');
  session.pair.plugRingCable('hatwo', true);
  await session.seeAllWell('haone');
  await session.explain(
    'hatwo',
    'fence',
    /hatwo was fenced \(reboot\).*now a cluster member/,
    /by haone using fence-hatwo/,
  );
  await session.explain('hatwo', 'quorum', /has quorum/);
  await session.showAllWell('haone');
}

async function breakFenceDevice(session: OperatorSession): Promise<void> {
  const { pair } = session;
  pair.enableAtBoot('hatwo', false);
  session.tell('the PDU stops responding, and then hatwo loses power');
  await pair.silencePdu(true);
  await pair.plugPower('hatwo', false);
  // The other fence device also fails to start, and each such change triggers another fencing attempt.
  await session.waitFor(
    'haone',
    'crm status',
    /stopped retrying and will not try again until its state changes\n[^]*start operation of fence-haone failed/,
  );
  await session.status('haone', /hatwo is not confirmed off, so web cannot be recovered/);
  const answer = await session.explain('haone', 'web', /fence-hatwo: /, /crm fence confirm hatwo/);
  session.tell('the PDU is restarted');
  await pair.silencePdu(false);
  assert.equal((await session.follow(answer, 'Fix')).text, '');
  await session.waitFor('haone', 'crm status', RECOVERED);
  await session.explain('haone', 'failover', STEPS, /failed fencing attempt/);
  const rest = await session.explain('haone', 'hatwo', /hatwo is offline/);
  session.tell('power to hatwo is restored');
  await pair.plugPower('hatwo', true);
  await session.follow(rest, 'Fix');
  await session.waitFor(
    'haone',
    'crm status',
    /Online: \[ haone hatwo \][^]*fence-haone\s.*Started/,
  );
  await session.showAllWell('haone');
}

async function fillDisk(session: OperatorSession): Promise<void> {
  const dump = join(session.pair.rootOf('hatwo'), 'var/backups/shop.dump');
  session.tell('a backup fills /var on hatwo');
  const fill = `mkdir -p ${dirname(dump)}; cat /dev/zero >>${dump}`;
  // The daemon deletes its own history to store a change, so the backup must fill that space too. The status can report
  // a full disk before that has happened.
  const change = 'crm configure property cluster-recheck-interval=$((900 + $$))s || echo REFUSED';
  await session.waitFor('hatwo', `${fill}; ${change}`, /REFUSED/);
  await session.waitFor('hatwo', `${fill}; crm status`, /cannot write to its disk/);
  await session.type('haone', 'crm configure rsc_defaults migration-threshold=3', 1);
  await session.status('haone', /hatwo cannot write to its disk/);
  const answer = await session.explain(
    'hatwo',
    'commit',
    /by root on haone was refused/,
    /is full/,
  );
  const history = await session.run('hatwo', 'crm history events --local');
  assert.equal(history.code, 0, history.text);
  assert.match(history.text, /cannot record decisions while its disk[^]*web start on hatwo/);
  assert.match((await session.follow(answer, 'Fix')).text, /shop\.dump/);
  await session.type('hatwo', `rm ${dump}`);
  await session.seeAllWell('hatwo');
  await session.follow(await session.explain('haone', 'commit'), 'Fix');
  assert.match(
    (await session.type('hatwo', 'crm configure show | grep migration')).text,
    /migration-threshold=3/,
  );
  await session.showAllWell('hatwo');
}

async function askWhy(session: OperatorSession): Promise<void> {
  const busy = join(session.pair.rootOf('hatwo'), 'busy');
  writeFileSync(busy, '');
  session.tell('hatwo needs maintenance, but web does not move off it');
  await session.type('haone', 'crm node standby hatwo');
  await session.waitFor('haone', 'crm status', /blocked/);
  await session.status('haone', /web could not be stopped on hatwo/);
  const answer = await session.explain('haone', 'stop', /a backup still has/, /on-fail=block/);
  session.tell('the backup on hatwo is stopped');
  rmSync(busy);
  await session.follow(answer, 'Fix');
  await session.waitFor('haone', 'crm status', RECOVERED);
  session.tell('later, the administrator checks why web is not running on hatwo');
  await session.follow(await session.explain('haone', 'web', /standby/), 'To have it on hatwo');
  await session.showAllWell('hatwo');
}

export const SCENES: readonly Scene[] = [
  { title: 'A node loses power', play: pullPlug },
  { title: 'The cluster link fails', play: cutLink },
  { title: 'The fence device fails', play: breakFenceDevice },
  { title: 'A disk is full', play: fillDisk },
  { title: 'A resource does not move', play: askWhy },
];
