/** The setup questions and fence devices for virtual machines. The agents come from the distribution's fence-agents. */
import { faultOfHost, type SetupAnswers, type SetupQuestion } from './question.ts';

type Parameters = Readonly<Record<string, string>>;

export type Hypervisor = {
  /** The value of `--fence`. */
  readonly name: string;
  readonly agent: string;
  readonly help: string;
  /** Describes the server, in front of the node's name. */
  readonly server: string;
  readonly user: Omit<SetupQuestion, 'option'>;
  readonly machine: (node: string) => Omit<SetupQuestion, 'option'>;
  readonly login: (known: SetupAnswers, answers: SetupAnswers) => readonly SetupQuestion[];
  readonly parameters: (answers: SetupAnswers) => Parameters;
};

const NO_KEY = 'password';
const DEFAULT_KEY = '/root/.ssh/fence';
const PASSWORD = { option: 'password-file', text: 'Password of that user', isSecret: true };

function matching(pattern: RegExp, advice: string): (answer: string) => string | undefined {
  return (answer) => (pattern.test(answer) ? undefined : advice);
}

function sshLogin(known: SetupAnswers, answers: SetupAnswers): readonly SetupQuestion[] {
  const hasPassword = PASSWORD.option in answers;
  const identity = {
    option: 'fence-identity',
    text: `Private SSH key, with the same path on every node, or the word ${NO_KEY}`,
    proposal: known['fence-identity'] ?? (hasPassword ? NO_KEY : DEFAULT_KEY),
    isSettled: hasPassword,
    check: matching(
      /^(password|\/[\w./@+-]+)(?<!\.pub)$/,
      `enter the absolute path of the private key, without spaces, or the word ${NO_KEY}`,
    ),
  };
  // Together with a key, the password is its passphrase.
  return hasPassword || answers[identity.option] === NO_KEY ? [identity, PASSWORD] : [identity];
}

/**
 * Replaces the agent's default, which only starts a shell with the prompt that the agent expects. The agent would accept
 * any new host key, wait for a dead host until it is killed, and take a translated "running" for "off". Without the
 * URI, a user other than root sees only the machines of their own session.
 */
function sshOptions(user: string | undefined, hasKey: boolean): string {
  // After a rejected login, the agent would wait at the next password prompt.
  const login = hasKey ? 'PreferredAuthentications=publickey' : 'NumberOfPasswordPrompts=1';
  const uri = user === 'root' ? '' : ' LIBVIRT_DEFAULT_URI=qemu:///system';
  const shell = `env LC_ALL=C HISTFILE=${uri} PS1="[EXPECT]# " /bin/bash --noprofile --norc`;
  return `-o StrictHostKeyChecking=yes -o ConnectTimeout=5 -o ${login} -t '${shell}'`;
}

function httpsLogin(known: SetupAnswers): readonly SetupQuestion[] {
  const certificate = {
    option: 'fence-certificate',
    text: "Check of the server's certificate: system (the CAs that the node trusts) or insecure",
    proposal: known['fence-certificate'] ?? 'system',
    check: matching(
      /^(system|insecure)$/,
      "this agent takes no fingerprint or CA file; add the CA to every node's trust store (docs/operate/fence-devices.md#fencing-virtual-machines) and enter system, or enter insecure",
    ),
  };
  return [certificate, PASSWORD];
}

function tlsParameters(answers: SetupAnswers): Parameters {
  return answers['fence-certificate'] === 'insecure' ? { ssl_insecure: '1' } : { ssl_secure: '1' };
}

export const LIBVIRT: Hypervisor = {
  name: 'libvirt',
  agent: 'fence_virsh',
  help: 'a virtual machine under libvirt (KVM), over SSH to its hypervisor',
  server: 'hypervisor that runs',
  user: {
    text: 'SSH user on the hypervisor: root, or a member of the group libvirt',
    proposal: 'root',
    check: matching(/^\w[\w.@-]*$/, 'enter a user name, such as root'),
  },
  machine: (node) => ({
    text: `Name or UUID of ${node} in libvirt (virsh list)`,
    proposal: node,
    // The agent types the name into a shell, and virsh reads a number as an ID that changes at every start.
    check: matching(
      /^(?!\d+$)\w[\w.+-]*$/,
      'the agent cannot use a number, or a name with spaces or special characters; enter the UUID (virsh domuuid)',
    ),
  }),
  login: sshLogin,
  parameters: ({ 'fence-identity': key = NO_KEY, 'fence-user': user }) => ({
    ...(key !== NO_KEY && { identity_file: key }),
    ssh_options: sshOptions(user, key !== NO_KEY),
  }),
};

export const PROXMOX: Hypervisor = {
  name: 'proxmox',
  agent: 'fence_pve',
  help: 'a virtual machine under Proxmox VE (tested against a simulation only)',
  server: 'Proxmox host that runs',
  user: {
    text: 'Proxmox user, such as fence@pve',
    check: matching(
      /^[^\s!]+@[\w.-]+$/,
      'enter a user with its realm, such as fence@pve; the agent cannot use an API token',
    ),
  },
  machine: (node) => ({
    text: `VM ID of ${node} (qm list)`,
    check: matching(/^[1-9]\d{2,8}$/, "enter the machine's numeric ID, such as 101"),
  }),
  login: httpsLogin,
  // Without pve_node_auto, the agent takes the target's node name for the name of the Proxmox host.
  parameters: (answers) => ({ ...tlsParameters(answers), pve_node_auto: '1', vmtype: 'qemu' }),
};

export const VMWARE: Hypervisor = {
  name: 'vmware',
  agent: 'fence_vmware_rest',
  help: 'a virtual machine under VMware vCenter, not ESXi alone (tested against a simulation only)',
  server: 'vCenter server that manages',
  user: { text: 'vCenter user, such as fence@vsphere.local' },
  machine: (node) => ({
    text: `Name of ${node} in vCenter`,
    proposal: node,
    check: matching(/^[^,]+$/, 'the agent reads a comma as a list of machines; rename the machine'),
  }),
  login: httpsLogin,
  // The monitor lists the machines, and vCenter refuses to list more than 1000.
  parameters: (answers) => ({
    ...tlsParameters(answers),
    filter: `filter.names=${encodeURIComponent(answers['fence-plug'] ?? '')}`,
  }),
};

export const HYPERVISORS = [LIBVIRT, PROXMOX, VMWARE];

export function hypervisorQuestions(
  { name, server, user, machine, login }: Hypervisor,
  node: string,
  inherited: SetupAnswers,
  answers: SetupAnswers = {},
): readonly SetupQuestion[] {
  const known = inherited['fence'] === name ? inherited : {};
  // Any host of a Proxmox cluster would pass the test, and hide that the nodes run on different ones.
  const proposal = name === PROXMOX.name ? undefined : known['fence-address'];
  const isSameServer = (answers['fence-address'] ?? proposal) === known['fence-address'];
  const check = (answer: string): string | undefined =>
    isSameServer && answer === known['fence-plug']
      ? `that machine is another node; enter the one that runs ${node}`
      : machine(node).check?.(answer);
  return [
    {
      option: 'fence-address',
      text: `Address of the ${server} ${node}`,
      proposal,
      check: faultOfAddress,
    },
    { ...machine(node), option: 'fence-plug', check },
    { ...user, option: 'fence-user', proposal: known['fence-user'] ?? user.proposal },
    ...login(known, answers),
  ];
}

export function hypervisorParameters(
  hypervisor: Hypervisor,
  node: string,
  answers: SetupAnswers,
): Parameters {
  const { host, port } = splitAddress(answers['fence-address'] ?? '');
  const password = answers[PASSWORD.option];
  return {
    pcmk_host_list: node,
    plug: answers['fence-plug'] ?? '',
    // The HTTPS agents put the address into a URL unchanged.
    ip: hypervisor === LIBVIRT ? host : bracketed(host),
    ...(port !== undefined && { ipport: port }),
    username: answers['fence-user'] ?? '',
    ...(password !== undefined && { password }),
    ...hypervisor.parameters(answers),
    // The queries reveal a revoked login, and a machine that was renamed or moved to another hypervisor.
    pcmk_query_power: 'true',
  };
}

/** Returns the settings that the next node's device may share, or undefined if setup does not offer the agent. */
export function answersFromHypervisorDevice(
  agent: string,
  parameters: Parameters,
): Readonly<Record<string, string | undefined>> | undefined {
  const hypervisor = HYPERVISORS.find((each) => each.agent === agent);
  if (hypervisor === undefined) return undefined;
  const { ipaddr, ip = ipaddr, ipport, login, username = login } = parameters;
  const isInsecure = /^(1|yes|on|true)$/i.test(String(parameters['ssl_insecure']));
  return {
    fence: hypervisor.name,
    'fence-address': ip === undefined || ipport === undefined ? ip : `${bracketed(ip)}:${ipport}`,
    'fence-user': username,
    'fence-plug': parameters['plug'],
    ...(hypervisor === LIBVIRT && { 'fence-identity': parameters['identity_file'] ?? NO_KEY }),
    ...(isInsecure && { 'fence-certificate': 'insecure' }),
  };
}

function bracketed(host: string): string {
  return /^[^[]*:/.test(host) ? `[${host}]` : host;
}

function splitAddress(answer: string): { host: string; port: string | undefined } {
  const [, host = answer, port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(answer) ?? [];
  return { host: host.replace(/^\[(.*)\]$/, '$1'), port };
}

function faultOfAddress(answer: string): string | undefined {
  const { host, port = '1' } = splitAddress(answer);
  const isHost = faultOfHost(host) === undefined && !host.startsWith('-');
  return isHost && Number(port) >= 1 && Number(port) <= 65_535
    ? undefined
    : 'enter HOST or HOST:PORT, without a user name or https://';
}
