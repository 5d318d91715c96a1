/** Findings about two healthy hosts, which tests of the recipes modify. */
import { fail, ok, type Result } from '@holdfast/base';
import { parseXml, type XmlElement } from '@holdfast/cib';
import { parseProbeOutput } from '#src/change/nodes.js';
import type { DiskFacts } from '#src/workloads/volume/disk.js';
import type { DrbdFacts } from '#src/workloads/volume/drbd.js';
import { readLaunchFacts } from '#src/workloads/units/launch.js';
import type { ServiceParts } from '#src/workloads/service/plan.js';
import { type InspectedProgram, programApplication } from '#src/workloads/units/plan.js';
import type { ProgramFacts, ServiceProgram } from '#src/workloads/units/program.js';
import {
  emptyContent,
  planVolume,
  type VolumeFacts,
  type VolumeNodeFacts,
} from '#src/workloads/volume/plan.js';
import type { ServiceAnswers } from '#src/workloads/service/questions.js';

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
  readonly program?: Partial<ProgramFacts>;
  /** The output of `inspectLaunch`'s probe. */
  readonly launch?: string;
};

export function serviceNode(node: string, changes: NodeChanges = {}): VolumeNodeFacts {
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
  };
}

export function inspectedProgram(
  program: ServiceProgram,
  haone: NodeChanges = {},
  hatwo: NodeChanges = {},
): InspectedProgram {
  const facts = (node: string, changes: NodeChanges): ProgramFacts => ({
    ...{ node, isPresent: true, user: 'root', owner: '0:0', isEnabled: false, isActive: false },
    ...{ startSeconds: 0, stopSeconds: 0, triggers: [], absentPrograms: [], rivals: [] },
    ...changes.program,
  });
  const id = program.kind === 'unit' ? program.unit : '';
  const launch = (node: string, changes: NodeChanges) =>
    readLaunchFacts(node, parseProbeOutput(`Id=${id}\n${changes.launch ?? ''}`));
  return {
    program,
    facts: [facts('haone', haone), facts('hatwo', hatwo)],
    launch: [launch('haone', haone), launch('hatwo', hatwo)],
  };
}

type Settings = Omit<VolumeFacts, 'nodes'> & {
  readonly answers: Partial<ServiceAnswers>;
  readonly address: string;
  readonly program: ServiceProgram;
};

/** Returns the parts of a service on a new volume. */
export function serviceFacts(
  haone: NodeChanges = {},
  hatwo: NodeChanges = {},
  changes: Partial<Settings> = {},
): ServiceParts {
  const settings: Settings = {
    ...{ name: 'shop', keepsData: false, directory: '/srv/shop', bound: [], address: '192.0.2.9' },
    ...{ cib: cibWith(), answers: {}, program: { kind: 'unit', unit: 'shop.service' } },
    ...changes,
  };
  const { cib, name, address, directory: mount, program } = settings;
  const answers = { name, address: [address], mount: [mount], ...settings.answers };
  const application = programApplication({ ...settings, answers }, [
    inspectedProgram(program, haone, hatwo),
  ]);
  const storage = planVolume(
    { ...settings, nodes: [serviceNode('haone', haone), serviceNode('hatwo', hatwo)] },
    application.ok ? ok(emptyContent(application.value)) : fail([]),
  );
  return { cib, answers, application, storage };
}
