/** Makes real DRBD call LINBIT's handlers on haone, and records their exit codes and their effect on the constraint. */
import assert from 'node:assert/strict';
import type { SystemdHosts } from '@holdfast/harness/systemd-hosts.js';
import { query } from './drbd.ts';

type HandlerCase = {
  readonly event: keyof typeof EVENTS;
  readonly peer: 'member' | 'stopped' | 'fenced';
  /** The node that an existing constraint allows. */
  readonly constraint: 'none' | 'own' | 'peer';
};

/** The flags in the metadata that say whether the disk is consistent, and whether it was up to date. */
const FLAGS = { Consistent: '1:1', Outdated: '1:0' };

/** An event with a `link` begins with connected copies. The commands in `link` then run before the connection fails. */
const EVENTS = {
  'primary loses its link': { disk: 'Consistent', link: 'drbdadm primary r0', act: ':' },
  'consistent copy is promoted': { disk: 'Consistent', act: 'drbdadm primary r0' },
  'consistent copy is forced': { disk: 'Consistent', act: 'drbdadm primary --force r0' },
  'outdated copy is forced': { disk: 'Outdated', act: 'drbdadm primary --force r0' },
  'copies are in sync': { disk: 'Consistent', link: 'drbdadm after-resync-target r0', act: ':' },
} as const;

const cases = (
  peer: HandlerCase['peer'],
  constraint: HandlerCase['constraint'],
  events: readonly HandlerCase['event'][],
): readonly HandlerCase[] => events.map((event) => ({ event, peer, constraint }));

const COMMON = ['primary loses its link', 'consistent copy is promoted'] as const;

/** The peer does not return, so the order matters. */
export const HANDLER_CASES: readonly HandlerCase[] = [
  ...cases('member', 'none', [...COMMON, 'outdated copy is forced']),
  ...cases('member', 'own', ['primary loses its link', 'copies are in sync']),
  ...cases('member', 'peer', [...COMMON, 'copies are in sync']),
  ...cases('stopped', 'none', COMMON),
  ...cases('fenced', 'none', ['consistent copy is promoted', 'consistent copy is forced']),
  ...cases('fenced', 'own', ['consistent copy is promoted']),
];

const ID = 'drbd-fence-by-handler-r0-disks';
const DISK_STATE = String.raw`sed -n 's/.* ds:\([A-Za-z]*\).*/\1/p' /proc/drbd`;
const WRAPPER = `disk=$(${DISK_STATE})
/usr/lib/holdfast/bin/holdfast-exec /usr/lib/drbd/crm-$1.sh
code=$?
echo "$1 $disk $code" >>/run/calls
exit $code
`;

export class HandlerRecorder {
  readonly #hosts: SystemdHosts;
  #peer: HandlerCase['peer'] = 'member';

  constructor(hosts: SystemdHosts) {
    this.#hosts = hosts;
  }

  /** Configures a volume that the cluster leaves alone. Returns the versions of the module and of the handlers. */
  async prepare(): Promise<string> {
    const { all, one } = this.#hosts;
    const places = all.map(
      ({ name, address }) =>
        `on ${name} { device /dev/drbd0; disk /dev/ubdb; address ${address}:7788; meta-disk internal; }`,
    );
    const resource = `resource r0 {
      disk { fencing resource-and-stonith; }
      net { connect-int 2; timeout 15; ping-int 2; }
      handlers {
        fence-peer "sh /run/handler fence-peer";
        after-resync-target "sh /run/handler unfence-peer";
      }
      ${places.join('\n')}
    }\n`;
    await this.#hosts.each(async (host) => {
      await host.write('/etc/drbd.conf', `global { usage-count no; }\n${resource}`);
      await host.write('/run/handler', WRAPPER);
      await host.must('modprobe drbd; drbdadm create-md --force r0');
    });
    await one.must(
      'crm --force configure',
      'primitive disk ocf:linbit:drbd params drbd_resource=r0\nclone disks disk meta promotable=true notify=true maintenance=true\ncommit\n',
    );
    return query(one, 'head -n 1 /proc/drbd; dpkg-query --show drbd-utils');
  }

  async record({ event, peer, constraint }: HandlerCase): Promise<object> {
    const { one } = this.#hosts;
    await this.#setPeer(peer);
    await this.#setConstraint(constraint);
    await this.#cause(EVENTS[event]);
    // A promotion waits for the handler, if DRBD calls one.
    const calls = await one.until('cat /run/calls', 'link' in EVENTS[event] ? /\d\n/ : /^/);
    const [handler = 'none', disk, code] = /^(\S+) (\S+) (\d+)/.exec(calls)?.slice(1) ?? [];
    return {
      ...{ handler, disk, code: code && Number(code) },
      constraintAfter: await this.#readConstraint(),
      stateAfter: await query(one, "grep -o 'ro:[^ ]* ds:[^ ]*' /proc/drbd"),
    };
  }

  async #cause(event: (typeof EVENTS)[HandlerCase['event']]): Promise<void> {
    const { one, two } = this.#hosts;
    const reset = `drbdadm resume-io r0 || :; drbdadm down r0; : >/run/calls
      drbdadm apply-al r0; drbdmeta --force 0 v08 /dev/ubdb internal set-gi 100:0:0:0:${FLAGS[event.disk]}:0:0:0:0:0
      drbdadm up r0`;
    await Promise.all(('link' in event ? [one, two] : [one]).map((host) => host.must(reset)));
    if ('link' in event) {
      await one.until('cat /proc/drbd', /cs:Connected .*UpToDate\/UpToDate/);
      await one.must(event.link);
      await two.must('drbdadm disconnect --force r0; drbdadm down r0');
    }
    await one.run(event.act);
  }

  async #setConstraint(constraint: HandlerCase['constraint']): Promise<void> {
    const { one, two } = this.#hosts;
    const test = `<expression id="${ID}-expr" attribute="#uname" operation="ne" value="${(constraint === 'own' ? one : two).name}"/>`;
    const xml = `<rsc_location id="${ID}" rsc="disks"><rule id="${ID}-rule" role="Master" score="-INFINITY">${test}</rule></rsc_location>`;
    // A replacement of the section would keep the existing constraint.
    if ((await this.#readConstraint()) !== 'none')
      await one.must(`cibadmin --force --delete --xpath "//rsc_location[@id='${ID}']"`);
    if (constraint !== 'none')
      await one.must(`cibadmin --force --create --scope constraints --xml-text '${xml}'`);
    assert.equal(await this.#readConstraint(), constraint);
  }

  async #readConstraint(): Promise<HandlerCase['constraint']> {
    const { one } = this.#hosts;
    const section = await one.must('cibadmin --query --scope constraints');
    if (!section.includes(ID)) return 'none';
    return section.includes(`value="${one.name}"`) ? 'own' : 'peer';
  }

  async #setPeer(peer: HandlerCase['peer']): Promise<void> {
    const { one, two } = this.#hosts;
    if (peer === this.#peer) return;
    this.#peer = peer;
    if (peer === 'stopped') {
      await two.must('systemctl stop holdfast');
      return;
    }
    await two.must('systemctl start holdfast');
    await one.until('crm_node --partition', new RegExp(two.name));
    two.holdBoot();
    await one.must(`stonith_admin --fence ${two.name}`);
  }
}
