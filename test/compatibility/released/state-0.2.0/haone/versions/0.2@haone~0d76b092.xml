<!-- holdfast term="1" sha256="0d76b0921ddbd3d3a50833c3f65ae4444f77dd749b0a6f20b77cad2e4dfb4b69" -->
<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="2" num_updates="0" changes-at-risk="0 2 1" cib-last-written="Tue Jan  5 13:31:30 2027" update-user="root" update-origin="haone" update-client="configure primitive power stonith:fence_folder params pcmk_host_map=haone:1;hatwo:2; configure primitive web ocf:test:journal op monitor interval=2s; configure primitive db ocf:test:journal op monitor interval=2s; configure location web-home web 100: haone; configure location db-home db 100: hatwo; configure rsc_defaults resource-stickiness=1000">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="2" uname="hatwo"/>
      <node id="1" uname="haone"/>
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
