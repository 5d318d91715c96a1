/**
 * Tests that the Corosync tools print the same output as with a real Corosync 3.1.7 and the same configuration file.
 */
import { ok } from '@holdfast/base';
import { parseCorosyncConf } from '@holdfast/corosync-conf';
import type { ClusterStatus } from '@holdfast/ipc';
import t from 'tap';
import { type Answers, callTool } from './call.js';

const FILE = `totem {
  version: 2
  cluster_name: ft
  transport: udpu
}
nodelist {
  node {
    ring0_addr: 127.0.0.1
    name: n1
    nodeid: 1
  }
  node {
    ring0_addr: 127.0.0.2
    name: n2
    nodeid: 2
  }
}
quorum {
  provider: corosync_votequorum
  two_node: 1
  wait_for_all: 0
}`;

const read = parseCorosyncConf(FILE, 'corosync.conf');
if (!read.ok) throw new Error('the test writes no corosync.conf');
const conf = read.value;

const STATUS: ClusterStatus = {
  cluster: 'ft',
  node: 'n1',
  lost: [],
  quorumSinceMs: 0,
  disks: [],
  nodeId: 1,
  version: '0.1.0',
  dc: 'n1',
  ring: { id: '1.5', state: 'operational', members: ['n1'], addresses: [], links: [] },
  quorum: {
    quorate: true,
    totalVotes: 1,
    expectedVotes: 2,
    needed: 1,
    flags: ['2Node', 'Quorate'],
    waitingFor: [],
    strangers: [],
    device: null,
  },
  controller: 'idle',
  warnings: [],
  counters: {},
};

function answers(status: ClusterStatus = STATUS): Answers {
  return { 'conf.read': () => conf, 'cluster.status': () => ok(status) };
}

const MEMBERS = `Membership information
----------------------
    Nodeid      Votes Name
         1          1 n1 (local)
`;

void t.test('quorumtool', (t) => {
  const { code, stdout } = callTool('corosync-quorumtool -s', answers());
  t.equal(code, 0);
  t.equal(
    stdout.replace(/^Date: .*$/m, 'Date:'),
    `Quorum information
------------------
Date:
Quorum provider:  corosync_votequorum
Nodes:            1
Node ID:          1
Ring ID:          1.5
Quorate:          Yes

Votequorum information
----------------------
Expected votes:   2
Highest expected: 2
Total votes:      1
Quorum:           1  
Flags:            2Node Quorate 

${MEMBERS}`,
  );
  t.equal(callTool('corosync-quorumtool -l', answers()).stdout, `\n${MEMBERS}`);
  t.match(
    callTool('corosync-quorumtool -lp', answers()).stdout,
    /\n {9}1 {10}1 {9}NR n1 \(local\)\n$/,
  );
  t.match(
    callTool('corosync-quorumtool -lH', answers()).stdout,
    /\n0x00000001 {10}1 n1 \(local\)\n$/,
  );
  t.match(
    callTool('corosync-quorumtool -li', answers()).stdout,
    /\n {9}1 {10}1 127\.0\.0\.1 \(local\)\n$/,
  );
  t.end();
});

void t.test('the exit code indicates missing quorum', (t) => {
  const quorum = { ...STATUS.quorum, quorate: false, needed: 2 };
  const { code, stdout } = callTool('corosync-quorumtool', answers({ ...STATUS, quorum }));
  t.equal(code, 2);
  t.match(stdout, /^Quorate: {10}No\n[^]*^Quorum: {11}2 Activity blocked$/m);
  t.end();
});

void t.test('cmapctl', (t) => {
  const rows: readonly (readonly [line: string, code: number, stdout: string])[] = [
    ['totem.cluster_name', 0, 'totem.cluster_name (str) = ft\n'],
    ['-g totem.cluster_name', 0, 'totem.cluster_name (str) = ft\n'],
    ['nodelist.node.1.ring', 0, 'nodelist.node.1.ring0_addr (str) = 127.0.0.2\n'],
    ['runtime.members.1.ip', 0, 'runtime.members.1.ip (str) = r(0) ip(127.0.0.1) \n'],
    ['runtime.members.2.status', 0, 'runtime.members.2.status (str) = left\n'],
    [
      'quorum',
      0,
      'quorum.provider (str) = corosync_votequorum\nquorum.two_node (u8) = 1\nquorum.wait_for_all (u8) = 0\n',
    ],
    ['nosuch', 1, ''],
    ['-g nosuch', 1, ''],
    ['-s totem.token u32 9', 1, ''],
  ];
  for (const [line, code, stdout] of rows) {
    const end = callTool(`corosync-cmapctl ${line}`, answers());
    t.same([end.code, end.stdout], [code, stdout], line);
  }
  t.end();
});
