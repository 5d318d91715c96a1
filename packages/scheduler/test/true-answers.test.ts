/**
 * Tests explanations in which the first recorded cause is incomplete, or the obvious command would not fix the
 * problem.
 */
import {
  colocation,
  DB_FIRST,
  has,
  location,
  online,
  standby,
  STOPPED_DB,
  WEB_AND_DB,
  proveAnswers,
} from './support/answered.js';
import { group, meta, primitive, RUNS, STOPPED } from './support/cluster.js';

proveAnswers([
  {
    why: 'behind an order, all that stops the other is told',
    about: 'web',
    shape: {
      resources: STOPPED_DB,
      constraints: DB_FIRST + location('never', 'db', 'haone', '-INFINITY'),
      nodes: { haone: has({ db: STOPPED, web: RUNS }) },
    },
    answer: [
      'web runs on haone; it will stop',
      '  it cannot run: order db-first: it starts after db; constraint never; target-role=Stopped for db',
      'Fix: crm configure delete never; crm resource start db',
    ],
    all: ['    web_stop_0 haone: it cannot run'],
  },
  {
    why: 'a member is stopped by its ban, not by its group',
    about: 'g',
    shape: {
      resources: group('g', ['ip', 'web']),
      constraints:
        location('never', 'web', 'hatwo', '-INFINITY') +
        location('only', 'ip', 'haone', '-INFINITY'),
      nodes: { haone: online, hatwo: online },
    },
    answer: [
      'g is stopped; it will start on hatwo',
      '  web cannot run: constraint never',
      'Fix: crm configure delete never',
    ],
    all: ['    ip: on hatwo', '    web: stopped: constraint never'],
  },
  {
    why: 'where it runs nowhere, every node has its reason, and `there` has a name',
    about: 'web',
    shape: {
      resources: primitive('web'),
      nodes: { haone: has({}, { 'fail-count-web#start_0': 'INFINITY' }), hatwo: standby },
    },
    answer: [
      'web is stopped',
      '  it cannot run: fail-count INFINITY of web on haone',
      '  not on hatwo: hatwo is on standby',
      'Fix: crm resource cleanup web haone',
    ],
  },
  {
    why: 'a colocation in a set goes by the id of its constraint',
    about: 'web',
    shape: {
      resources: WEB_AND_DB,
      constraints:
        '<rsc_colocation id="together" score="INFINITY"><resource_set id="set"><resource_ref id="db"/><resource_ref id="web"/></resource_set></rsc_colocation>',
      nodes: { haone: has({ db: RUNS, web: RUNS }), hatwo: online },
    },
    answer: [
      'web runs on haone',
      '  not on hatwo: colocation together with db, which is on haone',
      'To have it on hatwo: crm resource move db hatwo',
    ],
  },
  {
    why: 'what it must be with is let onto the node before it is moved',
    about: 'web',
    shape: {
      resources: WEB_AND_DB,
      constraints: colocation('web', 'db') + location('never', 'db', 'hatwo', '-INFINITY'),
      nodes: { haone: has({ db: RUNS, web: RUNS }), hatwo: online },
    },
    answer: [
      'web runs on haone',
      '  not on hatwo: colocation web-with-db with db, which is on haone',
      'To have it on hatwo: crm configure delete never; crm resource move db hatwo',
    ],
  },
  {
    why: 'where another resource would be is not told as a fact',
    about: 'web',
    shape: {
      resources: WEB_AND_DB,
      constraints:
        colocation('web', 'db', 'score="-INFINITY"') +
        location('likes', 'db', 'hatwo', 'INFINITY') +
        location('never', 'db', 'haone', '-INFINITY'),
      nodes: { haone: has({ web: RUNS }), hatwo: standby },
    },
    answer: [
      'web runs on haone',
      '  not on hatwo: hatwo is on standby; colocation web-with-db with db, which would be there',
      'To have it on hatwo: crm node online hatwo; crm configure delete web-with-db; crm resource move web hatwo',
    ],
  },
  {
    why: 'a score is lower by what speaks against the node, not by what both have',
    about: 'web',
    shape: {
      resources: primitive('web'),
      constraints:
        '<rsc_location id="anywhere" rsc="web"><rule id="r" score="100"><expression id="e" attribute="#uname" operation="defined"/></rule></rsc_location>' +
        location('rather-not', 'web', 'hatwo', '-30'),
      nodes: { haone: has({ web: RUNS }), hatwo: online },
    },
    answer: [
      'web runs on haone',
      '  not on hatwo: its score there is lower (70 vs. 100): constraint rather-not',
      'To have it on hatwo: crm resource move web hatwo',
    ],
  },
  {
    why: 'a move alone does not beat an infinite stickiness',
    about: 'web',
    shape: {
      resources: primitive('web', meta('web', { 'resource-stickiness': 'INFINITY' })),
      nodes: { haone: has({ web: RUNS }), hatwo: online },
    },
    answer: [
      'web runs on haone',
      '  not on hatwo: its score there is lower (0 vs. INFINITY): resource-stickiness=INFINITY for web',
      'To have it on hatwo: crm resource ban web haone; crm resource move web hatwo',
    ],
  },
  {
    why: 'a command that is not enough says so',
    about: 'db',
    shape: { quorate: false, resources: STOPPED_DB, nodes: { haone: online } },
    answer: [
      'db is stopped',
      '  it cannot run: target-role=Stopped for db; this partition does not have quorum, and no-quorum-policy=stop',
      'Partial fix: crm resource start db',
    ],
  },
  {
    why: 'no cleanup is offered where nothing has failed',
    about: 'web',
    shape: {
      resources: primitive('web', meta('web', { 'multiple-active': 'block' })),
      nodes: { haone: has({ web: RUNS }), hatwo: has({ web: RUNS }) },
    },
    answer: [
      'web runs on haone and hatwo',
      '  the cluster does not manage it: multiple-active=block for web',
      'Fix: crm resource meta web set multiple-active stop_start',
    ],
  },
  {
    why: 'the shell cannot name what is no longer configured',
    about: 'old',
    shape: { nodes: { haone: has({ old: ['start 0', 'stop 1'] }) } },
    answer: [
      'old runs on haone',
      '  the cluster does not manage it: old_stop_0 failed on haone, and recovery is blocked until an administrator intervenes',
      'Fix: crm resource cleanup',
    ],
  },
  {
    why: 'what a template says is not undone on the clone',
    about: 'web',
    shape: {
      resources: `<template id="t" class="ocf" provider="heartbeat" type="Dummy">${meta('t', { 'target-role': 'Stopped' })}</template><clone id="webs"><primitive id="web" template="t"/></clone>`,
      nodes: { haone: online },
    },
    answer: [
      'webs is stopped',
      '  it cannot run: target-role=Stopped for web',
      'Fix: crm resource meta web set target-role Started',
    ],
  },
  {
    why: 'the stopped group is started, not its member',
    about: 'g',
    shape: {
      resources: group('g', ['ip', 'web'], meta('g', { 'target-role': 'Stopped' })),
      nodes: { haone: online },
    },
    answer: [
      'g is stopped',
      '  it cannot run: target-role=Stopped for g',
      'Fix: crm resource start g',
    ],
  },
  {
    why: 'of a group, only the member that is not managed is left alone',
    about: 'g',
    shape: {
      resources: `<group id="g">${primitive('ip')}${primitive('web', meta('web', { 'is-managed': 'false' }))}</group>`,
      nodes: { haone: has({ ip: RUNS, web: RUNS }) },
    },
    answer: [
      'g runs on haone',
      '  the cluster does not manage web: is-managed=false for web',
      'Fix: crm resource manage web',
    ],
  },
  {
    why: 'a frozen partition still moves what runs',
    about: 'web',
    shape: {
      quorate: false,
      properties: { 'stonith-enabled': 'false', 'no-quorum-policy': 'freeze' },
      resources: primitive('web'),
      nodes: { haone: has({ web: RUNS }), hatwo: has({ web: STOPPED }) },
    },
    answer: [
      'web runs on haone',
      '  not on hatwo: same score as haone, where it is already running',
      'To have it on hatwo: crm resource move web hatwo',
    ],
  },
]);
