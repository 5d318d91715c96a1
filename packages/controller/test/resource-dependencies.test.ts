/** Tests which resources the constraints relate to one another. */
import t from 'tap';
import { readCib } from '@holdfast/cib';
import { relatedResources, resourceDependenciesOf } from '#src/operations/resource-dependencies.js';

const AGENT = 'class="ocf" provider="holdfast" type="dummy"';
const RESOURCES = `<template id="template" ${AGENT}/>
  <primitive id="a" ${AGENT}/><primitive id="b" ${AGENT}/><primitive id="c" template="template"/>
  <clone id="d"><group id="group"><primitive id="member" ${AGENT}/></group></clone>`;
const TAGS = '<tag id="tag"><obj_ref id="a"/><obj_ref id="b"/></tag>';

function set(ids: string, attributes = ''): string {
  const references = ids.split(' ').map((id) => `<resource_ref id="${id}"/>`);
  return `<resource_set id="set-${ids.replaceAll(' ', '-')}" ${attributes}>${references.join('')}</resource_set>`;
}

const PARALLEL = 'sequential="false"';

/** Each row has the constraint, a resource, and the top-level resources that are related to that resource. */
const ROWS = [
  ['<rsc_order id="x" first="a" then="member"/>', 'member:1', 'a d'],
  ['<rsc_order id="x" first="tag" then="template"/>', 'c', 'a b c'],
  ['<rsc_order id="x" first="tag" then="template"/>', 'a', 'a c'],
  [`<rsc_order id="x">${set('a b c')}</rsc_order>`, 'c', 'a b c'],
  [`<rsc_order id="x">${set('tag c')}</rsc_order>`, 'a', 'a b c'],
  [`<rsc_order id="x">${set('a b', PARALLEL)}${set('c d')}</rsc_order>`, 'a', 'a c d'],
  [`<rsc_order id="x" kind="Serialize">${set('a b', PARALLEL)}</rsc_order>`, 'a', 'a b'],
  ['<rsc_colocation id="x" rsc="a" with-rsc="b" score="-1"/>', 'b', 'a b'],
  [`<rsc_colocation id="x" score="1">${set('a b c')}</rsc_colocation>`, 'a', 'a b c'],
  [
    `<rsc_colocation id="x" score="1">${set('a b', PARALLEL)}${set('c')}</rsc_colocation>`,
    'a',
    'a c',
  ],
  ['<rsc_order id="x" first="a" then="b"/><rsc_order id="y" first="b" then="a"/>', 'a', 'a b'],
  ['', 'deleted', ''],
] as const;

void t.test('prerequisites and dependents are related, but siblings are not', (t) => {
  for (const [constraints, resource, expected] of ROWS) {
    const parsed = readCib(
      `<cib admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/><nodes/><resources>${RESOURCES}</resources><constraints>${constraints}</constraints><tags>${TAGS}</tags></configuration><status/></cib>`,
    );
    if (!parsed.ok) throw new Error(`the CIB is invalid: ${constraints}`);
    const related = relatedResources(
      resourceDependenciesOf(parsed.value.cib.configuration),
      resource,
    );
    const found = ['a', 'b', 'c', 'd'].filter((id) => related.has(id));
    t.equal(found.join(' '), expected, `${resource} with ${constraints}`);
  }
  t.end();
});
