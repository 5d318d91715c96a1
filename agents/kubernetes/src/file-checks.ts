/** Warns about files that would break Kubernetes later: keys that differ between nodes, and expiring certificates. */
import { createHash } from 'node:crypto';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage, type Warning } from '@holdfast/agent';
import {
  type CertificateExpiry,
  certificateExpiryWarning,
  pemChainValidUntilMs,
} from '@holdfast/certificates';
import { readKubeconfig } from './kubeconfig.ts';
import { type KubernetesContext, splitPaths } from './parameters.ts';

const CERTIFICATE = /\.(crt|pem)$/;
const KUBECONFIG = /\.(conf|kubeconfig|yaml)$/;
/** A kubelet keeps the certificates that it has replaced. `kubelet-client-current.pem` links to the one in use. */
const ROTATED = /^kubelet-\w+-\d{4}-/;

export function digestAttribute({ resource }: KubernetesContext): string {
  return `${resource}-files`;
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}

export async function sharedFileWarnings(context: KubernetesContext): Promise<readonly Warning[]> {
  const { attributes, files, parameters } = context;
  const own = await Promise.all(
    splitPaths(parameters.shared_files).map(async (path) => {
      const text = await files.read(path).catch(() => undefined);
      return {
        path,
        key: `${digest(path)}:`,
        content: text === undefined ? 'missing' : digest(text),
      };
    }),
  );
  if (own.length === 0) return [];
  const value = own.map(({ key, content }) => key + content).join(',');
  const published = await attributes.getAll(digestAttribute(context));
  if (published.get(context.node ?? '') !== value)
    await attributes.set(digestAttribute(context), value, { isPrivate: true });
  return own.flatMap(({ path, key, content }) => {
    if (content === 'missing')
      return [{ code: 'file-missing', message: `${path} is missing or unreadable` }];
    const others = [...published]
      .filter(
        ([node, theirs]) =>
          node !== context.node &&
          theirs.includes(key) &&
          ![content, 'missing'].some((each) => theirs.includes(key + each)),
      )
      .map(([node]) => node);
    const message = `${path} is different on ${others.join(', ')}; copy the correct file to all nodes`;
    return others.length === 0 ? [] : [{ code: 'files-differ', message }];
  });
}

/** Reports only the certificate that expires first, because a distribution renews its certificates together. */
export async function certificateWarnings(context: KubernetesContext): Promise<readonly Warning[]> {
  const warnings: Warning[] = [];
  const unreadable =
    (path: string) =>
    (cause: unknown): [] => {
      warnings.push({
        code: 'certificate-unreadable',
        harmless: true,
        message: `cannot check ${path}: ${errorMessage(cause)}`,
      });
      return [];
    };
  const paths = [context.parameters.kubeconfig];
  for (const directory of splitPaths(context.parameters.certificates))
    paths.push(...(await listCertificates(directory).catch(unreadable(directory))));
  const expiries = await Promise.all(
    paths.map((path) => readExpiry(context, path).catch(unreadable(path))),
  );
  const [first] = expiries.flat().sort((a, b) => a.validUntilMs - b.validUntilMs);
  return first === undefined ? warnings : [...warnings, ...expiryWarnings(first, context.now())];
}

/** Until the certificate expires, the warning needs attention but permits the reboot that may renew it. */
export function expiryWarnings(expiry: CertificateExpiry, nowMs: number): readonly Warning[] {
  const message = certificateExpiryWarning(expiry, nowMs);
  return message === undefined
    ? []
    : [{ code: 'certificate-expiry', message, harmless: expiry.validUntilMs > nowMs }];
}

/** When k3s starts, it renews the certificates that expire within 90 days, except for its authorities. */
export function isRenewedAtStart(path: string): boolean {
  return path.includes('/rancher/k3s/');
}

async function listCertificates(directory: string): Promise<readonly string[]> {
  return (await readdir(directory))
    .filter((name) => (CERTIFICATE.test(name) || KUBECONFIG.test(name)) && !ROTATED.test(name))
    .map((name) => join(directory, name));
}

async function readExpiry({ files }: KubernetesContext, path: string): Promise<CertificateExpiry> {
  const name = `a certificate in ${path}`;
  const fix = isRenewedAtStart(path)
    ? 'run systemctl restart k3s, one node at a time; if the date remains, see k3s certificate rotate-ca'
    : 'renew it, and restart the programs that use it';
  if (CERTIFICATE.test(path))
    return { name, fix, validUntilMs: pemChainValidUntilMs((await files.read(path)) ?? '') };
  const config = await readKubeconfig(files, path);
  return {
    name,
    fix,
    validUntilMs: pemChainValidUntilMs(
      config.ok ? [config.value.cert, config.value.ca].join('\n') : '',
    ),
  };
}
