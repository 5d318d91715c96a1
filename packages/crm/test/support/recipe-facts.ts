/** Findings about two healthy hosts, which tests of the recipes modify. */
import type { Result } from '@holdfast/base';
import { parseXml, type XmlElement } from '@holdfast/cib';
import type { DiskFacts } from '#src/commands/setup/service/disk.js';
import type { DrbdFacts } from '#src/commands/setup/service/drbd.js';
import type { ServiceFacts, ServiceNodeFacts } from '#src/commands/setup/service/plan.js';

export const MIB = 1024 * 1024;

export function valueOf<Value>(result: Result<Value, unknown>): Value {
  if (!result.ok) throw new Error(JSON.stringify(result.fault));
  return result.value;
}

export function errorsOf(result: Result<unknown, readonly string[]>): string {
  return result.ok ? '' : result.fault.join('\n');
}

export function cibWith(resources = '', rest = ''): XmlElement {
  const configuration = `<crm_config/><nodes/><resources>${resources}</resources><constraints/>${rest}`;
  return valueOf(parseXml(`<cib><configuration>${configuration}</configuration><status/></cib>`));
}

export type NodeChanges = {
  readonly disk?: Partial<DiskFacts>;
  readonly drbd?: Partial<DrbdFacts>;
  readonly program?: Partial<ServiceNodeFacts['program']>;
};

export function serviceNode(node: string, changes: NodeChanges = {}): ServiceNodeFacts {
  return {
    address: node === 'haone' ? '192.0.2.1' : '192.0.2.2',
    disk: {
      ...{ node, path: '/dev/sdb', stablePath: '/dev/sdb', aliases: ['/dev/sdb'], wwn: '' },
      ...{
        sizeBytes: 1024 * MIB,
        sectorBytes: 512,
        filesystemBytes: 0,
        minimumBytes: 0,
        hasExtTools: true,
        checksum: '1-77',
        mark: '0123456789abcdef',
        externalParts: [],
        isDrbdOpenToMultipath: false,
      },
      ...{ uses: [], signatures: [], partitions: [], partitionNames: [], scan: 'blank' },
      ...changes.disk,
    },
    drbd: {
      family: 'debian',
      ...{ node, hostName: node, hasTools: true, version: 8, configurationError: '' },
      ...{ resources: [], disks: [], minors: [], ports: [] },
      ...{ hasResourceFile: false, startsAtBoot: false, launcher: '/opt/holdfast-exec' },
      handlers: ['crm-fence-peer.sh', 'crm-fence-peer.9.sh'],
      ...changes.drbd,
    },
    mountErrors: [],
    program: {
      ...{ node, isPresent: true, user: 'root', owner: '0:0', isEnabled: false, isActive: false },
      ...{ startSeconds: 0, stopSeconds: 0, triggers: [], absentPrograms: [] },
      ...changes.program,
    },
  };
}

export function serviceFacts(
  haone: NodeChanges = {},
  hatwo: NodeChanges = {},
  settings: Partial<ServiceFacts['settings']> = {},
): ServiceFacts {
  return {
    cib: cibWith(),
    answers: { mount: '/srv/shop' },
    settings: {
      ...{ name: 'shop', keepsData: false, directory: '/srv/shop', address: '192.0.2.9' },
      program: { kind: 'unit', unit: 'shop.service' },
      ...settings,
    },
    nodes: [serviceNode('haone', haone), serviceNode('hatwo', hatwo)],
  };
}
