/** Tests the editor on hand-written resource files, and the hiding of their secrets. */
import { maskSecretsInText, ok } from '@holdfast/base';
import {
  describeDrbdFailure,
  hideDrbdSecrets,
  setDrbdAddress,
  setDrbdDiskPath,
  setDrbdOption,
} from '@holdfast/drbd';
import t from 'tap';

const OTHERS =
  '# resource r0 { net {\nskip resource r0 { }\nresource r00 { net { verify-alg md5; } }\n';
const file = (body: string): string => `${OTHERS}resource "r0" {${body}}\n`;
const DIGEST = { section: 'net', option: 'verify-alg', value: '"sha1"' } as const;
const HOST = { resource: 'r0', host: 'a' };

void t.test('a net option is added or replaced in place', (t) => {
  for (const [before, after] of [
    [' on a { } ', ' net { NEW } on a { } '],
    [
      'net { # verify-alg x; }\r\n\tprotocol C; }',
      'net { # verify-alg x; }\r\n\tNEW\r\n\tprotocol C; }',
    ],
    [
      'net { verify-alg ""; } connection { net { verify-alg md5; } }',
      'net { NEW } connection { net { NEW } }',
    ],
    ['skip { verify-alg md5; } net {}', 'skip { verify-alg md5; } net { NEW}'],
  ] as const)
    t.same(
      setDrbdOption(file(before), 'r0', DIGEST),
      ok(file(after.replaceAll('NEW', 'verify-alg "sha1";'))),
    );
  t.match(setDrbdOption(OTHERS, 'r0', DIGEST), { fault: /does not define/ });
  t.end();
});

void t.test('a disk option goes into a section, not after the path of a disk', (t) => {
  const rate = { section: 'disk', option: 'c-min-rate', value: '20M' } as const;
  for (const [before, after] of [
    [' disk /x;', ' disk { NEW } disk /x;'],
    ['disk /x; disk { fencing dont-care; }', 'disk /x; disk { NEW fencing dont-care; }'],
    [' on a { disk { } }', ' disk { NEW } on a { disk { } }'],
  ] as const)
    t.same(
      setDrbdOption(file(before), 'r0', rate),
      ok(file(after.replace('NEW', 'c-min-rate 20M;'))),
    );
  t.end();
});

void t.test('a disk path changes for one host and one volume', (t) => {
  for (const [before, after] of [
    ['on b { disk /x; } on a { disk { } disk /x; }', 'on b { disk /x; } on a { disk { } NEW }'],
    ['disk /x; on a { }', 'disk /x; on a { NEW }'],
    ['volume 0 { disk /x; } on a { }', 'volume 0 { disk /x; } on a { volume 0 { NEW } }'],
    [
      'on a { volume 1 { disk /x; } volume 0 { disk /y; } }',
      'on a { volume 1 { disk /x; } volume 0 { NEW } }',
    ],
  ] as const)
    t.same(
      setDrbdDiskPath(file(before), { ...HOST, volume: 0 }, '/n'),
      ok(file(after.replace('NEW', 'disk "/n";'))),
    );
  t.match(setDrbdDiskPath(file('on a { disk /x; }'), { ...HOST, volume: 1 }, '/n'), {
    fault: /no volume 1/,
  });
  t.end();
});

void t.test('an address keeps its port', (t) => {
  const edit = (body: string): unknown => setDrbdAddress(file(body), HOST, 'fd00::1');
  t.same(
    edit('on a { address ipv4 192.0.2.1:7790; }'),
    ok(file('on a { address ipv6 [fd00::1]:7790; }')),
  );
  const path = 'path { host a address 192.0.2.1:7; }';
  t.same(
    edit(`on a { } connection { ${path} }`),
    ok(file('on a { } connection { path { host a address ipv6 [fd00::1]:7; } }')),
  );
  t.match(edit(`on a { } connection { ${path} ${path} }`), { fault: /exactly one IP address/ });
  t.match(edit('floating 192.0.2.1:7;'), { fault: /no section "on a"/ });
  t.end();
});

void t.test('a secret is hidden in plans, traces, reports and errors', (t) => {
  for (const value of ['  s3cr3t', '\t"a; \\" s3cr3t"', '"s3cr3t"', ' # old\n s3cr3t '])
    for (const hide of [hideDrbdSecrets, maskSecretsInText])
      t.match(
        hide(`net { shared-secret${value}; protocol C; }`),
        /^(?![^]*s3cr3t)[^]*; protocol C; }$/,
      );
  t.notMatch(maskSecretsInText(JSON.stringify('shared-secret "s3cr3t";')), /s3cr3t/);
  const stderr = "drbdadm: 'drbdsetup connect --shared-secret=a s3cr3t' terminated with an error";
  t.notMatch(describeDrbdFailure(['drbdadm'], { code: 1, stdout: '', stderr }), /s3cr3t/);
  t.end();
});
