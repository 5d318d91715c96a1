/** Reads the recorded files with the code of a checkout, and asks it where data belongs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ChangeRecords } from '@holdfast/crm-status';
import type { Names } from '../interfaces.ts';
import { fieldsOf } from '../stored-state.ts';
import { mustRun, nodesBelow, RECORDS_FILE } from './host-files.ts';
import { type Call, callerOf, exportOf } from './internals.ts';
import { inspectProject } from './project.ts';

type Facts = Readonly<Record<string, unknown>>;

export const GUEST_UUID = '11111111-2222-3333-4444-555555555555';
/** The first size is not a multiple of the sector size. */
export const GUEST_IMAGES = [
  { target: 'vda', path: '/till.img', format: 'raw', sizeBytes: 100_000_001 },
  { target: 'vdb', path: '/data.img', format: 'raw', sizeBytes: 8_388_608 },
] as const;
/** The state area at the start of the guest's volume. */
export const GUEST_VOLUME = '/volume-of-till';

async function readDeployment(call: Call, root: string): Promise<unknown> {
  const stored = readFileSync(join(root, RECORDS_FILE), 'utf8');
  const { records } = await call<ChangeRecords>('crm-status#parseChangeRecords', stored);
  return records.find(({ kind }) => kind === 'setup deploy')?.data;
}

async function projectFacts(checkout: string, root: string): Promise<Facts> {
  const call = callerOf(checkout);
  const [project, settings] = await inspectProject(call);
  const nodes = nodesBelow(root);
  const storage = await call<readonly Record<'key' | 'directory' | 'volume', string>[]>(
    'compose#relocatedStorage',
    project,
    settings,
  );
  const versions = 'setup/service/compose/versions';
  const deployed = await call<{ readonly checksums: ReadonlyMap<string, string> }>(
    `${versions}#readCurrentVersion`,
    nodes,
    settings,
  );
  return {
    'Compose storage': Object.fromEntries(
      storage.map(({ key, directory, volume }) => [key, { directory, volume }]),
    ),
    // A deployment compares these with the stored version.
    'Compose images and mounts': {
      ...(await call<object>(`${versions}#newVersion`, project)),
      id: undefined,
    },
    'deployed version': { ...deployed, checksums: [...deployed.checksums] },
    'interrupted deployment': await readDeployment(call, root),
  };
}

async function guestFacts(call: Call, root: string): Promise<Facts> {
  const xml = readFileSync(join(root, await call('guest#guestDefinitionPath', 'till')), 'utf8');
  const files = { uuid: GUEST_UUID, nvram: join(root, 'nvram'), tpmDirectory: join(root, 'tpm') };
  await mustRun(await call('guest#guestStateCommand', 'restore', root + GUEST_VOLUME, files));
  return {
    'guest disks': await call('guest#guestLayoutOf', await call('guest#parseGuestDomain', xml)),
    // A resumed setup plans the layout again.
    'planned guest disks': await call('guest#planGuestLayout', GUEST_IMAGES),
    'guest state': ['nvram', 'tpm/tpm2/tpm2-00.permall'].map((name) =>
      readFileSync(join(root, name), 'utf8'),
    ),
  };
}

async function dataFacts(checkout: string, root: string): Promise<Facts> {
  const call = callerOf(checkout);
  const read = async (path: string): Promise<string> =>
    readFileSync(await call<string>(path, 'shop', root), 'utf8');
  const functions = await exportOf<string>(checkout, 'setup/service/data/functions#DATA_FUNCTIONS');
  return {
    'times alone': await call('drbd#parseDrbdAloneTimes', await read('drbd#drbdAloneTimesPath')),
    'failed disk': await call('drbd#parseDrbdFailedDisk', await read('drbd#drbdFailedDiskPath')),
    'kept original': await call('setup/service/data/steps#keptPath', { from: '/srv/shop' }, 'T'),
    'mark of an original': await mustRun([
      'sh',
      '-c',
      `${functions}\nmark_file replaced /srv/shop`,
    ]),
    'files next to a PostgreSQL data directory': await call(
      '../agents/postgres/dist/data/marks#postgresMarks',
      { settings: { data: '/pg/db' } },
    ),
  };
}

/** `root` holds the recorded files. */
export async function readSetups(checkout: string, root: string): Promise<Names> {
  const call = callerOf(checkout);
  const facts = {
    ...(await projectFacts(checkout, root)),
    ...(await guestFacts(call, root)),
    ...(await dataFacts(checkout, root)),
  };
  return Object.fromEntries(Object.entries(facts).map(([name, each]) => [name, fieldsOf(each)]));
}
