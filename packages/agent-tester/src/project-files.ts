/** The files that `crm ra new` creates: an agent and its project files. */
import { installedAgentTypes } from '@holdfast/base/installation';
import { FENCE_TEMPLATE } from './templates/fence.ts';
import { PROMOTABLE_TEMPLATE } from './templates/promotable.ts';

export type AgentTemplate = 'service' | 'promotable' | 'fence';

/** File contents, keyed by file name. */
type Files = Readonly<Record<string, string>>;

export function agentProjectFiles(name: string, template: AgentTemplate): Files {
  if (template === 'service') return serviceProjectFiles(name);
  const files: Files = template === 'fence' ? FENCE_TEMPLATE : PROMOTABLE_TEMPLATE;
  return {
    ...Object.fromEntries(
      Object.entries(files).map(([file, text]) => [file, text.replaceAll('NAME', name)]),
    ),
    'package.json': json({
      ...{ name, version: '0.1.0', private: true, type: 'module' },
      scripts: { test: 'crm ra test agent.js' },
      holdfast: { agents: ['agent.js'] },
    }),
    // Editors use this file to complete the library's names.
    'jsconfig.json': json({ compilerOptions: { module: 'nodenext', paths: lastingAgentTypes() } }),
  };
}

function serviceProjectFiles(name: string): Files {
  return {
    'agent.ts': AGENT.replaceAll('NAME', name),
    'package.json': json({
      ...{ name, version: '0.1.0', private: true, type: 'module' },
      scripts: { build: 'tsc', test: 'crm ra test agent.ts' },
      holdfast: { agents: ['agent.js'] },
      devDependencies: { '@types/node': '^26.0.0', typescript: '^7.0.0' },
    }),
    'tsconfig.json': json({
      compilerOptions: {
        ...{
          module: 'nodenext',
          target: 'es2025',
          types: ['node'],
          strict: true,
          skipLibCheck: true,
          rewriteRelativeImportExtensions: true,
          // Node.js runs the sources by removing their types, and supports nothing else.
          erasableSyntaxOnly: true,
          verbatimModuleSyntax: true,
        },
        // The library ships with Holdfast and does not need to be installed.
        paths: lastingAgentTypes(),
      },
      files: ['agent.ts'],
    }),
    'README.md': readme(name),
  };
}

/**
 * Returns type paths that survive upgrades. The Debian package installs each version in its own directory, which is
 * removed with that version, and provides a link to the newest.
 */
function lastingAgentTypes(): Readonly<Record<string, readonly string[]>> {
  const types = Object.entries(installedAgentTypes()).map(([name, paths]) => [
    name,
    paths.map((path) => path.replace(/^\/usr\/lib\/holdfast\/[^/]+/, '/usr/lib/holdfast/current')),
  ]);
  return Object.fromEntries(types) as Readonly<Record<string, readonly string[]>>;
}

function json(value: unknown): string {
  return `${JSON.stringify(value, undefined, 2)}\n`;
}

function readme(name: string): string {
  return `# ocf:local:${name}

- \`npm install\` installs the compiler. Run it once.
- \`npm test\` tests the agent without a cluster and reports what to change. It requires Holdfast's \`crm\` on this host.
- \`npm run build\` creates \`agent.js\`, and a \`.js\` file for each file that it imports. Copy them and \`package.json\` to \`/etc/holdfast/agents/${name}\` on every node to install the agent \`ocf:local:${name}\`; \`node_modules\` is not needed there.
- \`crm configure primitive my-${name} ocf:local:${name}\` creates a resource that uses the agent.
`;
}

/** The template of the agent. `NAME` is replaced with the agent's name. */
const AGENT = `#!/usr/bin/env node
/** ocf:local:NAME runs a program. */
import {
  type Context,
  defineAgent,
  monitorServiceProcess,
  type ServiceProcess,
  startServiceProcess,
  stopServiceProcess,
} from '@holdfast/agent';
import { runAgentIfMain } from '@holdfast/agent/process';

const parameters = {
  command: {
    type: 'string',
    default: 'sleep infinity',
    shortdesc: 'What to run',
    longdesc: 'The program and its arguments, separated by spaces.',
  },
} as const;

export const agent = defineAgent({
  name: 'NAME',
  provider: 'local',
  version: '0.1.0',
  shortdesc: 'Runs a program',
  longdesc: 'Starts, monitors and stops a program.',
  parameters,
  actions: {
    // Start and stop must be idempotent. A failed stop gets the node fenced.
    start: { timeout: '20s', run: (context) => startServiceProcess(context, serviceOf(context)) },
    stop: { timeout: '20s', run: (context) => stopServiceProcess(context, serviceOf(context)) },
    monitor: {
      timeout: '20s',
      interval: '10s',
      run: (context) => monitorServiceProcess(context, serviceOf(context)),
    },
  },
});

function serviceOf(context: Context<typeof parameters>): ServiceProcess {
  return {
    command: context.parameters.command.split(' '),
    env: {},
    // Each resource has its own PID file, which does not survive a reboot.
    pidFile: \`\${context.stateFolder}/NAME-\${context.resource}.pid\`,
    stopTimeoutMs: 10_000,
  };
}

await runAgentIfMain(import.meta.url, agent);
`;
