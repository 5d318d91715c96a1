/** Tests that the bundle is self-contained by running a one-node cluster from a directory without node_modules. */
import { spawnSync } from 'node:child_process';
import {
  accessSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { DAEMON_MALLOC_TUNABLES, INSTALLED_PROGRAMS } from '@holdfast/base/installation';
import { eventuallyValue } from '@holdfast/base/test/eventually.js';
import { clusterFor } from '@holdfast/harness/cluster.js';
import { stopProcess } from '@holdfast/harness/processes.js';
import t from 'tap';

const MAKE = fileURLToPath(new URL('../../../tools/build/bundle.mjs', import.meta.url));

const CONFIGURATION = `configure
property stonith-enabled=false
primitive service ocf:holdfast:dummy op monitor interval=10s
commit
`;

/** A custom agent whose import only the bundle can resolve. */
const OWN_AGENT = `import { defineAgent, success } from '@holdfast/agent';
const action = { timeout: '5s', run: () => success };
export const agent = defineAgent({
  name: 'own', provider: 'example', version: '1', shortdesc: 'S', longdesc: 'L', parameters: {},
  actions: { start: action, stop: action, monitor: action },
});
`;

const cluster = clusterFor(t, { names: ['one'] });
const bundle = join(cluster.directory, 'bundle');
const root = join(cluster.directory, 'one');

function run(program: string, args: readonly string[], input = ''): string {
  const env = { ...process.env, HOLDFAST_ROOT: root };
  const path = resolve(bundle, program);
  const done = spawnSync(path, args, { encoding: 'utf8', env, input, timeout: 60_000 });
  return done.stdout + done.stderr;
}

/** Runs the crm shell directly, bypassing the launcher that requests the status from the daemon. */
function runShell(words: readonly string[]): string {
  const env = { ...process.env, HOLDFAST_ROOT: root };
  const done = spawnSync(process.execPath, [join(bundle, 'lib/crm.js'), ...words], {
    encoding: 'utf8',
    env,
  });
  return done.stdout + done.stderr;
}

function untimed(text: string): string {
  return text.replace(/Last updated: .* on /, 'Last updated: … on ');
}

void t.test('the bundle has one file for each program and thread', (t) => {
  const made = spawnSync(process.execPath, [MAKE, '--to', bundle], { encoding: 'utf8' });
  t.equal(made.status, 0, made.stderr);
  for (const name of [
    ...Object.keys(INSTALLED_PROGRAMS),
    'crm',
    'holdfastd',
    'holdfast',
    'arbiter',
    'lab',
  ]) {
    t.doesNotThrow(() => {
      accessSync(join(bundle, `lib/${name}.js`));
    }, name);
  }
  t.end();
});

void t.test('each command that starts the daemon configures the allocator', (t) => {
  const directory = t.testdir({ 'show.cjs': 'console.log(process.env.GLIBC_TUNABLES);' });
  const start = (command: string, GLIBC_TUNABLES?: string): string[] => {
    const NODE_OPTIONS = `--require ${JSON.stringify(join(directory, 'show.cjs'))}`;
    const env = { ...process.env, NODE_OPTIONS, GLIBC_TUNABLES };
    return spawnSync(command, ['--version'], { encoding: 'utf8', env }).stdout.split('\n');
  };
  const npmCommand = join(directory, 'link with spaces');
  symlinkSync(join(bundle, 'lib/holdfastd.js'), npmCommand);
  for (const command of [join(bundle, 'sbin/holdfastd'), npmCommand]) {
    t.match(start(command), [DAEMON_MALLOC_TUNABLES, /^holdfastd \d/], command);
    t.equal(start(command, '')[0], '', "the user's setting takes precedence");
  }
  t.match(run(process.execPath, [npmCommand, '--version']), /^holdfastd \d/, 'run by node');
  t.end();
});

void t.test('V8 can store the source text of the daemon at one byte per character', (t) => {
  for (const name of ['holdfastd-program', ...Object.keys(INSTALLED_PROGRAMS)]) {
    const source = readFileSync(join(bundle, `lib/${name}.js`), 'utf8');
    const wide = source.split('\n').filter((line) => /[\u0100-\uffff]/.test(line));
    t.same(wide, [], `${name} has no character outside Latin-1; use \\u in regular expressions`);
  }
  t.end();
});

// An import evaluates the module's lazy WebSocket exports, which makes Node.js 24 load a second HTTP client.
void t.test('no long-running program imports node:http', (t) => {
  const lib = join(bundle, 'lib');
  const importers = readdirSync(lib)
    .filter((name) => name.endsWith('.js') && !name.startsWith('alert-'))
    .filter((name) =>
      /\b(from|import)[\s(]*"(node:)?http"/.test(readFileSync(join(lib, name), 'utf8')),
    );
  t.same(importers, [], 'use process.getBuiltinModule instead');
  t.end();
});

void t.test(
  'the bundled daemon runs an agent as a plugin, and the bundled shell shows it',
  async (t) => {
    cluster.node('one').write('etc/holdfast/corosync.conf', cluster.conf());
    mkdirSync(join(root, 'etc/holdfast/agents'));
    writeFileSync(join(root, 'etc/holdfast/agents/own.js'), OWN_AGENT);
    // Remove the executable so that the agent can only run as a plugin.
    rmSync(join(bundle, 'agents/ocf'), { recursive: true });
    const daemon = cluster.node('one').start({ command: [join(bundle, 'sbin/holdfastd')] });
    await eventuallyValue(
      'the node is online',
      () => run('sbin/crm', ['status']),
      (seen) => seen.includes('Online: [ one ]'),
    );
    run('sbin/crm', [], CONFIGURATION);
    await eventuallyValue(
      'the resource is started',
      () => run('sbin/crm', ['status']),
      (seen) => seen.includes('Started one'),
    );
    t.equal(run('bin/crm_node', ['-n']).trim(), 'one', 'a command that agents call works');
    t.equal(
      run('sbin/crm', ['ra', 'list', 'ocf', 'example']),
      'own\n',
      'a third-party agent is listed',
    );
    t.notMatch(cluster.node('one').log(), /plugin-broken|plugins-restarted/);
    for (const words of [['status'], ['status', 'full'], ['status', 'simple'], ['status', 'x']])
      // The status can change between two calls, for example when the forecast arrives.
      await eventuallyValue(
        `the launcher and the shell agree on ${words.join(' ')}`,
        () => [run('sbin/crm', words), runShell(words)].map(untimed),
        ([launcher, shell]) => launcher === shell,
      );
    t.match(
      run('bin/crm-status', ['status']),
      /Online: \[ one \]/,
      'the daemon renders the status itself',
    );
    const isActive = (program: string, name: string): string =>
      run('/bin/sh', ['-c', `${join(bundle, program)} resource is-active ${name}; echo $?`]);
    t.equal(isActive('bin/crm-status', 'service'), '0\n', 'the daemon answers is-active itself');
    t.equal(isActive('sbin/crm', 'service'), '0\n');
    symlinkSync('sbin/crm', join(bundle, 'linked-crm'));
    // The shell would fail without Node.js, and so would a launcher that resolves its own path without need.
    const tools = join(cluster.directory, 'tools');
    mkdirSync(tools);
    const isActiveWithTools = (program: string): string =>
      run('/usr/bin/env', [
        `PATH=${tools}`,
        join(bundle, program),
        'resource',
        'is-active',
        'service',
      ]);
    t.equal(isActiveWithTools('sbin/crm'), '', 'the launcher starts only the client');
    symlinkSync('/usr/bin/readlink', join(tools, 'readlink'));
    t.equal(isActiveWithTools('linked-crm'), '', 'the launcher finds the client through a link');
    t.match(isActive('sbin/crm', 'other'), /^255$/m, 'the shell reports an unknown name');
    const inTerminal = (columns: number): string => {
      const typed = `stty cols ${columns} rows 24; ${join(bundle, 'sbin/crm')} status`;
      return run('/usr/bin/script', ['-qec', typed, '/dev/null']);
    };
    t.match(inTerminal(200), /\* Last updated: .* on .*/);
    t.notMatch(inTerminal(40), /^.{41,}$/m, 'the output fits the terminal width');
    run('sbin/crm', ['--wait', 'configure', 'location', 'nowhere', 'service', '-inf:', 'one']);
    for (const words of [['status'], ['status', 'full']])
      await eventuallyValue(
        `the daemon explains an outage as the shell does, in ${words.join(' ')}`,
        () => [run('bin/crm-status', words), runShell(words)].map(untimed),
        ([own = '', shell]) => own === shell && own.includes('Fix: crm configure delete nowhere'),
      );
    t.equal(await stopProcess(daemon, 'SIGTERM'), 0);
    for (const words of [['status'], ['configure', 'show']])
      t.same(
        run('sbin/crm', words),
        runShell(words),
        `${words.join(' ')}: same output after the daemon has stopped`,
      );
  },
);

void t.test('the other bundled programs also find their files', (t) => {
  t.match(run('sbin/crm', ['simulate', '--help']), /simulate/);
  t.match(run('sbin/holdfast', ['--help']), /keygen/);
  t.match(run('sbin/holdfast', ['arbiter', '--help']), /^holdfast arbiter: /);
  for (const args of [['--version'], ['web', '--version']])
    t.match(run('sbin/holdfast', args), /^holdfast \d+\.\d+\.\d+/);
  t.match(run('sbin/holdfast', ['lab']), /usage: holdfast lab FILE/);
  t.match(run('agents/alerts/alert_webhook', []), /set one as the alert recipient/);
  t.match(run('agents/alerts/alert_smtp', []), /set one as the alert recipient/);
  t.match(run('agents/alerts/alert_file', []), /name it as the recipient/);
  for (const device of ['console', 'ipmi', 'pdu', 'redfish', 'smartplug']) {
    t.match(run(`agents/sbin/fence_holdfast_${device}`, ['-o', 'metadata']), /<resource-agent/);
  }
  t.end();
});
