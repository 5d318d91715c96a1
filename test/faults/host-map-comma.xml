<!-- Expected: a warning that the map has only one entry, because entries are separated by ";". -->
<cib crm_feature_set="3.6.1" validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config/>
    <nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>
    <resources>
      <primitive id="pdu" class="stonith" type="fence-pdu">
        <instance_attributes id="pdu-i">
          <nvpair id="pdu-m" name="pcmk_host_map" value="haone:1,hatwo:2"/>
          <nvpair id="pdu-a" name="ip" value="127.0.0.20"/>
        </instance_attributes>
      </primitive>
      <primitive id="bmc-hatwo" class="stonith" type="fence-ipmi">
        <instance_attributes id="bmc-i">
          <nvpair id="bmc-m" name="pcmk_host_map" value="hatwo:1"/>
          <nvpair id="bmc-a" name="ip" value="127.0.0.21"/>
        </instance_attributes>
      </primitive>
    </resources>
    <constraints/>
  </configuration>
  <status/>
</cib>
