/** Reads the server and the credential of a kubeconfig file's current context. */
import { dirname, resolve } from 'node:path';
import { type AgentContext, errorMessage, fail, ok, type Result } from '@holdfast/agent';

export type Kubeconfig = {
  readonly server: string;
  readonly serverName?: string | undefined;
  readonly isInsecure: boolean;
  /** `ca`, `cert` and `key` are in PEM format. */
  readonly ca?: string | undefined;
  readonly cert?: string | undefined;
  readonly key?: string | undefined;
  readonly token?: string | undefined;
};

type Files = Pick<AgentContext['files'], 'read'>;
type Fields = Readonly<Record<string, unknown>>;
type Source = { readonly files: Files; readonly path: string };
type Text = Result<string | undefined, string>;

export async function readKubeconfig(
  files: Files,
  path: string,
): Promise<Result<Kubeconfig, string>> {
  const text = await readText(files, path);
  if (!text.ok) return text;
  const parsed = await parse(text.value);
  const selected = parsed.ok ? selectContext(fieldsOf(parsed.value)) : parsed;
  const config = selected.ok ? await resolveContext({ files, path }, selected.value) : selected;
  return config.ok ? config : fail(`${path}: ${config.fault}`);
}

export function isHttpsUrl(text: string): boolean {
  return URL.canParse(text) && new URL(text).protocol === 'https:';
}

async function readText(files: Files, path: string): Promise<Result<string, string>> {
  try {
    const text = await files.read(path);
    return text === undefined ? fail(`${path} does not exist`) : ok(text);
  } catch (cause) {
    return fail(`cannot read ${path}: ${errorMessage(cause)}`);
  }
}

async function parse(text: string): Promise<Result<unknown, string>> {
  if (text.includes('\0')) return fail('the file is not UTF-8 text');
  try {
    return ok(JSON.parse(text));
  } catch {
    return (await import('./yaml-text.ts')).parseYaml(text.replaceAll(/\r\n?/g, '\n'));
  }
}

export function fieldsOf(value: unknown): Fields {
  return typeof value === 'object' && value !== null ? (value as Fields) : {};
}

export function textOf(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function findNamed(root: Fields, kind: string, name: string | undefined): Result<Fields, string> {
  const list = root[`${kind}s`];
  const entries = (Array.isArray(list) ? list : []).map(fieldsOf);
  const [entry, second] = entries.filter((each) => each['name'] === name);
  if (entry !== undefined && second === undefined) return ok(fieldsOf(entry[kind]));
  return fail(`${kind}s has ${entry ? 'more than one' : 'no'} entry named "${name ?? ''}"`);
}

type Selected = { readonly cluster: Fields; readonly user: Fields };

function selectContext(root: Fields): Result<Selected, string> {
  const name = textOf(root['current-context']);
  if (name === undefined)
    return fail('current-context is not set; set it with kubectl config use-context');
  const context = findNamed(root, 'context', name);
  if (!context.ok) return context;
  const cluster = findNamed(root, 'cluster', textOf(context.value['cluster']));
  if (!cluster.ok) return cluster;
  const user = findNamed(root, 'user', textOf(context.value['user']));
  if (!user.ok) return user;
  const fields = { ...cluster.value, ...user.value };
  const unsupported = ['proxy-url', 'exec', 'auth-provider', 'as'].find((key) =>
    Boolean(fields[key]),
  );
  return unsupported === undefined
    ? ok({ cluster: cluster.value, user: user.value })
    : fail(
        `"${unsupported}" is not supported; connect directly, with a token or a client certificate`,
      );
}

async function resolveContext(
  source: Source,
  { cluster, user }: Selected,
): Promise<Result<Kubeconfig, string>> {
  const server = textOf(cluster['server']) ?? '';
  if (!isHttpsUrl(server))
    return fail(`server "${server}" is not a URL such as https://127.0.0.1:6443`);
  const parts = await Promise.all([
    readPem(source, cluster, 'certificate-authority'),
    readPem(source, user, 'client-certificate'),
    readPem(source, user, 'client-key'),
    readToken(source, user),
  ]);
  for (const part of parts) if (!part.ok) return part;
  const [ca, cert, key, token] = parts.map((part) => (part.ok ? part.value : undefined));
  if ((cert === undefined) !== (key === undefined))
    return fail('the user needs both client-certificate and client-key');
  if (cert === undefined && token === undefined)
    return fail('the user has neither a token nor a client certificate');
  const isInsecure = cluster['insecure-skip-tls-verify'] === true;
  return ok({
    server,
    serverName: textOf(cluster['tls-server-name']),
    isInsecure,
    ca,
    cert,
    key,
    token,
  });
}

async function readReferenced({ files, path }: Source, value: unknown): Promise<Text> {
  const name = textOf(value);
  return name === undefined ? ok(undefined) : readText(files, resolve(dirname(path), name));
}

async function readPem(source: Source, fields: Fields, name: string): Promise<Text> {
  const data = textOf(fields[`${name}-data`]);
  const pem: Text =
    data === undefined
      ? await readReferenced(source, fields[name])
      : ok(Buffer.from(data, 'base64').toString());
  if (!pem.ok || pem.value === undefined || /-----END [A-Z ]+-----/.test(pem.value)) return pem;
  return fail(
    data === undefined ? `${name} is not a PEM file` : `${name}-data is not base64-encoded PEM`,
  );
}

async function readToken(source: Source, user: Fields): Promise<Text> {
  const file = await readReferenced(source, user['tokenFile']);
  if (!file.ok) return file;
  const token = (file.value ?? textOf(user['token']))?.trim();
  return token === undefined || /^[!-~]+$/.test(token)
    ? ok(token)
    : fail('the token must be one word of ASCII characters');
}
