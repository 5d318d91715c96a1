/** Valid inputs for the fuzzer to mutate: every kind of object that the shell supports, and a corosync.conf. */

export const SHELL_LINES: readonly string[] = [
  'node 1: haone attributes rack=left utilization cpu=4',
  'node 2: hatwo',
  'node far:remote attributes zone="b c"',
  'primitive web ocf:heartbeat:Dummy params fake="1 2" op monitor interval=10s timeout=20s OCF_CHECK_LEVEL=10 meta priority=1',
  "primitive b ocf:heartbeat:Delay description='it is' params rule #uname eq haone startdelay=1 params startdelay=2",
  'primitive c ocf:pacemaker:Dummy operations $id=o op start interval=0 timeout=9 op_params p=1 op_meta q=2',
  'primitive d stonith:fence_apc_snmp params ip=192.0.2.1 pcmk_host_map="haone:1;hatwo:2"',
  'rsc_template t ocf:heartbeat:Dummy utilization cpu=1',
  'primitive e @t params $n:fake=1',
  'primitive f stonith:fence_ipmilan params ip=192.0.2.2 pcmk_host_list=haone',
  'primitive h Dummy params @n',
  'group g web b meta target-role=Started',
  'clone k c meta interleave=true promotable=true',
  'bundle u docker image=x replicas=2 network ip-range-start=192.0.2.9 port-mapping id=p port=80 storage storage-mapping id=s source-dir=/a target-dir=/b primitive e',
  'location l1 g 100: haone',
  'location l2 /d.*/ role=Started rule -inf: not_defined ping or ping number:lte 0',
  'location l3 { web b } resource-discovery=never inf: haone',
  'location l4 d rule date spec hours=9-16 weekdays=1-5',
  'colocation c1 inf: k:Promoted g',
  'colocation c2 100: ( web b ) [ c d ] node-attribute=rack',
  'order o1 Mandatory: k:promote g:start symmetrical=false',
  'order o2 Serialize: web ( b c sequential=true ) d',
  'rsc_ticket r1 ticketA: k:Promoted g loss-policy=fence',
  'property cib-bootstrap-options: stonith-enabled=false no-quorum-policy=freeze',
  'rsc_defaults resource-stickiness=100',
  'op_defaults $id=z rule date gt 2030-01-01 timeout=20s',
  'tag w: web b',
  'fencing_topology haone: d,f f hatwo: d attr:rack=1 d pattern:x.* f',
  'alert n1 /bin/true attributes x=1 select nodes attributes { a b } to { me meta timeout=5s }',
  'role r write meta:web:target-role read xpath:"//nodes" deny type:nvpair attr:x',
  'acl_target someone r',
  'monitor web:Started 30s:20s',
  'xml <primitive id="y" class="ocf" provider="p" type="T" odd="1"/>',
];

export const COROSYNC_CONF = `totem {
  version: 2
  cluster_name: ha
  secauth: off
  transport: knet
  token: 1500
  interface {
    linknumber: 0
    mcastport: 5405
  }
}

nodelist {
  node {
    ring0_addr: 127.0.0.11
    name: haone
    nodeid: 1
  }
  node {
    ring0_addr: 127.0.0.12
    name: hatwo
    nodeid: 2
  }
}

quorum {
  provider: corosync_votequorum
  two_node: 1
  wait_for_all: 1
}
`;
