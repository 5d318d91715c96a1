/** Has a release write the files that its recipes, deployments and agents keep. Only the hosts' findings are made up. */
import { join } from 'node:path';
import { assert, type Result } from '@holdfast/base';
import { build } from 'esbuild';
import type { Test } from 'tap';
import { filesBelow, type HostFiles, mustRun, nodesBelow } from './host-files.ts';
import { SETUP_DIRECTORY, temporaryRoot, writeBelow } from './host-files.ts';
import { type Call, callerOf, exportOf } from './internals.ts';
import { type Engine, hostWith, inspectProject, PROJECT_FILE, runComposeAgent } from './project.ts';
import { GUEST_IMAGES, GUEST_UUID, GUEST_VOLUME } from './read.ts';

type Step = { readonly kind: string; readonly path: string; readonly content: string } & {
  readonly commands: readonly string[];
};

type Change = {
  readonly change: object;
  readonly steps: readonly { readonly title: string; readonly data: unknown }[];
};

const FACTS = 'crm/dist-test/support/recipe-facts';
const DOMAIN = `<domain type='kvm'><name>till</name><uuid>${GUEST_UUID}</uuid><memory>65536</memory><devices>${GUEST_IMAGES.map(
  ({ path, target }) =>
    `<disk type='file'><source file='${path}'/><target dev='${target}'/></disk>`,
).join('')}</devices></domain>`;

const ANSWERS = {
  service: {
    name: 'shop',
    address: ['192.0.2.9'],
    mount: ['/srv/shop'],
    check: '80',
    service: ['shop.service'],
    disk: ['/dev/sdb'],
  },
  guest: {
    name: 'till',
    domain: 'till',
    disk: ['/dev/sdb'],
    check: '192.0.2.20:3389',
    bootTimeout: '20min',
    shutdownTimeout: '10min',
  },
  postgres: { name: 'db', address: ['192.0.2.9'], synchronous: 'yes' },
};

async function planService(call: Call): Promise<unknown> {
  const facts = await call(`${FACTS}#serviceFacts`, {}, {}, { answers: ANSWERS.service });
  return call('setup/service/plan#planService', facts);
}

async function planGuest(call: Call): Promise<unknown> {
  const domain = await call('guest#parseGuestDomain', DOMAIN);
  const nodes = [
    await call(`${FACTS}#serviceNode`, 'haone'),
    await call(`${FACTS}#serviceNode`, 'hatwo'),
  ];
  return call('setup/vm/plan#planGuest', {
    guest: { node: 'haone', uuid: GUEST_UUID, domain, live: domain, state: 'shut off' },
    images: GUEST_IMAGES,
    stamp: 'T',
    answers: ANSWERS.guest,
    device: { cib: await call(`${FACTS}#cibWith`), name: 'till', keepsData: false, nodes },
    hosts: { errors: [], blockers: [] },
    hostTies: [],
  });
}

async function planPostgres(call: Call): Promise<unknown> {
  const nodes = ['haone', 'hatwo'].map((node, index) => {
    const data = { node, directory: '/pg/db', content: 'none', debianCluster: '', unit: '' };
    const host = {
      node,
      family: 'debian',
      home: '/pg',
      listeningPorts: [],
      instances: [],
      binaries: new Map(),
    };
    return { host, data: { ...data, parent: 'writable' }, address: `192.0.2.${index + 1}` };
  });
  return call('setup/postgres/plan#planPostgres', {
    cib: await call(`${FACTS}#cibWith`),
    answers: { ...ANSWERS.postgres, password: 'tiger' },
    nodes,
    binaries: '/usr/lib/postgresql/15/bin',
    port: 5432,
    stamp: 'T',
  });
}

/** Returns the records of setups that were interrupted in their last step. */
async function recipeRecords(release: string, root: string): Promise<readonly object[]> {
  const call = callerOf(release);
  const planners = { service: planService, guest: planGuest, postgres: planPostgres };
  const records = [];
  for (const name of ['service', 'guest', 'postgres'] as const) {
    const workload = await exportOf(release, `setup/${name}/workload#${name.toUpperCase()}`);
    const { change, steps } = await call<Change>(
      'crm/dist/recipes/apply#setupChange',
      { nodes: nodesBelow(root), workload },
      { plan: await planners[name](call), answers: ANSWERS[name], started: 0, wasManaged: false },
    );
    const { title, data } = steps.at(-1) ?? {};
    records.push({ ...change, step: { number: steps.length, count: steps.length, title }, data });
  }
  return records;
}

async function writeRecords(
  release: string,
  root: string,
  records: readonly object[],
): Promise<void> {
  const write = await callerOf(release)<
    (change: object, record: object) => Promise<Result<unknown, string>>
  >(
    'crm/dist/change/records#openRecordWriter',
    nodesBelow(root),
    await exportOf(release, 'crm-status#NO_CHANGE_RECORDS'),
  );
  for (const record of records) {
    const written = await write(record, { ...record, owner: null, startedAtMs: Date.UTC(2027, 0) });
    assert(written.ok, 'the record is written');
  }
}

/** Stores a deployed version, and a rejected one. Returns the record of the interrupted rollback. */
async function writeDeployments(call: Call, root: string): Promise<object> {
  const [found, settings] = await inspectProject(call);
  const project = { ...(found as object), files: [PROJECT_FILE] };
  const nodes = nodesBelow(root);
  const versions = 'setup/service/compose/versions';
  const releases = [];
  for (const id of ['20270101T000000Z', '20270102T000000Z']) {
    writeBelow(root, PROJECT_FILE, `# ${id}\nservices: { web: { image: "shop:1" } }\n`);
    const version = { ...(await call<object>(`${versions}#newVersion`, project)), id };
    const steps = await call<Step[]>(`${versions}#storeSteps`, nodes, settings, {
      project,
      version,
    });
    if (releases.length === 0)
      steps.push(await call<Step>(`${versions}#markCurrentStep`, 'haone', settings, version));
    for (const step of steps) await runStep(step, root);
    releases.push({ version, local: [] });
  }
  const data = { previous: releases[0], next: releases[1], failure: 'no start' };
  return {
    kind: 'setup deploy',
    subject: 'shop',
    command: 'crm setup deploy shop',
    step: null,
    data,
  };
}

async function runStep({ kind, path, content, commands }: Step, root: string): Promise<void> {
  if (kind === 'file') writeBelow(root, path, content);
  if (kind !== 'commands') return;
  const script = commands.join('\n').replaceAll(SETUP_DIRECTORY, root + SETUP_DIRECTORY);
  await mustRun(['sh', '-ec', script.replace('-C / ', `-C ${root} `)]);
}

async function writeGuest(t: Test, call: Call, root: string): Promise<void> {
  const domain = await call('guest#parseGuestDomain', DOMAIN);
  const layout = await call('guest#planGuestLayout', GUEST_IMAGES);
  const xml = await call<string>('guest#replicatedGuestXml', domain, '/dev/drbd0', layout);
  writeBelow(root, await call('guest#guestDefinitionPath', 'till'), xml);
  const local = temporaryRoot(t, { '/tpm/tpm2/tpm2-00.permall': 'keys' });
  const files = { uuid: GUEST_UUID, nvram: join(local, 'nvram'), tpmDirectory: join(local, 'tpm') };
  writeBelow(root, GUEST_VOLUME, '');
  // The two writes use both slots.
  for (const action of ['seed', 'claim']) {
    writeBelow(local, 'nvram', `variables of the ${action}`);
    await mustRun(await call('guest#guestStateCommand', action, root + GUEST_VOLUME, files));
  }
}

async function writeVolumeRecords(call: Call, root: string): Promise<void> {
  const status = {
    role: 'Primary',
    volumes: [{ volume: 0, disk: 'Diskless' }],
    peers: [{ connection: 'Connecting', volumes: [] }],
  };
  const times = await call('drbd#noteDrbdAloneTime', [], status, Date.UTC(2027, 0));
  writeBelow(root, await call('drbd#drbdAloneTimesPath', 'shop'), JSON.stringify(times));
  const failed = await call('drbd#noteDrbdFailedDisk', undefined, status);
  writeBelow(root, await call('drbd#drbdFailedDiskPath', 'shop'), JSON.stringify(failed));
}

/** Compiles the release's own description of healthy hosts, which has the fields that its planners expect. */
export async function compileFacts(release: string): Promise<void> {
  await build({
    entryPoints: [join(release, 'packages/crm/test/support/recipe-facts.ts')],
    outfile: join(release, `packages/${FACTS}.js`),
    format: 'esm',
  });
}

/** `release` is a checkout of 0.7.0 or later. Unless its tests are built, it needs `compileFacts` first. */
export async function writeSetups(t: Test, release: string): Promise<HostFiles> {
  const call = callerOf(release);
  const root = temporaryRoot(t);
  const records = [...(await recipeRecords(release, root)), await writeDeployments(call, root)];
  await writeRecords(release, root, records);
  await writeGuest(t, call, root);
  await writeVolumeRecords(call, root);
  const engine: Engine = { status: 'absent' };
  const host = hostWith(engine);
  const started = await runComposeAgent(release, 'start', engine, host);
  assert(started.startsWith('0:'), started);
  return { ...filesBelow(root), ...Object.fromEntries(host.fileTexts) };
}
