<!-- Expected: libvirtd stops on haone only after vm1 has migrated away and has been stopped there. -->
<cib crm_feature_set="3.6.1" validate-with="pacemaker-3.0" epoch="1" num_updates="14" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair name="stonith-enabled" value="false" id="cib-bootstrap-options-stonith-enabled"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="haone"><instance_attributes id="n1"><nvpair id="n1-sb" name="standby" value="on"/></instance_attributes></node>
      <node id="2" uname="hatwo"/>
    </nodes>
    <resources>
      <clone id="libvirtd-clone">
        <meta_attributes id="libvirtd-clone-meta_attributes">
          <nvpair name="interleave" value="true" id="libvirtd-clone-meta_attributes-interleave"/>
        </meta_attributes>
        <primitive id="libvirtd" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op name="monitor" interval="10s" id="libvirtd-monitor-10s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="vm1" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op name="monitor" interval="10s" id="vm1-monitor-10s"/>
        </operations>
        <meta_attributes id="vm1-meta_attributes">
          <nvpair name="allow-migrate" value="true" id="vm1-meta_attributes-allow-migrate"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="vm-with-libvirtd" score="INFINITY" rsc="vm1" with-rsc="libvirtd-clone"/>
      <rsc_order id="libvirtd-then-vm" kind="Optional" first="libvirtd-clone" then="vm1"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="haone" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="crm_simulate">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="libvirtd" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="libvirtd_last_0" operation_key="libvirtd_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1797560036" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="libvirtd_monitor_10000" operation_key="libvirtd_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1797560036" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="vm1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="vm1_last_0" operation_key="vm1_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1797560036" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="vm1_monitor_10000" operation_key="vm1_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1797560036" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="hatwo" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="crm_simulate">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="libvirtd" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="libvirtd_last_0" operation_key="libvirtd_start_0" operation="start" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;2:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1797560036" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="libvirtd_monitor_10000" operation_key="libvirtd_monitor_10000" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;3:-1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1797560036" exec-time="0" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="vm1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="vm1_last_0" operation_key="vm1_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1797560036" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
