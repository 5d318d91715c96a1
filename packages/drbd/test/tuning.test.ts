/** Tests which timers and rates a volume lacks. */
import { readFileSync } from 'node:fs';
import { parseDrbdConf } from '#src/conf.js';
import {
  DRBD_TUNING,
  findMissingDrbdTuning,
  formatDrbdSetting,
  parseDrbdLink,
} from '@holdfast/drbd';
import t from 'tap';

const HOSTS = 'on a { } on b { }';
const PING = 'ping-int 1; ping-timeout 50; socket-check-timeout 5;';
const RATES = 'c-min-rate 20M; c-fill-target 1M;';

function missing(text: string, active = ''): string {
  const tuningOf = (each: string) => parseDrbdLink(each, 'r0').tuning;
  return findMissingDrbdTuning(tuningOf(text), tuningOf(`resource r0 { ${active} }`))
    .map(formatDrbdSetting)
    .join(' ');
}

void t.test("the administrator's values are kept, wherever they are set", (t) => {
  t.equal(missing('resource r0 { }'), `${PING} ${RATES}`);
  t.equal(missing(`resource r0 { net { ${PING} } disk { ${RATES} } }`), '');
  t.equal(missing(`resource r1 { net { ${PING} } } resource r0 { disk { ${RATES} } }`), PING);
  for (const text of [
    'common { disk { c-min-rate 0; } } resource r0 { }',
    'resource r0 { on a { volume 1 { disk { c-min-rate 4M; } } } }',
  ])
    t.equal(missing(text), `${PING} c-fill-target 1M;`);
  t.equal(
    missing('resource r0 { }', 'disk { c-min-rate 4096k; # bytes/second\n }'),
    `${PING} c-min-rate 4096k; c-fill-target 1M;`,
  );
  t.end();
});

void t.test('a ping timer of the administrator is not combined with the other one', (t) => {
  t.equal(missing('common { net { ping-timeout 10; } } resource r0 { }'), RATES);
  t.equal(missing('resource r0 { connection { net { ping-int 20; } } }'), RATES);
  t.equal(missing('resource r0 { }', 'net { ping-int 20; }'), `ping-int 20; ${RATES}`);
  t.end();
});

void t.test('the advice names the command only if it can change the volume', (t) => {
  const advice = (body: string): string | undefined =>
    parseDrbdConf(
      `resource r0 { ${body} net { cram-hmac-alg x; shared-secret x; verify-alg x; } }`,
      'a',
    )[0]?.linkAdvice;
  t.match(advice(HOSTS), /copy slowly and notice a lost peer late; run crm setup update r0$/);
  t.match(advice(`${HOSTS} net { ping-int 5; }`), /which copy slowly; run/);
  t.equal(advice(`${HOSTS} net { ${PING} } disk { ${RATES} }`), undefined);
  t.equal(advice(`${HOSTS} on c { }`), undefined);
  t.end();
});

void t.test('the example has the values of the recipes', (t) => {
  const text = readFileSync('examples/volume/r0.res', 'utf8');
  t.same(
    parseDrbdLink(text, 'r0').tuning,
    new Map(DRBD_TUNING.map(({ option, value }) => [option, value])),
  );
  t.end();
});
