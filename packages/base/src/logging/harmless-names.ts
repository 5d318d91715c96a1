/** Classifies a parameter or an attribute by the end of its name. */

/**
 * - `command`: a command line, of which only the program and the variables' names are harmless.
 * - `variables`: assignments, such as an environment or a connection string.
 * - `opaque`: a value that often is, or contains, a credential.
 * - `descriptive`: an address, a name, a path, a quantity or a choice.
 */
export type ValueKind = 'command' | 'variables' | 'opaque' | 'descriptive' | 'unknown';

/** Matches a name that ends in one of `suffixes`, or whose last word is one of `words`, also in the plural. */
function endingIn(suffixes: string, words: string): RegExp {
  const anyOf = (list: string): string => list.trim().split(/\s+/).join('|');
  return new RegExp(`(?:${anyOf(suffixes)}|(?:^|[_.-])(?:${anyOf(words)}))(?:e?s)?\\d*$`, 'i');
}

const KINDS: readonly (readonly [ValueKind, RegExp])[] = [
  // The fencer's own parameters, DRBD's file and the OIDs of a PDU have no common ending.
  ['descriptive', /^(pcmk_|oid_)|^(drbdconf|(systems|redfish)[_-]uri)$/],
  ['command', /^command_/],
  ['command', endingIn('command cmd script exec hook', 'check program')],
  ['variables', endingIn('env environment dsn conninfo connection connstr', 'var variable')],
  [
    'opaque',
    endingIn(
      'url uri endpoint option opt arg argument param parameter key credential licen[cs]e header',
      'auth cred pin code salt hash seed cookie session(_?id)? sig signature pw recipient',
    ),
  ],
  [
    'descriptive',
    endingIn(
      `addr address host node server port target destination gateway netmask broadcast network interface iface
       name user login owner group domain project instance resource attribute label image container service
       file dir directory path socket config conf configuration certificate binary device disk volume pool mountpoint
       list timeout interval delay time wait count size limit speed score multiplier
       type mode method level policy action role state version format protocol transport signal engine family`,
      `ip vip ipv nic mac vlan bridge route table net tcp udp peer plug outlet map share hypervisor raiddev drive slave point clientspec
       id uid gid sid fsid vmid uuid iqn nqn lun portal dev vg lv db database pgdata pgdb pgdba unit tag
       bin exe pid log suffix prefix cert ca link local src source root home region zone fingerprint
       on prot proto cipher privlvl firmware implementation provide require message email subject`,
    ),
  ],
];

export function valueKindOf(name: string): ValueKind {
  return KINDS.find(([, pattern]) => pattern.test(name))?.[0] ?? 'unknown';
}
