/** What `crm ra new` writes: an agent that runs a process, and what belongs around it. */
import { installedAgentTypes } from '@holdfast/base/installation';

/** Texts by file name. */
export function agentProjectFiles(name: string): Readonly<Record<string, string>> {
  return {
    'agent.ts': AGENT.replaceAll('NAME', name),
    'package.json': json({
      ...{ name, version: '0.1.0', private: true, type: 'module' },
      scripts: { build: 'tsc', test: 'crm ra test agent.ts' },
      holdfast: { agents: ['agent.js'] },
      devDependencies: { '@types/node': '^20.19.0', typescript: '^5.9.0' },
    }),
    'tsconfig.json': json({
      compilerOptions: {
        ...{
          module: 'nodenext',
          target: 'es2022',
          types: ['node'],
          strict: true,
          skipLibCheck: true,
        },
        // The library comes with Holdfast: there is nothing to install for it.
        paths: lastingAgentTypes(),
      },
      files: ['agent.ts'],
    }),
    'README.md': readme(name),
  };
}

/** The Debian package has a folder for each version, which goes with it, and a link to the newest. */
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

- \`npm install\` brings the compiler, once.
- \`npm test\` runs the agent without a cluster, and says what to change. It takes \`crm\` of Holdfast on this host.
- \`npm run build\` writes \`agent.js\`. With \`package.json\`, in a folder \`/etc/holdfast/agents/${name}\` on every node, it is the agent \`ocf:local:${name}\`; \`node_modules\` is not needed there.
- \`crm configure primitive my-${name} ocf:local:${name}\` uses it.
`;
}

/** `NAME` stands for the agent's. */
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
  longdesc: 'Starts a program, watches its process, and ends it.',
  parameters,
  actions: {
    // The cluster may start what runs already, and stop what is stopped. A stop that fails costs the node its power.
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
    // Two resources of this agent do not share it; after a boot it is gone.
    pidFile: \`\${context.stateFolder}/NAME-\${context.resource}.pid\`,
    stopTimeoutMs: 10_000,
  };
}

await runAgentIfMain(import.meta.url, agent);
`;
