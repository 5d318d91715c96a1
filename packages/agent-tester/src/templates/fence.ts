/** The template of a fence agent. docs/reference/writing-fence-agents.md shows the same code. */

const AGENT = `#!/usr/bin/env node
import { defineFenceAgent, fail, ok } from '@holdfast/agent';
import { runAgentIfMain } from '@holdfast/agent/process';

/** Sends one request to the device. Every problem is an error, never "off". */
async function request({ parameters, signal }, path) {
  const { ip, ipport, username, password } = parameters;
  const login = Buffer.from(\`\${username}:\${password}\`).toString('base64');
  const timeout = AbortSignal.timeout(5000);
  try {
    const response = await fetch(\`http://\${ip}:\${ipport}\${path}\`, {
      headers: { authorization: \`Basic \${login}\` },
      signal: AbortSignal.any([signal, timeout]),
    });
    if (!response.ok) return fail(\`\${ip} responded with HTTP \${response.status}\`);
    return ok(await response.json());
  } catch (error) {
    if (timeout.aborted) return fail(\`\${ip} did not respond within 5 s\`);
    return fail(\`the request to \${ip} failed: \${error.cause?.code ?? error.message}\`);
  }
}

const outlet = (plug) => \`/outlets/\${encodeURIComponent(plug)}\`;

export const agent = defineFenceAgent({
  name: 'NAME',
  version: '0.1.0',
  shortdesc: 'HTTP smart plug',
  longdesc: 'Switches the outlets of a smart plug through its HTTP interface.',
  parameters: {
    ip: { type: 'string', required: true, shortdesc: 'IPv4 address or host name' },
    ipport: { type: 'integer', default: 80, shortdesc: 'TCP port' },
    username: { type: 'string', default: 'admin', shortdesc: 'User name' },
    password: { type: 'string', required: true, isPrivate: true, shortdesc: 'Password' },
  },
  actions: {
    monitor: (context) => request(context, '/outlets'),
    // After set, the library polls status until the device reports the wanted state.
    set: (context, plug, wanted) => request(context, \`\${outlet(plug)}?turn=\${wanted}\`),
    status: async (context, plug) => {
      const response = await request(context, outlet(plug));
      if (!response.ok) return response;
      const { power } = response.value;
      return power === 'on' || power === 'off' ? ok(power) : fail(\`unknown state \${power}\`);
    },
  },
});

await runAgentIfMain(import.meta.url, agent);
`;

const DEVICE = `/** The protocol of the simulated device. The lab supplies the outlets and the faults. */
export const device = {
  http({ path, query, username, password }, lab) {
    if (!lab.login(username, password)) return { status: 401 };
    if (path === '/outlets') return { body: lab.outlets };
    const outlet = /^\\/outlets\\/(\\d+)$/.exec(path)?.[1];
    if (lab.power(outlet) === undefined) return { status: 404 };
    if (query.turn !== undefined && !lab.switch(outlet, query.turn)) return { status: 500 };
    return { body: { power: lab.power(outlet) } };
  },
};
`;

const README = `# stonith:NAME

\`agent.js\` is the fence agent, and \`device.js\` simulates its device. Change both to the protocol of your device.

- \`npm test\` runs the agent against the simulated device and its faults. It requires Holdfast's \`crm\` on this host.
- \`holdfast playground --fence-agent ./agent.js --device ./device.js\` starts a test cluster that fences with the agent.
- Copy this directory to \`/etc/holdfast/agents/NAME\` on every node to install the agent.

The guide is \`docs/reference/writing-fence-agents.md\` in the Holdfast manual.
`;

export const FENCE_TEMPLATE = { 'agent.js': AGENT, 'device.js': DEVICE, 'README.md': README };
