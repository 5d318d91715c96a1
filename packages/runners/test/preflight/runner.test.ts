/** Which actions a preflight check calls, and what it reports. */
import { type CallId, resourceId } from '@holdfast/base';
import t, { type Test } from 'tap';
import { parseAgentWarnings } from '#src/output/warnings.js';
import { performPreflight } from '#src/plugins/preflights.js';
import { harness, operation } from '../support.ts';
import { codes, place, request } from './support.ts';

function open(t: Test, action: string, body: string) {
  const metadata = `<resource-agent name="app"><actions><action name="${action}"/></actions></resource-agent>`;
  const script = `[ $1 = meta-data ] && { echo '${metadata}'; exit; }\n${body}`;
  const { runners, close } = harness({ ocf: { 'test/app': script, 'heartbeat/app': script } });
  t.teardown(close);
  return (more: Parameters<typeof request>[0] = {}) => runners.preflight(request(more));
}

function volume(directory: string) {
  const more = { resource: resourceId('fs'), parameters: { directory } };
  return [{ op: operation('ocf:heartbeat:Filesystem', 'preflight', more), isActive: false }];
}

void t.test('a script declares needs and problems', async (t) => {
  const { directory, sh } = place(t);
  const preflight = open(t, 'preflight', 'echo "$OCF_RESKEY_lines" >&2');
  const printing = (lines: string) => ({
    op: operation('ocf:test:app', 'preflight', { parameters: { lines, password: 'hunter22' } }),
  });
  sh('ln -s volume/etc link');
  const need = printing(`holdfast-need:{"kind":"file","path":"${directory}/link/hunter22"}`);
  t.match((await preflight(need)).problems, [
    { code: 'file-missing', message: /link\/\*+ does not/ },
  ]);
  const provided = await preflight({ ...need, resources: volume(`${directory}/volume/`) });
  t.match([codes(provided), provided.unknown], [/^$/, [/is provided by fs/]]);
  t.equal(
    codes(await preflight(printing('holdfast-warning:a:b\nholdfast-warning:c:harmless:d'))),
    'a',
  );
  await t.rejects(preflight(printing('holdfast-need:{"kind":"file"}')), /path must be a string/);
});

void t.test("a list of files waits for a check's call of the same agent", async (t) => {
  const { directory } = place(t);
  // A plugin refuses a second preflight action for a resource in the same way.
  const preflight = open(
    t,
    'preflight',
    `mkdir ${directory}/busy || exit 1; sleep 0.3; rmdir ${directory}/busy`,
  );
  await t.resolves(Promise.all([preflight(), preflight({ listsFiles: true }), preflight()]));
});

void t.test('validate-all is called only where it is meaningful', async (t) => {
  const { directory, sh } = place(t);
  const body = `echo $1 >>${directory}/calls; test -e ${directory}/license`;
  const preflight = open(t, 'validate-all', body);
  sh('touch license');
  const { learned = [] } = await preflight({ isActive: true });
  sh('rm license');
  t.equal(codes(await preflight({ learned })), 'validation-failed');
  t.equal(codes(await preflight()), '', 'it has passed nowhere');
  sh(': >calls');
  await preflight({ resources: volume(directory) });
  await preflight({ op: operation('ocf:heartbeat:app', 'preflight') });
  await open(t, 'monitor', body)();
  await open(t, 'validate-all', `: gcloud; ${body}`)();
  t.equal(sh('cat calls'), '');
});

void t.test('a shared directory has one digest, which ignores comments', async (t) => {
  const { directory, sh } = place(t);
  const preflight = open(t, 'monitor', '');
  const after = async (change: string): Promise<readonly string[]> => {
    sh(change);
    const { files } = await preflight({ sharedFiles: [`${directory}/etc`] });
    return files.flatMap(({ digest, mustMatch }) => (mustMatch ? digest : []));
  };
  const first = await after(
    'mkdir -p etc/sub; echo a=1 >etc/sub/a; mkfifo etc/pipe; ln -s . etc/loop',
  );
  t.equal(first.length, 1);
  t.same(await after('printf "\\n# note\\n" >>etc/sub/a'), first);
  t.same(await after('echo "a  = 1" >etc/sub/a'), first);
  t.same(await after('cd etc; touch .a.swp a~ "#a#" a.dpkg-old sub/a.rpmnew'), first);
  t.notSame(await after('echo a=2 >etc/sub/a'), first);
  t.same(await after('rm -r etc'), []);
  t.match((await preflight({ sharedFiles: ['/no/such'] })).unknown, [
    /such is listed in shared-files/,
  ]);
});

void t.test('a check gives way to the stop of a filesystem', async (t) => {
  const { runners, close } = harness({ ocf: { 'test/app': 'echo "<resource-agent/>"' } });
  t.teardown(close);
  const check = runners.preflight(request({ isActive: true }));
  runners.run(
    1 as CallId,
    operation('ocf:test:app', 'stop', { parameters: { mountpoint: '/srv' } }),
  );
  await t.rejects(check, /was being stopped/);
});

void t.test("a plugin's hung action is answered when canceled, and is not repeated", async (t) => {
  let calls = 0;
  const hang = () => new Promise<never>(() => (calls += 1));
  const controller = new AbortController();
  const first = performPreflight('web', controller.signal, hang);
  controller.abort();
  t.match(
    [await first, await performPreflight('web', new AbortController().signal, hang), calls],
    [{ code: 1 }, { code: 1 }, 1],
  );
});

t.same(parseAgentWarnings('holdfast-warning:old:harmless:a: b'), [
  { code: 'old', message: 'a: b', harmless: true },
]);

void t.test('a shared file that cannot be examined has no known digest', async (t) => {
  const { directory, sh } = place(t);
  const preflight = open(t, 'monitor', '');
  // A lookup of this target fails with ENAMETOOLONG.
  sh(`mkdir etc; ln -s ${'x'.repeat(300)} etc/link`);
  const { files } = await preflight({ sharedFiles: [`${directory}/etc`, `${directory}/etc/link`] });
  t.same(
    files.filter(({ mustMatch }) => mustMatch).map(({ digest }) => digest),
    ['unknown', 'unknown'],
  );
});

void t.test(
  'the list of files has the links on the way, and leaves out volumes and the host',
  async (t) => {
    const { directory, sh } = place(t);
    sh(`mkdir -p letsencrypt/live/shop letsencrypt/archive letsencrypt/renewal volume pg conf
    touch letsencrypt/archive/1.pem letsencrypt/renewal/shop.conf volume/x pg/hba other own
    ln -s ../../archive/1.pem letsencrypt/live/shop/cert.pem
    ln -s ../other conf/a; ln -s ../volume/x conf/b; ln -s /etc/passwd conf/c; ln -s d conf/d`);
    const preflight = open(t, 'preflight', 'echo "$OCF_RESKEY_lines" >&2');
    const lines = ['letsencrypt/live/shop/cert.pem', 'volume/x', 'pg/hba', '../../etc/hosts']
      .map((path) => `holdfast-need:{"kind":"file","path":"${directory}/${path}"}`)
      .join('\n');
    const { listed = [] } = await preflight({
      op: operation('ocf:test:app', 'preflight', {
        parameters: { lines, pgdata: `${directory}/pg` },
      }),
      resources: volume(`${directory}/volume`),
      sharedFiles: [`${directory}/conf/`, `${directory}/volume/x`],
      localFiles: [`${directory}/own`],
      listsFiles: true,
    });
    const entries = listed.filter(({ kind }) => kind !== 'program');
    t.same(
      [...new Set(entries.map(({ kind, path }) => `${kind} ${path.replace(directory, '')}`))],
      [
        'local /own',
        'shared /conf',
        'shared /conf/a',
        'shared /other',
        'setting /letsencrypt/live/shop/cert.pem',
        'setting /letsencrypt/archive/1.pem',
        'database /pg/hba',
        'setting /letsencrypt/live/shop',
        'setting /letsencrypt/renewal/shop.conf',
      ],
    );
  },
);
