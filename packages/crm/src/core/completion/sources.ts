/** Sources of completion candidates: IDs, nodes, agents and parameters of the live cluster. */
import { readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { CLUSTER_PROPERTIES, everyElement, META_ATTRIBUTES, type XmlElement } from '@holdfast/cib';
import { cibSectionElements, everyResourceElement } from '@holdfast/crm-language';
import { asExplainTopic, EXPLAIN_TOPIC_HELP } from '../explain-topics.ts';
import type { ShellArgumentKind } from '../command-table.ts';
import { fetchAgentMetadata, fetchAgentNames } from '../agents.ts';
import { cibNodeNames, fetchCib } from '../cib/change.ts';
import { cibCopyNames } from '../cib/shadow-copies.ts';
import type { CrmShell } from '../shell.ts';
import { configuredServices } from '../cib/resource-names.ts';

export type ShellCandidate = {
  readonly word: string;
  readonly help?: string;
  /** True if no space should be appended, as after `ip=`, `ocf:` or a directory. */
  readonly isOpen?: boolean;
};

const AGENT_CLASSES = ['ocf', 'stonith', 'systemd', 'lsb', 'service'];
const OPERATIONS = ['start', 'stop', 'monitor', 'promote', 'demote', 'notify', 'migrate_to'].concat(
  'migrate_from',
  'reload',
  'validate-all',
);

/** Returns the draft if there is one, and otherwise the live CIB. Returns undefined if the daemon does not respond. */
export async function completionCib(shell: CrmShell): Promise<XmlElement | undefined> {
  if (shell.draft !== undefined) return shell.draft.cib;
  const read = await fetchCib(shell);
  return read.ok ? read.value.cib : undefined;
}

/**
 * Returns the candidates for an argument. `typed` is the partial word, which narrows the lookup of files and agents.
 * `given` holds the preceding words.
 */
export async function completionCandidates(
  shell: CrmShell,
  kind: ShellArgumentKind,
  typed: string,
  given: readonly string[] = [],
): Promise<readonly ShellCandidate[]> {
  if (typeof kind !== 'string') return 'from' in kind ? [] : kind.map((word) => ({ word }));
  switch (kind) {
    case 'node':
    case 'host':
      return inCib(shell, cibNodeNames);
    case 'resource':
      return inCib(shell, resourceIds);
    case 'service':
      return inCib(shell, (cib) => [
        ...resourceIds(cib),
        ...configuredServices(cib).map(({ name }) => name),
      ]);
    case 'device':
      return inCib(shell, (cib) =>
        everyResourceElement(cib)
          .filter(({ attributes }) => attributes['class'] === 'stonith')
          .map(idOf),
      );
    case 'object':
      return inCib(shell, configuredIds);
    case 'explain-subject':
    case 'explain-name':
      return explainCandidates(shell, kind === 'explain-subject' ? undefined : given);
    case 'agent':
      return agentCandidates(shell, typed);
    case 'copy':
      return (await cibCopyNames(shell)).map((word) => ({ word }));
    case 'parameter':
      return parametersOfResource(shell, given[0] ?? '');
    case 'meta-attribute':
      return META_ATTRIBUTES.map(({ name, meaning }) => ({ word: name, help: meaning }));
    case 'operation':
      return OPERATIONS.map((word) => ({ word }));
    case 'file':
    case 'directory':
      return fileCandidates(typed, kind === 'directory');
    case 'property':
      return CLUSTER_PROPERTIES.map(({ name, meaning }) => ({ word: name, help: meaning }));
    case 'address':
    case 'interface':
    case 'text':
    case 'lifetime':
    case 'duration':
    case 'score':
    case 'number':
      return [];
  }
}

/**
 * Returns the candidates for `explain`. `given` holds the preceding words, including the subject, or is undefined if
 * the subject itself is being completed.
 */
async function explainCandidates(
  shell: CrmShell,
  given: readonly string[] | undefined,
): Promise<readonly ShellCandidate[]> {
  const topic = given?.map(asExplainTopic).find((each) => each !== undefined);
  if (given !== undefined && (topic === undefined || topic === 'quorum')) return [];
  const nodes = await completionCandidates(shell, 'node', '');
  if (topic !== undefined && topic !== 'stop') return nodes;
  const topics = topic === undefined ? Object.entries(EXPLAIN_TOPIC_HELP) : [];
  return [
    ...nodes,
    ...(await completionCandidates(shell, 'service', '')),
    ...topics.map(([word, help]) => ({ word, help })),
  ];
}

async function inCib(
  shell: CrmShell,
  find: (cib: XmlElement) => readonly string[],
): Promise<readonly ShellCandidate[]> {
  const cib = await completionCib(shell);
  return cib === undefined ? [] : [...new Set(find(cib))].map((word) => ({ word }));
}

function resourceIds(cib: XmlElement): readonly string[] {
  return everyResourceElement(cib)
    .filter(({ name }) => name !== 'template')
    .map(idOf);
}

function idOf({ attributes }: XmlElement): string {
  return attributes['id'] ?? '';
}

/** Returns the user-assigned IDs, excluding those of nested attribute sets and pairs. */
function configuredIds(cib: XmlElement): readonly string[] {
  const sections = ['constraints', 'tags', 'alerts', 'acls'];
  return [
    ...everyResourceElement(cib).map(idOf),
    ...sections.flatMap((name) => cibSectionElements(cib, name).map(idOf)),
    ...cibNodeNames(cib),
  ].filter((id) => id !== '');
}

/**
 * Completes an agent name such as `ocf:heartbeat:IPaddr2` one component at a time. A word without a colon also
 * matches OCF agent types.
 */
async function agentCandidates(shell: CrmShell, typed: string): Promise<readonly ShellCandidate[]> {
  const [standard = ''] = typed.split(':');
  const isWhole = typed.includes(':');
  const known = await fetchAgentNames(shell, isWhole ? standard : 'ocf');
  const names = known.ok ? known.value : [];
  if (!isWhole) {
    const classes = AGENT_CLASSES.map((word) => ({ word: `${word}:`, isOpen: true }));
    const types = new Set(names.map((name) => name.split(':').at(-1) ?? ''));
    return [...classes, ...[...types].map((word) => ({ word }))];
  }
  const isAtProvider = standard === 'ocf' && typed.split(':').length === 2;
  if (!isAtProvider) return names.map((word) => ({ word }));
  const providers = new Set(names.map((name) => name.split(':').slice(0, 2).join(':')));
  return [...providers].map((provider) => ({ word: `${provider}:`, isOpen: true }));
}

async function fileCandidates(
  typed: string,
  isDirectoryWanted: boolean,
): Promise<readonly ShellCandidate[]> {
  const directory = typed.endsWith('/') ? typed : dirname(typed);
  const shown = typed.includes('/') ? directory : '';
  try {
    const entries = await readdir(directory, { withFileTypes: true });
    return entries
      .filter((entry) => entry.isDirectory() || !isDirectoryWanted)
      .filter(({ name }) => !name.startsWith('.'))
      .map((entry) => {
        const word = join(shown, entry.name);
        return entry.isDirectory() ? { word: `${word}/`, isOpen: true } : { word };
      });
  } catch {
    return [];
  }
}

async function parametersOfResource(
  shell: CrmShell,
  id: string,
): Promise<readonly ShellCandidate[]> {
  const cib = await completionCib(shell);
  const agent = cib === undefined ? undefined : agentOfResource(cib, id);
  const metadata = agent === undefined ? undefined : await fetchAgentMetadata(shell, agent);
  const parameters = metadata?.ok === true ? metadata.value.parameters : [];
  return parameters.map(({ name, meaning }) => ({ word: name, help: meaning }));
}

/** Returns the agent of a resource or template, such as `ocf:heartbeat:IPaddr2`. */
export function agentOfResource(cib: XmlElement, id: string): string | undefined {
  const found = [...everyElement(cib)].find(
    ({ name, attributes }) => /^(primitive|template)$/.test(name) && attributes['id'] === id,
  );
  if (found === undefined) return undefined;
  const { class: standard = '', provider, type = '', template } = found.attributes;
  if (template !== undefined) return agentOfResource(cib, template);
  return [standard, ...(provider === undefined ? [] : [provider]), type].join(':');
}
