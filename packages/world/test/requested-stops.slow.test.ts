/** A stop that a request has caused does not count toward the fencing limit, but no request covers a loop. */
import { assert } from '@holdfast/base';
import {
  changeSection,
  formatCibVersion,
  parseXml,
  readCibVersion,
  withChildren,
} from '@holdfast/cib';
import { fenceLimitWarnings } from '@holdfast/controller';
import type { Host } from '@holdfast/world';
import t from 'tap';
import { type LoopSite, loopSite, metaXml, serviceXml } from './support/fence-loops.ts';

/** Long enough for two fencing operations and reboots. */
const ROUND_MS = 180_000;
const REPORT = serviceXml('report');
const NOT_STICKY = metaXml('resource-stickiness', '0');
const PREFERS_HATWO = '<rsc_location id="l" rsc="report" node="hatwo" score="500"/>';

function brokenStop(...given: Parameters<typeof loopSite>): LoopSite {
  const site = loopSite(...given);
  site.world.agentFaults.add({
    task: 'stop',
    resource: 'report',
    effect: 'fails',
    times: Infinity,
  });
  return site;
}

function ownerOf({ world }: LoopSite): Host {
  const owner = world.hosts.find(({ services }) => services.running().includes('report'));
  assert(owner !== undefined, 'report runs');
  return owner;
}

function warningsOf({ world }: LoopSite): readonly string[] {
  return world.hosts.flatMap(({ daemon }) =>
    daemon === undefined ? [] : fenceLimitWarnings(daemon.node.controller),
  );
}

/** Replaces the element with the given ID, or deletes it if `xml` is empty. */
function put({ world }: LoopSite, section: 'resources' | 'constraints', id: string, xml: string) {
  const host = world.hosts.find(({ daemon }) => daemon?.node.quorum.isQuorate);
  const parsed = parseXml(`<list>${xml}</list>`);
  assert(host?.daemon !== undefined && parsed.ok, 'the change can be made');
  const { root } = host.daemon.node.controller.store;
  host.request(`put ${world.now()}`, {
    kind: 'replace-configuration',
    base: formatCibVersion(readCibVersion(root)),
    root: changeSection(root, section, (old) =>
      withChildren(old, [
        ...old.children.filter((each) => each.kind !== 'element' || each.attributes['id'] !== id),
        ...parsed.value.children,
      ]),
    ),
    user: 'root',
  });
}

function setAttribute(host: Host, name: string, value: string, lifetime: 'forever' | 'reboot') {
  const node = host.name;
  host.request(value, { kind: 'set-attribute', node, name, value, lifetime, user: 'root' });
}

type Request = (site: LoopSite, round: number) => void;

const standby: Request = (site) => {
  const owner = ownerOf(site);
  setAttribute(owner, 'standby', 'on', 'forever');
  site.world.run(ROUND_MS / 2);
  setAttribute(owner, 'standby', 'off', 'forever');
};

const standbyUntilReboot: Request = (site) => {
  setAttribute(ownerOf(site), 'standby', 'on', 'reboot');
};

const ban: Request = (site) => {
  const xml = `<rsc_location id="ban" rsc="report" node="${ownerOf(site).name}" score="-INFINITY"/>`;
  put(site, 'constraints', 'ban', xml);
  site.world.run(ROUND_MS / 2);
  put(site, 'constraints', 'ban', '');
};

const stopCluster: Request = (site) => {
  ownerOf(site).request('stop', { kind: 'stop' });
};

function replaceTemporarily(xml: string): Request {
  return (site) => {
    put(site, 'resources', 'report', xml);
    site.world.run(ROUND_MS / 2);
    put(site, 'resources', 'report', REPORT);
  };
}

function changeParameter(id: string): Request {
  return (site, round) => {
    const parameters = `<instance_attributes id="i"><nvpair id="i-c" name="command" value="${round}"/></instance_attributes>`;
    put(site, 'resources', id, serviceXml(id, undefined, parameters));
  };
}

type Case = {
  readonly name: string;
  readonly request: Request;
  readonly xml?: string;
  readonly constraints?: string;
};

const REQUESTS: readonly Case[] = [
  { name: 'standby', request: standby },
  { name: 'standby until the reboot', request: standbyUntilReboot },
  { name: 'ban and clear', request: ban },
  { name: 'cluster stop', request: stopCluster },
  { name: 'changed parameter', request: changeParameter('report') },
  {
    name: 'resource stop',
    request: replaceTemporarily(serviceXml('report', undefined, metaXml('target-role', 'Stopped'))),
  },
  { name: 'deletion', request: replaceTemporarily('') },
  {
    name: 'group member that stops last',
    request: standby,
    xml: `<group id="g">${REPORT}${serviceXml('mail')}</group>`,
  },
  {
    name: 'dependent of a changed resource',
    request: changeParameter('db'),
    xml: serviceXml('db') + REPORT,
    constraints: '<rsc_order id="after" first="db" then="report"/>',
  },
  ...Object.entries<Request>({
    standby,
    'standby until the reboot': standbyUntilReboot,
    'cluster stop': stopCluster,
    'fencing by hand': ({ haone, hatwo }) => {
      haone.request('fence', { kind: 'fence', node: hatwo.name, action: 'reboot' });
    },
  }).map(([name, request]) => ({
    name: `${name}, and the move back to a preferred node`,
    request,
    constraints: PREFERS_HATWO,
  })),
];

for (const { name, request, xml = REPORT, constraints = '' } of REQUESTS)
  void t.test(`no limit is reached: ${name}`, (t) => {
    const site = brokenStop(xml, { constraints });
    const before = site.running();
    for (let round = 0; round < 3; round += 1) {
      request(site, round);
      t.ok(site.world.run(ROUND_MS));
    }
    t.ok(site.cuts.length >= 3 && site.cuts.length <= 6, site.cuts.join());
    t.same([site.running(), warningsOf(site)], [before, []]);
    t.end();
  });

void t.test('a requested stop neither adds to a recovery nor erases it', (t) => {
  const site = brokenStop();
  const crash = (): void => {
    site.fail(['monitor'], { node: ownerOf(site).name, times: 1 });
    site.world.run(ROUND_MS);
  };
  crash();
  standby(site, 0);
  site.world.run(ROUND_MS);
  t.same([site.cuts.length, warningsOf(site)], [2, []]);
  crash();
  t.same([site.cuts.length, warningsOf(site).length], [3, 2]);
  t.end();
});

void t.test('a survivor resets itself for a requested stop, and resumes', (t) => {
  const site = brokenStop();
  site.world.hardware.fail('hatwo');
  site.world.run(30_000);
  for (let round = 0; round < 3; round += 1) {
    changeParameter('report')(site, round);
    site.world.run(2 * ROUND_MS);
  }
  t.same([site.cuts, site.running()], [Array(3).fill('haone panic'), ['report', 'web']]);
  t.end();
});

/** Checks that the limit is reached after `cutsMax` operations at most. `meanwhile` is called every 5 s. */
function testLoop(
  name: string,
  cutsMax: number,
  begin: () => LoopSite,
  meanwhile?: (site: LoopSite, tick: number) => void,
): void {
  void t.test(`the loop ends: ${name}`, (t) => {
    const site = begin();
    for (let tick = 0; tick < (cutsMax + 3) * 20; tick += 1) {
      meanwhile?.(site, tick);
      site.world.run(5000);
    }
    t.ok(site.world.run(1000));
    t.ok(site.cuts.length <= cutsMax, site.cuts.join());
    t.match(warningsOf(site).join(), /has caused repeated fencing/);
    t.ok(site.running().includes('web'));
    t.end();
  });
}

function changeUnrelated(site: LoopSite, tick: number): void {
  if (!site.world.hosts.some(({ daemon }) => daemon?.node.quorum.isQuorate)) return;
  const xml = `<rsc_location id="other" rsc="web" node="haone" score="${tick % 2}"/>`;
  put(site, 'constraints', 'other', xml);
}

testLoop('two resources that return to different nodes', 6, () => {
  const site = brokenStop(serviceXml('report', undefined, NOT_STICKY) + serviceXml('mail'), {
    constraints: `${PREFERS_HATWO}<rsc_location id="m1" rsc="mail" node="haone" score="500"/>`,
  });
  site.world.agentFaults.add({ task: 'stop', resource: 'mail', effect: 'fails', times: Infinity });
  standbyUntilReboot(site, 0);
  return site;
});

testLoop('a service that starts at boot on a node in standby', 4, () => {
  const site = brokenStop(REPORT, { isOwnershipChecked: false });
  const owner = ownerOf(site);
  site.world.on('daemon-started', ({ node }) => {
    if (node === owner.name) owner.services.activate('report', true);
  });
  setAttribute(owner, 'standby', 'on', 'forever');
  return site;
});

testLoop('a time-based rule', 4, () => {
  const rules = [0, 1].map(
    (side) =>
      `<rsc_location id="r${side}" rsc="report"><rule id="r${side}-r" score="500" boolean-op="and">
        <expression id="r${side}-n" attribute="#uname" operation="eq" value="${side === 0 ? 'haone' : 'hatwo'}"/>
        <rule id="r${side}-t" boolean-op="or">${Array.from(
          { length: 15 },
          (_, index) => 4 * index + 2 * side,
        )
          .map(
            (minute) =>
              `<date_expression id="d${minute}" operation="date_spec"><date_spec id="s${minute}" minutes="${minute}-${minute + 1}"/></date_expression>`,
          )
          .join('')}</rule></rule></rsc_location>`,
  );
  const site = brokenStop(REPORT, { properties: { 'cluster-recheck-interval': '20s' } });
  put(site, 'constraints', 'r0', rules.join(''));
  return site;
});

testLoop(
  'an attribute that an agent keeps changing',
  2,
  () =>
    brokenStop(REPORT, {
      constraints: `<rsc_location id="p" rsc="report"><rule id="p-r" score="-INFINITY">
        <expression id="p-e" attribute="ping" operation="eq" value="0"/></rule></rsc_location>`,
    }),
  ({ world }, tick) => {
    const owner = world.hosts.find(({ services }) => services.running().includes('report'));
    if (tick % 20 === 0 && owner !== undefined) setAttribute(owner, 'ping', '0', 'reboot');
  },
);

testLoop(
  "a group member's failed monitor, amid configuration changes",
  2,
  () => {
    const site = brokenStop(`<group id="g">${serviceXml('db')}${REPORT}</group>`);
    site.fail(['monitor'], { resource: 'db', sparesProbes: true });
    return site;
  },
  changeUnrelated,
);

testLoop('a script that repeats its request', 22, brokenStop, (site, tick) => {
  if (tick % 20 === 0 && site.running().includes('report')) standbyUntilReboot(site, 0);
});
