/** A small CIB in a file, for tools that are run with CIB_file. */
import { ok } from '@holdfast/base';
import { firstChild, formatXml, readCib } from '@holdfast/cib';
import { type Answers, callTool, type Ended } from './call.js';

export const CIB = `<cib have-quorum="1" dc-uuid="1"><configuration><crm_config/>
<nodes><node id="1" uname="node1"/><node id="2" uname="node2"/></nodes>
<resources><primitive id="web" class="ocf" provider="heartbeat" type="nginx">
<instance_attributes id="web-ia"><nvpair id="web-port" name="port" value="80"/></instance_attributes></primitive>
<clone id="pings"><primitive id="ping" class="ocf" provider="pacemaker" type="ping"/></clone></resources>
<constraints/></configuration><status>
<node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
<lrm_resource id="web" class="ocf" provider="heartbeat" type="nginx"><lrm_rsc_op id="web_last_0"
operation_key="web_start_0" operation="start" transition-key="1:1:0:u" call-id="6" rc-code="0" op-status="0" interval="0"/>
</lrm_resource></lrm_resources></lrm></node_state>
<node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member"/></status></cib>`;

/** An in-memory CIB file that tools can read and write. */
export class CibFile {
  text = CIB;
  run(line: string | readonly string[], environment: Readonly<Record<string, string>> = {}): Ended {
    const answers: Answers = {
      'file.read': () => ok(new TextEncoder().encode(this.text)),
      'file.write': ({ content }) => {
        this.text = String(content);
        return ok(undefined);
      },
    };
    return callTool(line, answers, { ...environment, CIB_file: 'cib.xml' });
  }
  constraints(): string {
    const document = readCib(this.text);
    if (!document.ok) throw new Error(JSON.stringify(document.fault));
    const configuration = firstChild(document.value.root, 'configuration');
    const constraints = configuration && firstChild(configuration, 'constraints');
    return constraints === undefined ? '' : formatXml(constraints);
  }
}
