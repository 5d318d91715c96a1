import assert from 'node:assert/strict';
import t from 'tap';
import { isRedirectingScript } from '#src/systemd/node-units.js';
import { unitsTimeoutMs } from '#src/systemd/unit-family.js';
import {
  parseUnitProperties,
  relatedUnitNames,
  type UnitProperties,
} from '#src/systemd/unit-properties.js';

function unit(state: string, text: string): UnitProperties {
  const parsed = parseUnitProperties(
    'a.service',
    `LoadState=loaded\nActiveState=${state}\n${text}`,
  );
  assert(parsed !== undefined);
  return parsed;
}

void t.test("an operation's timeout covers every step that systemd times", (t) => {
  for (const [task, state, text, seconds] of [
    ['stop', 'active', 'TimeoutStopUSec=1min 30s', 110],
    ['stop', 'active', 'TimeoutStopUSec=1min 30s\nExecStop={}', 200],
    ['stop', 'active', 'TimeoutStopUSec=500ms\nExecStop={}\nExecStop={}\nExecStopPost={}', 22],
    ['stop', 'active', 'TimeoutStopUSec=infinity\nExecStop={}', 620],
    ['stop', 'active', 'TimeoutStopUSec=1month 2d', 620],
    ['stop', 'active', 'TimeoutUSec=1.500000s', 21.5],
    ['stop', 'active', '', 20],
    ['stop', 'inactive', 'TimeoutStopUSec=1h', 20],
    ['start', 'failed', 'TimeoutStartUSec=1min\nExecStartPre={}\nExecStart={}', 140],
    ['start', 'active', 'TimeoutStartUSec=infinity', 20],
  ] as const)
    t.equal(unitsTimeoutMs([unit(state, text)], task), seconds * 1000, JSON.stringify(text));
  t.end();
});

void t.test('lists of units are unquoted, and templates are left out', (t) => {
  const names = relatedUnitNames(
    unit('active', 'Wants="a\\\\x2db.mount" -.mount c@.service'),
    'Wants',
  );
  t.same(names, ['-.mount', 'a\\x2db.mount']);
  t.end();
});

void t.test('an init script counts as a unit only if it redirects every action', (t) => {
  const library = '. /lib/lsb/init-functions';
  for (const [text, expected] of [
    [`${library}\ncase "$1" in`, true],
    ['#!/usr/bin/env /lib/init/init-d-script', true],
    [`# ${library}\ncase "$1" in`, false],
    [`case $1 in start) ${library}`, false],
    [`SYSTEMCTL_SKIP_REDIRECT=1\n${library}`, false],
  ] as const)
    t.equal(isRedirectingScript(text), expected, JSON.stringify(text));
  t.end();
});
