import { nodeName } from '@holdfast/base';
import t from 'tap';
import {
  clusterOption,
  clusterOptionText,
  compareCibVersions,
  decodeCibFile,
  describeCibFileFault,
  emptyCib,
  encodeCibFile,
  ensureCibNodeEntry,
  findOption,
  formatCibVersion,
  formatXml,
  META_ATTRIBUTES,
  OP_ATTRIBUTES,
  parseCibVersion,
  CLUSTER_PROPERTIES,
  readConfiguration,
  readCibVersion,
  setNodeAttribute,
  setCibClusterProperty,
  mergeNvSets,
  verifyConfiguration,
} from '@holdfast/cib';
import { cibWith, parsed } from './support/cases.js';

const haone = nodeName('haone');

void t.test('a CIB file is read back unchanged, and corruption is detected', (t) => {
  const root = setCibClusterProperty(emptyCib(), 'cluster-name', 'two & two');
  const text = encodeCibFile({ root, term: 6 });
  t.match(text, /^<!-- holdfast term="6" sha256="[0-9a-f]{64}" -->\n<cib /);
  t.strictSame(decodeCibFile(text), {
    ok: true,
    value: { root: parsed(formatXml(root)), term: 6 },
  });
  const table: readonly [text: string, kind: string, why: string][] = [
    [text.replace('two &amp; two', 'two &amp; few'), 'checksum', 'a changed value'],
    [text.slice(0, -20), 'checksum', 'a cut file'],
    [`${text} `, 'checksum', 'one blank more'],
    [text.slice(0, 40), 'not-xml', 'a cut header'],
    ['', 'not-xml', 'an empty file, as after a power cut'],
    ['\u0000'.repeat(4096), 'not-xml', 'blocks of zeros, as after a power cut'],
    ['<status/>', 'not-a-cib', 'something else'],
  ];
  for (const [damaged, kind, why] of table) {
    const read = decodeCibFile(damaged);
    t.match(read, { ok: false, fault: { kind } }, why);
    if (!read.ok) t.not(describeCibFileFault(read.fault), '', why);
  }
  t.end();
});

void t.test('a CIB file without a Holdfast header is accepted as is', (t) => {
  const plain = '<?xml version="1.0"?>\n<!-- by hand -->\n<cib epoch="4"><configuration/></cib>';
  t.match(decodeCibFile(plain), {
    ok: true,
    value: { term: 0, root: { attributes: { epoch: '4' } } },
  });
  t.end();
});

void t.test('edits of nodes and properties change nothing else', (t) => {
  const empty = emptyCib();
  const joined = ensureCibNodeEntry(empty, { id: '1', name: haone });
  t.equal(
    ensureCibNodeEntry(joined, { id: '1', name: haone }),
    joined,
    'a no-op returns the same tree',
  );
  const standby = { node: haone, id: '1', name: 'standby' };
  const on = setNodeAttribute(joined, { ...standby, value: 'on' });
  const off = setNodeAttribute(on, { ...standby, value: 'off' });
  const gone = setNodeAttribute(off, { ...standby, value: null });
  const attributes = (cib: typeof empty): unknown => {
    const [node] = readConfiguration(cib).configuration.nodes;
    return [node?.attributes[0]?.id, Object.fromEntries(mergeNvSets(node?.attributes ?? []))];
  };
  t.strictSame(attributes(on), ['nodes-1', { standby: 'on' }]);
  t.strictSame(attributes(off), ['nodes-1', { standby: 'off' }]);
  t.strictSame(attributes(gone), [undefined, {}], 'the set is removed with its last pair');
  t.strictSame(attributes(joined), [undefined, {}], 'the original tree is unchanged');
  const set = setCibClusterProperty(
    setCibClusterProperty(empty, 'batch-limit', '3'),
    'batch-limit',
    '4',
  );
  t.match(
    formatXml(set),
    /<nvpair id="cib-bootstrap-options-batch-limit" name="batch-limit" value="4"\/>/,
  );
  t.equal(clusterOption(readConfiguration(set).configuration, 'batch-limit'), 4);
  t.equal(setCibClusterProperty(empty, 'batch-limit', null), empty);
  t.strictSame(verifyConfiguration(off), []);
  t.end();
});

void t.test('an option is displayed as written, or as its default', (t) => {
  const read = (values: Record<string, string>): string => {
    const pairs = Object.entries(values).map(
      ([each, value]) => `<nvpair id="${each}" name="${each}" value="${value}"/>`,
    );
    const section = `<crm_config><cluster_property_set id="s">${pairs.join('')}</cluster_property_set></crm_config>`;
    const { configuration } = readConfiguration(cibWith(section));
    return clusterOptionText(configuration, 'stonith-timeout');
  };
  t.equal(read({}), '60s');
  t.equal(read({ 'fencing-timeout': '5s' }), '5s', 'the newer name');
  t.equal(read({ 'stonith-timeout': '6s', 'fencing-timeout': '5s' }), '5s', 'both');
  t.equal(
    read({ 'stonith-timeout': 'soon' }),
    '60s',
    'an invalid duration falls back to the default',
  );
  t.end();
});

void t.test('every option has a unique name, a valid default and a description', (t) => {
  for (const table of [CLUSTER_PROPERTIES, META_ATTRIBUTES, OP_ATTRIBUTES]) {
    const spellings = table.flatMap((option) => option.spellings);
    t.equal(new Set(spellings).size, spellings.length, 'no duplicate spellings');
    for (const option of table) {
      t.ok(option.meaning.length > 5, `${option.name}: ${option.meaning}`);
      for (const spelling of option.spellings)
        t.equal(findOption(table, spelling), option, spelling);
    }
  }
  const { configuration } = readConfiguration(emptyCib());
  for (const { name, fallback } of CLUSTER_PROPERTIES) {
    const value = clusterOption(configuration, name);
    t.equal(value === undefined, fallback === '', `${name}: the default is valid for its type`);
  }
  t.end();
});

void t.test('versions', (t) => {
  const order = ['0.0.0', '0.0.9', '0.1.0', '0.10.0', '1.0.0'];
  const versions = order.map((text) => {
    const read = parseCibVersion(text);
    if (!read.ok) throw new Error(text);
    return read.value;
  });
  t.strictSame(versions.map(formatCibVersion), order);
  t.strictSame([...versions].reverse().sort(compareCibVersions), versions);
  for (const bad of ['', '1', '1.x.2', '1.2.3.4', '-1.0.0'])
    t.equal(parseCibVersion(bad).ok, false, bad);
  t.equal(
    formatCibVersion(readCibVersion(parsed('<cib epoch="7" num_updates="-3" admin_epoch="x"/>'))),
    '0.7.0',
  );
  t.end();
});
