<!-- holdfast term="1" sha256="ac58c4d1ee9483d0361bc68b0a0e3acb03640d71e5d25fd1a759203bfd90a1ed" -->
<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="8" num_updates="0" changes-at-risk="0 2 1" cib-last-written="Tue Jan  5 11:23:21 2027" update-user="holdfast" update-origin="hatwo" lineage="1 1.9-myimcz2c:0.8.0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair name="resume-policy" value="safe" id="cib-bootstrap-options-resume-policy"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="2" uname="hatwo"/>
      <node id="1" uname="haone"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_folder">
        <instance_attributes id="power-instance_attributes">
          <nvpair name="pcmk_host_map" value="haone:1;hatwo:2" id="power-instance_attributes-pcmk_host_map"/>
          <nvpair id="power-instance_attributes-pcmk_query_power" name="pcmk_query_power" value="true"/>
        </instance_attributes>
      </primitive>
      <primitive id="web" class="ocf" provider="test" type="journal">
        <operations>
          <op name="monitor" interval="2s" id="web-monitor-2s"/>
        </operations>
      </primitive>
      <primitive id="db" class="ocf" provider="test" type="journal">
        <operations>
          <op name="monitor" interval="2s" id="db-monitor-2s"/>
        </operations>
      </primitive>
      <primitive id="spare" class="ocf" provider="test" type="journal">
        <meta_attributes id="spare-meta_attributes">
          <nvpair name="target-role" value="Stopped" id="spare-meta_attributes-target-role"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="web-home" rsc="web" score="100" node="haone"/>
      <rsc_location id="db-home" rsc="db" score="100" node="hatwo"/>
      <rsc_location id="cli-rehearsal-1-db" rsc="db" role="Started">
        <!-- by holdfast at 2027-01-05T11:23:21Z-->
        <rule id="cli-rehearsal-1-db-rule" score="-INFINITY" boolean-op="and">
          <expression id="cli-rehearsal-1-db-rule-expr" attribute="#uname" operation="eq" value="hatwo"/>
          <date_expression id="cli-rehearsal-1-db-rule-lifetime" operation="lt" end="2027-01-05T11:43:21Z"/>
        </rule>
      </rsc_location>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair name="resource-stickiness" value="1000" id="rsc-options-resource-stickiness"/>
      </meta_attributes>
    </rsc_defaults>
    <alerts>
      <alert id="undeliverable" path="/bin/false">
        <meta_attributes id="undeliverable-meta_attributes">
          <nvpair name="incidents" value="true" id="undeliverable-meta_attributes-incidents"/>
        </meta_attributes>
        <recipient value="operator" id="undeliverable-recipient-1"/>
      </alert>
    </alerts>
  </configuration>
  <status/>
</cib>
