<!-- Expected: the planned actions and the resulting status agree on whether vip starts. -->
<cib crm_feature_set="3.6.1" validate-with="pacemaker-3.0" epoch="1" num_updates="8" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair name="stonith-enabled" value="false" id="cib-bootstrap-options-stonith-enabled"/>
        <nvpair name="no-quorum-policy" value="ignore" id="cib-bootstrap-options-no-quorum-policy"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="haone"/>
      <node id="2" uname="hatwo"/>
    </nodes>
    <resources>
      <group id="site">
        <meta_attributes id="site-meta_attributes">
          <nvpair name="target-role" value="Started" id="site-meta_attributes-target-role"/>
          <nvpair name="is-managed" value="false" id="site-meta_attributes-is-managed"/>
        </meta_attributes>
        <primitive id="vip" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op name="monitor" interval="10s" id="vip-monitor-10s"/>
          </operations>
          <meta_attributes id="vip-meta_attributes">
            <nvpair name="is-managed" value="true" id="vip-meta_attributes-is-managed"/>
            <nvpair name="target-role" value="Started" id="vip-meta_attributes-target-role"/>
          </meta_attributes>
        </primitive>
        <primitive id="web" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op name="monitor" interval="10s" id="web-monitor-10s"/>
          </operations>
          <meta_attributes id="web-meta_attributes">
            <nvpair name="is-managed" value="true" id="web-meta_attributes-is-managed"/>
            <nvpair name="target-role" value="Started" id="web-meta_attributes-target-role"/>
          </meta_attributes>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="cli-prefer-site" rsc="site" role="Started" score="INFINITY" node="hatwo"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="haone" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="crm_simulate">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="vip" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1797560057" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1797560057" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="hatwo" in_ccm="true" crmd="online" join="member" expected="member" crm-debug-origin="crm_simulate">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="vip" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="vip_last_0" operation_key="vip_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1797560057" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="web_last_0" operation_key="web_monitor_0" operation="monitor" crm-debug-origin="crm_simulate" crm_feature_set="3.16.1" transition-key="1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;1:-1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" exit-reason="" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1797560057" exec-time="0" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
