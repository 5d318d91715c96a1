/** Collects every cluster secret known on this host, so that reports can redact them. */
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { environmentFiles, secretsInValue } from '@holdfast/base';
import { cibHiddenTexts, cibSecretValues, type HiddenText, parseXml } from '@holdfast/cib';
import { COROSYNC_CONF_PLACES, getConfValues } from '@holdfast/corosync-conf';
import { PACEMAKER_SECRETS } from '../../host/secret-files.ts';
import { fetchPrivateNames } from '../../core/cib/private-parameters.ts';
import type { CrmShell } from '../../core/shell.ts';

const CIBS = [
  'var/lib/holdfast/cib.xml',
  'var/lib/holdfast/cib.last.xml',
  'var/lib/pacemaker/cib/cib.xml',
];
const ENVIRONMENTS = [
  ...environmentFiles('holdfast'),
  ...environmentFiles('pacemaker'),
  'etc/environment',
];

export type ReportSecrets = {
  readonly values: readonly string[];
  readonly privateNames: readonly string[];
  /** The parts of the configuration that are not known to be harmless. */
  readonly hidden: readonly HiddenText[];
};

export async function collectReportSecrets(
  shell: CrmShell,
  liveCib: string | undefined,
): Promise<ReportSecrets> {
  const { root } = shell.options;
  const read = (path: string): Promise<string> =>
    readFile(join(root, path), 'utf8').catch(() => '');
  const cibs = [liveCib ?? '', ...(await Promise.all(CIBS.map(read)))];
  const confs = await Promise.all(COROSYNC_CONF_PLACES.map(read));
  const environments = await Promise.all(ENVIRONMENTS.map(read));
  const trees = cibs.flatMap((text) => {
    const parsed = parseXml(text);
    return parsed.ok ? [parsed.value] : [];
  });
  const privateNames = await fetchPrivateNames(shell, trees, { mayRunLocally: true });
  const values = [
    ...trees.flatMap((cib) => cibSecretValues(cib, privateNames)),
    ...confs.flatMap((text) => {
      const keys = getConfValues(text, 'totem.key');
      return keys.ok ? keys.value : [];
    }),
    ...environments.flatMap(environmentSecrets),
    ...environmentSecrets(
      Object.entries(process.env)
        .map(([name, value = '']) => `${name}=${value}`)
        .join('\n'),
    ),
    ...(await secretFiles(join(root, PACEMAKER_SECRETS))),
  ];
  return { values, privateNames, hidden: trees.flatMap((cib) => cibHiddenTexts(cib)) };
}

function environmentSecrets(text: string): readonly string[] {
  return [...text.matchAll(/^\s*(?:export\s+)?(\w+)=(["']?)(.*)\2\s*$/gm)].flatMap(
    ([, name = '', , value = '']) => secretsInValue(name, value),
  );
}

/** Returns the secret values that `lrm://` refers to. */
async function secretFiles(directory: string): Promise<readonly string[]> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true }).catch(
    () => [],
  );
  const files = entries.filter((entry) => entry.isFile() && !entry.name.endsWith('.sign'));
  return Promise.all(
    files.map(({ parentPath, name }) => readFile(join(parentPath, name), 'utf8').catch(() => '')),
  );
}
