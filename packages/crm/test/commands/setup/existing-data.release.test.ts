/** Takes over real directories with the real tools. Each node has its own /srv and /var/lib. */
import { missing } from '@holdfast/base/test/needs.js';
import { type NodePair, type RecipeNode, runScript, startingWith } from '#src/change/nodes.js';
import type { RecipeStep } from '#src/workloads/common/plan.js';
import { fillVolume } from '#src/workloads/volume/data/fill.js';
import { DATA_FUNCTIONS } from '#src/workloads/volume/data/functions.js';
import { type DataRequest, planData } from '#src/workloads/volume/data/plan.js';
import t, { type Test } from 'tap';
import { createHost } from '../../support/disk-host.js';
import { errorsOf, MIB, valueOf } from '../../support/recipe-facts.js';

const skip = missing({ root: true, loopDevices: true, packages: ['drbd-utils'] });
const DIRECTORY = "/srv/my shop's $data";
const IDLE = { copies: {}, activeOn: [], release: [] };

type Site = {
  readonly nodes: NodePair;
  readonly device: string;
  /** Runs a script in which `$1` is the mount point and `$2` the device. */
  readonly sh: (node: string, script: string) => Promise<string>;
  readonly plan: (changes?: Partial<DataRequest>) => ReturnType<typeof planData>;
  readonly run: (steps: readonly RecipeStep[], list?: 'undo') => Promise<void>;
};

function createSite(t: Test): Site {
  const { node: host, directory, device } = createHost(t);
  const enter =
    'for path in /srv /var/lib /run; do mkdir -p "$0$path"; mount -n --bind "$0$path" $path; done; exec "$@"';
  const nodeNamed = (name: string): RecipeNode => ({
    ...host,
    name,
    access: {
      ...host.access,
      run: (command, options) =>
        host.access.run(['sh', '-ec', enter, `${directory}/${name}`, ...command], options),
    },
  });
  const nodes = [nodeNamed('haone'), nodeNamed('hatwo')] as const;
  const sh: Site['sh'] = async (node, script) =>
    valueOf(
      await runScript(startingWith(nodes, node)[0], `set -e\n${script}`, {
        args: [DIRECTORY, device],
      }),
    );
  const target = { kind: 'new', sizeBytes: 64 * MIB } as const;
  return {
    ...{ nodes, device, sh },
    plan: (changes) =>
      planData({
        nodes,
        directory: DIRECTORY,
        copyFrom: undefined,
        application: IDLE,
        target,
        ...changes,
      }),
    run: async (steps, list) => {
      for (const step of list === undefined ? steps : steps.toReversed())
        if (step.kind === 'commands') await sh(step.node, step[list ?? 'commands'].join('\n'));
    },
  };
}

void t.test('the source is chosen only if it is unambiguous', { skip }, async (t) => {
  const { sh, plan } = createSite(t);
  const source = async (changes?: Partial<DataRequest>): Promise<string | undefined> => {
    const planned = await plan(changes);
    return planned.ok ? planned.value.source : errorsOf(planned);
  };
  t.equal(await source(), undefined);
  await sh('hatwo', 'mkdir "$1"; echo a >"$1/file"');
  t.equal(await source(), 'hatwo');
  t.match(await source({ copyFrom: 'haone' }), /has no files/);
  t.match(await source({ target: { kind: 'kept' } }), /hatwo: .* contains files/);
  t.match(
    await source({ target: { kind: 'new', sizeBytes: 1024 } }),
    /has space for.*has inodes for/s,
  );
  await sh('haone', 'mkdir "$1"; echo a >"$1/file"');
  t.equal(await source(), 'haone', 'identical files');
  await sh('haone', 'echo b >"$1/file"');
  t.match(await source(), /they differ.*--copy-from/);
  const application = { ...IDLE, activeOn: ['hatwo'] };
  t.match(
    await source({ application }),
    /they differ/,
    'the running node may be a new installation',
  );
  await sh('haone', 'mkdir /srv/wal; ln -s /srv/wal /bin/sh "$1"');
  t.match(
    await source({ copyFrom: 'haone' }),
    /^haone: a symbolic link .* leads to \/srv\/wal,.*$/,
  );
  await sh('haone', 'mkdir -p /var/lib/dpkg/info');
  t.match(await source({ directory: '/var/lib/dpkg' }), /the node itself needs/);
});

void t.test('a resumed setup loses no write', { skip }, async (t) => {
  const { nodes, device, sh, plan, run } = createSite(t);
  await sh('haone', 'mkfs.ext4 -q "$2"; mkdir "$1"; cd "$1"; touch old; truncate -s 70M sparse');
  const { copies, steps } = valueOf(await plan());
  const setAside = steps.slice(0, 1);
  const fill = (): ReturnType<typeof fillVolume> => fillVolume(nodes[0], device, copies);
  valueOf(await fill());
  await sh('haone', 'cd "$1"; rm old sparse; touch new');
  await t.rejects(run(setAside), /has changed since it was copied/);
  valueOf(await fill());
  await run([...setAside, ...setAside]);
  t.match(await fill(), { fault: /are missing/ });
  await run([...setAside, ...setAside], 'undo');
  t.equal(
    await sh('haone', 'ls "$1"; mount "$2" "$1"; touch "$1/newer"; ls "$1"; umount "$1"'),
    'new\nnew\nnewer\n',
  );
  t.match(await fill(), { fault: /may have newer files/ });
  await t.rejects(
    sh('haone', `${DATA_FUNCTIONS}\nexec 7>>"$1/new"; require_unused "$1"`),
    /open for writing/,
  );
});

void t.test('the verification finds a damaged copy', { skip }, async (t) => {
  const { sh } = createSite(t);
  await sh('haone', 'mkdir "$1"; cd "$1"; echo a >file; ln file link');
  const verify = (damage: string): Promise<string> =>
    sh(
      'haone',
      `${DATA_FUNCTIONS}\nrm -rf /srv/b; copy_files "$1" /srv/b; (cd /srv/b; ${damage}); verify_copy "$1" /srv/b`,
    );
  await t.resolves(verify('true'));
  for (const damage of [
    'echo b >file',
    'chown 7 .',
    'chmod 600 file',
    'rm link; cp file link',
    'rm -r "$1" /srv/b',
  ])
    await t.rejects(verify(damage), /differs from the original/, damage);
});

void t.test('a copy to a mounted volume overwrites nothing', { skip }, async (t) => {
  const { sh, plan, run } = createSite(t);
  await sh('haone', 'mkdir -p /srv/engine/inner; echo a >/srv/engine/inner/file');
  const haone = ['/inner', ''].map((path) => ({
    from: `/srv/engine${path}`,
    to: `app${path}`,
    staysInPlace: true,
  }));
  const request = {
    application: { ...IDLE, copies: { haone } },
    target: { kind: 'mounted', node: 'haone' },
  } as const;
  t.match(
    errorsOf(await plan({ ...request, target: { kind: 'mounted', node: 'hatwo' } })),
    /move the volume to haone/,
  );
  const { steps } = valueOf(await plan(request));
  await run(steps);
  await run(steps, 'undo');
  t.equal(await sh('haone', 'ls "$1"'), '');
  await run(steps);
  t.same(valueOf(await plan(request)).steps, [], 'a later setup ignores the replaced original');
  await sh('haone', 'echo b >>"$1/app/inner/file"');
  await run(steps, 'undo');
  t.equal(await sh('haone', 'cat "$1/app/inner/file"'), 'a\nb\n');
  t.match(errorsOf(await plan(request)), /already contains files/);
});
