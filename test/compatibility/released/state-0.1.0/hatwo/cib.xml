<!-- holdfast term="5" sha256="bfaed460807b1f05a897c070eb500a519cb04e710a41967e6cbde8f9bc0ed6ca" -->
<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="4" num_updates="0" cib-last-written="Tue Jan  5 13:31:31 2027" update-user="root" update-origin="haone">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="1" uname="haone">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-rack" name="rack" value="left"/>
        </instance_attributes>
      </node>
      <node id="2" uname="hatwo"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_folder">
        <instance_attributes id="power-instance_attributes">
          <nvpair name="pcmk_host_map" value="haone:1;hatwo:2" id="power-instance_attributes-pcmk_host_map"/>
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
