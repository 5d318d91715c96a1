/**
 * Compares the parser with the recorded verdicts of `corosync -t`. All verdicts match; the tables below list
 * Holdfast's additional messages.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import t from 'tap';
import { GOLDEN } from '@holdfast/base/test/needs.js';
import {
  describeConfFault,
  type ConfExternalNeeds,
  confExternalNeeds,
  parseCorosyncConf,
} from '@holdfast/corosync-conf';

const GIVEN = 'corosync-verdicts.json';

type Case = { readonly id: string; readonly conf: string; readonly rc: number };

/** Files that parse as in Corosync, but with which the daemon refuses to start, and the expected error. */
const REFUSED: Readonly<Record<string, RegExp>> = {
  'coro-unknown-totem-key': /totem\.tokenn is not a known key in totem; did you mean "token"\?/,
  'coro-unknown-section': /quorumm is not a known top-level section; did you mean "quorum"\?/,
  'coro-dup-addr': /ring0_addr "127\.0\.0\.1" is already used by the node on line/,
  'coro-two_node-3-nodes': /quorum\.two_node requires two nodes/,
  'coro-qdevice-atb': /quorum\.device and auto_tie_breaker are mutually exclusive/,
  'coro-qdevice-two_node': /quorum\.device and two_node are mutually exclusive/,
};

/** Files that both Corosync and Holdfast accept, and the expected warning. */
const WARNED: Readonly<Record<string, RegExp>> = {
  'coro-two_node-atb': /quorum\.two_node is overridden by auto_tie_breaker/,
  'coro-expected-votes-zero': /quorum\.expected_votes "0" is treated as unset/,
  'coro-nodeid-zero': /nodeid is 0, which means unset/,
  'coro-missing-nodeid': /nodeid is missing: 2130706434 is derived from the address/,
  'coro-consensus-too-small': /totem\.consensus "1000" is less than 1\.2 × token/,
  'coro-duplicate-key': /totem\.cluster_name was already set on line 3/,
  'coro-seed-s4': /bindnetaddr "127\.0\.0\.0" is ignored: the addresses in nodelist/,
};

/** The exact messages for errors that Corosync reports with a line number. */
const SAID: Readonly<Record<string, string>> = {
  'coro-token-text':
    'cc.conf:4: totem.token "fast" is not a whole number from 0 to 4294967295; use digits only.',
  'coro-port-too-big':
    'cc.conf:6: totem.interface.mcastport "70000" is not a whole number from 0 to 65535; use digits only.',
  'coro-no-colon':
    'cc.conf:2: "version 2" is not "section {", "key: value" or "}"; add a colon after the key.',
  'coro-extra-close':
    'cc.conf:22: unmatched closing brace; remove it, or add the missing "section {" above.',
  'coro-unclosed-brace':
    'cc.conf:20: quorum has no closing brace: the section starts on line 18; add a line with } at the end of the section.',
  'coro-ip-version-bad':
    'cc.conf:4: totem.ip_version "ipv5" is not a valid value (ipv4, ipv6, ipv4-6, ipv6-4); did you mean "ipv4"?',
};

/** Emulates the host on which the verdicts were recorded: it resolves only localhost and has no key file. */
function isThere({ names, key }: ConfExternalNeeds): boolean {
  return names.every(({ name }) => name === 'localhost') && (key === undefined || key.inline);
}

function casesIn(path: string): readonly Case[] {
  return JSON.parse(readFileSync(path, 'utf8')) as Case[];
}

/** Returns whether the file passes the checks that `corosync -t` also performs, and any errors. */
function verdict(conf: string): { readonly isAccepted: boolean; readonly said: string } {
  const result = parseCorosyncConf(conf, 'cc.conf');
  const said = result.ok ? '' : result.fault.map(describeConfFault).join('\n');
  return { isAccepted: result.ok && isThere(confExternalNeeds(result.value)), said };
}

void t.test('golden files are accepted or rejected as by Corosync', (t) => {
  const cases = casesIn(join(GOLDEN, 'corosync.json'));
  t.ok(cases.length > 30, `${cases.length} files`);
  for (const { id, conf, rc } of cases) {
    const { isAccepted, said } = verdict(conf);
    t.equal(isAccepted, rc === 0, `${id}: ${said}`);
  }
  t.end();
});

void t.test('recorded cases are accepted or rejected as by Corosync', (t) => {
  for (const { id, conf, rc } of casesIn(join(GOLDEN, GIVEN))) {
    const { isAccepted, said } = verdict(conf);
    t.equal(isAccepted, rc === 0, `${id}: ${said}`);
    const result = parseCorosyncConf(conf, 'cc.conf');
    const refusal = REFUSED[id];
    const refusals = result.ok ? result.value.refusals.map(describeConfFault) : [];
    t.equal(refusals.length > 0, refusal !== undefined, `${id}: ${refusals.join(' ')}`);
    if (refusal !== undefined) t.match(refusals, [refusal], id);
    const wording = SAID[id];
    if (wording !== undefined) t.match(said.split('\n'), [wording], id);
    const doubt = WARNED[id];
    if (doubt !== undefined) {
      t.ok(
        result.ok && result.value.warnings.map(describeConfFault).some((one) => doubt.test(one)),
        id,
      );
    }
  }
  t.end();
});

void t.test('every listed exception refers to an existing recorded case', (t) => {
  const ids = new Set(casesIn(join(GOLDEN, GIVEN)).map(({ id }) => id));
  for (const id of [REFUSED, WARNED, SAID].flatMap((table) => Object.keys(table))) {
    t.ok(ids.has(id), id);
  }
  t.end();
});
