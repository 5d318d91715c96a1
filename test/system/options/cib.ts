/** Builds a two-node CIB with one service, one clone, one fence device, and the options under test. */
import { type Cib, parseXml, readCibElement, type XmlElement } from '@holdfast/cib';

type Pairs = Readonly<Record<string, string>>;

/** Options grouped by the object on which they are set. */
export type Written = {
  readonly cluster?: Pairs;
  readonly service?: Pairs;
  readonly clone?: Pairs;
  readonly device?: Pairs;
  readonly monitor?: Pairs;
};

export type Given = { readonly root: XmlElement; readonly cib: Cib };

function pairs(tag: string, id: string, values: Pairs = {}): string {
  const each = Object.entries(values).map(
    ([name, value]) => `<nvpair id="${id}-${name}" name="${name}" value="${value}"/>`,
  );
  return `<${tag} id="${id}">${each.join('')}</${tag}>`;
}

export function configurationWith(written: Written): string {
  const { cluster, service, clone, device, monitor } = written;
  const op = Object.entries({ interval: '10s', ...monitor }).map(
    ([name, value]) => `${name}="${value}"`,
  );
  const dummy = 'class="ocf" provider="holdfast" type="dummy"';
  return `<crm_config>${pairs('cluster_property_set', 'p', cluster)}</crm_config>
    <nodes><node id="1" uname="a"/><node id="2" uname="b"/></nodes>
    <resources>
      <primitive id="web" ${dummy}>${pairs('meta_attributes', 'w', service)}
        <operations><op id="m" name="monitor" ${op.join(' ')}/></operations></primitive>
      <clone id="c">${pairs('meta_attributes', 'k', clone)}<primitive id="db" ${dummy}/></clone>
      <primitive id="pdu" class="stonith" type="fence_x">${pairs('meta_attributes', 'd', device)}</primitive>
    </resources><constraints/>`;
}

const STATE = 'in_ccm="true" crmd="online" join="member" expected="member"';

export function given(written: Written): Given {
  const parsed = parseXml(
    `<cib have-quorum="1" dc-uuid="1"><configuration>${configurationWith(written)}</configuration>
    <status><node_state id="1" uname="a" ${STATE}/><node_state id="2" uname="b" ${STATE}/></status></cib>`,
  );
  if (!parsed.ok) throw new Error(parsed.fault.what);
  return { root: parsed.value, cib: readCibElement(parsed.value).cib };
}
