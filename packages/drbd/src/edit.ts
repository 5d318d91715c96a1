/** Changes single settings in the text of a DRBD configuration file. Comments, layout and other resources are kept. */
import { fail, ok, type Result } from '@holdfast/base';
import { everyStatement, findResource, type Statement } from './dump.ts';
import { type DrbdSetting, formatDrbdSetting } from './tuning.ts';

type Edited = Result<string, string>;
/** `host` is the name in an `on` section. */
type HostOfResource = { readonly resource: string; readonly host: string };

/** Sets an option for all connections or disks of the resource. This overrides the `common` section. */
export function setDrbdOption(text: string, resource: string, setting: DrbdSetting): Edited {
  const found = findResource(text, resource);
  if (found === undefined) return fail(`the file does not define the resource ${resource}`);
  const line = formatDrbdSetting(setting);
  const present = named(everyStatement(found.block), setting.option);
  if (present.length > 0)
    return ok(present.reduceRight((edited, each) => replace(edited, each, line), text));
  // `disk` with a path is not a section.
  const section = named(found.block, setting.section).find(({ words }) => words.length === 1);
  return ok(
    section === undefined
      ? insert(text, found, `${setting.section} { ${line} }`)
      : insert(text, section, line),
  );
}

/** Sets one host's backing disk. If the hosts have inherited a common path, the others keep it. */
export function setDrbdDiskPath(
  text: string,
  target: HostOfResource & { readonly volume: number },
  path: string,
): Edited {
  const found = findHost(text, target);
  if (!found.ok) return found;
  const { resource, host } = found.value;
  const line = `disk "${path.replace(/["\\]/g, '\\$&')}";`;
  const volumes = named([...host.block, ...resource.block], 'volume');
  const volume = volumes.find(({ words }) => Number(words[1]) === target.volume);
  if (volume === undefined && (volumes.length > 0 || target.volume !== 0))
    return fail(`${target.resource} has no volume ${target.volume}`);
  if (volume !== undefined && !host.block.includes(volume))
    return ok(insert(text, host, `volume ${target.volume} { ${line} }`));
  const parent = volume ?? host;
  const disk = named(parent.block, 'disk').find(({ words }) => words.length > 1);
  return ok(disk === undefined ? insert(text, parent, line) : replace(text, disk, line));
}

/** Sets one host's IP address, and keeps its port. */
export function setDrbdAddress(text: string, target: HostOfResource, address: string): Edited {
  const found = findHost(text, target);
  if (!found.ok) return found;
  const explicit = named(everyStatement(found.value.resource.block), 'host').filter(
    ({ words }) => words[1] === target.host && words[2] === 'address',
  );
  const [only, other] = explicit.length > 0 ? explicit : named(found.value.host.block, 'address');
  const [, kind, port] =
    /^((?:host \S+ )?address) (?:ipv[46] )?\S+ ?: ?(\d+)$/.exec(only?.words.join(' ') ?? '') ?? [];
  if (only === undefined || other !== undefined || kind === undefined)
    return fail(`${target.resource} does not have exactly one IP address for ${target.host}`);
  const endpoint = formatDrbdEndpoint(address, Number(port));
  return ok(
    only.words.join(' ').endsWith(` ${endpoint}`)
      ? text
      : replace(text, only, `${kind} ${endpoint};`),
  );
}

export function formatDrbdEndpoint(address: string, port: number): string {
  return `${address.includes(':') ? `ipv6 [${address}]` : address}:${port}`;
}

function findHost(
  text: string,
  target: HostOfResource,
): Result<{ readonly resource: Statement; readonly host: Statement }, string> {
  const resource = findResource(text, target.resource);
  if (resource === undefined)
    return fail(`the file does not define the resource ${target.resource}`);
  const host = named(resource.block, 'on').find(
    ({ words }) => words.length === 2 && words[1] === target.host,
  );
  return host === undefined
    ? fail(`${target.resource} has no section "on ${target.host}"`)
    : ok({ resource, host });
}

function named(statements: readonly Statement[], keyword: string): readonly Statement[] {
  return statements.filter(({ words }) => words[0] === keyword);
}

function replace(text: string, { start, end }: Statement, line: string): string {
  return `${text.slice(0, start)}${line}${text.slice(end)}`;
}

/** Adds the first statement of a section. It gets its own line if the section's other statements have theirs. */
function insert(text: string, { end }: Statement, line: string): string {
  const [, rest = '', newline = ' ', indent = ''] =
    /^([ \t]*(?:#[^\r\n]*)?)(\r?\n)[\r\n]*([ \t]*)/.exec(text.slice(end)) ?? [];
  const at = end + rest.length;
  return `${text.slice(0, at)}${newline}${indent}${line}${text.slice(at)}`;
}
