<!-- holdfast term="1" sha256="ebe30ad0662dbed714db50378a687734d60cc124827e5b86a4c285940570a746" -->
<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="6" num_updates="0" changes-at-risk="0 1 2" cib-last-written="Fri Jan  1 03:06:46 2027" update-user="holdfast" update-origin="haone" lineage="1 1.9-myceukex:0.6.0">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair name="resume-policy" value="safe" id="cib-bootstrap-options-resume-policy"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="haone"/>
      <node id="2" uname="hatwo"/>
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
      <rsc_location id="cli-rehearsal-1-web" rsc="web" role="Started">
        <!-- by holdfast at 2027-01-01T03:06:46Z-->
        <rule id="cli-rehearsal-1-web-rule" score="-INFINITY" boolean-op="and">
          <expression id="cli-rehearsal-1-web-rule-expr" attribute="#uname" operation="eq" value="hatwo"/>
          <date_expression id="cli-rehearsal-1-web-rule-lifetime" operation="lt" end="2027-01-01T03:16:46Z"/>
        </rule>
      </rsc_location>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair name="resource-stickiness" value="1000" id="rsc-options-resource-stickiness"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
