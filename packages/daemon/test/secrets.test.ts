import { formatXml, harmlessCib, parseXml, type XmlElement } from '@holdfast/cib';
import t from 'tap';
import { maskMetadataSecrets, redactApiAnswer } from '#src/api/access/secrets.js';

void t.test('secret values are masked for read-only users', (t) => {
  const rows: readonly [string, boolean][] = [
    ['password', true],
    ['passwd', true],
    ['snmp_priv_passwd', true],
    ['community', true],
    ['kg', true],
    ['hexadecimal_kg', true],
    ['ip', false],
    ['kg_of_load', false],
  ];
  for (const [name, isHidden] of rows) {
    const read = parseXml(`<a><b><nvpair id="x" name="${name}" value="0pen"/></b></a>`);
    if (!read.ok) throw new Error('no XML');
    const shown = formatXml(harmlessCib(read.value));
    t.equal(shown.includes('0pen'), !isHidden, name);
    t.equal(shown.includes('******'), isHidden, name);
  }
  t.end();
});

function xml(text: string): XmlElement {
  const read = parseXml(text);
  if (!read.ok) throw new Error('no XML');
  return read.value;
}

void t.test('digests that include a password are removed', (t) => {
  const entry = '<lrm_rsc_op id="a" op-digest="11" op-restart-digest="22" op-secure-digest="33"/>';
  t.same(harmlessCib(xml(entry)).attributes, {
    id: 'a',
    'op-secure-digest': '33',
    'op-digests-masked': 'true',
  });
  t.end();
});

void t.test('default passwords in agent metadata are masked', (t) => {
  const parameter = (name: string): string =>
    `<parameter name="${name}"><content type="string" default="calvin"/></parameter>`;
  const shown = maskMetadataSecrets(`<a>${parameter('passwd')}${parameter('login')}</a>`);
  t.match(shown, /"passwd">\s*<content type="string" default="\*+"/);
  t.match(shown, /"login">\s*<content type="string" default="calvin"/);
  t.end();
});

void t.test('secrets are redacted from messages, but not from names or single words', (t) => {
  const cib = xml('<a><nvpair id="x" name="community" value="haone"/></a>');
  const answer = { node: 'haone', count: 1, lines: ['login with haone failed', 'haone'] };
  t.same(redactApiAnswer(answer, cib), { ...answer, lines: ['login with ****** failed', 'haone'] });
  t.end();
});

void t.test('heuristics lose their arguments, but suggested commands do not', (t) => {
  const advice = [{ command: 'crm resource cleanup shop' }];
  t.same(
    redactApiAnswer(
      { advice, commands: [{ name: 'db', command: '/bin/probe -pZeh' }] },
      xml('<a/>'),
    ),
    {
      advice,
      commands: [{ name: 'db', command: '/bin/probe ******' }],
    },
  );
  t.end();
});
