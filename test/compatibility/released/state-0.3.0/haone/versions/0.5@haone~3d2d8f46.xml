<!-- holdfast term="4" sha256="3d2d8f46eb0389778e4573a1463be0aea9f169db4022f9798402ca1b450c7a2a" -->
<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="5" num_updates="0" changes-at-risk="0 2 1" cib-last-written="Tue Jan  5 13:31:47 2027" update-user="root" update-origin="haone" lineage="1 1.9-myiqyljg:0.5.0" update-client="resource param power set pcmk_query_power true">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="2" uname="hatwo"/>
      <node id="1" uname="haone">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-rack" name="rack" value="left"/>
        </instance_attributes>
      </node>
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
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-options">
        <nvpair name="resource-stickiness" value="1000" id="rsc-options-resource-stickiness"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status/>
</cib>
