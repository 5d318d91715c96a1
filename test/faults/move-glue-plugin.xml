<!-- Expected: a dry run of the migration from Pacemaker names fence-sbd as the replacement. -->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="4" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="o-have-watchdog" name="have-watchdog" value="true"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>
    <resources>
      <primitive id="pill" class="stonith" type="external/sbd"><instance_attributes id="p"><nvpair id="p1" name="sbd_device" value="/nonexistent/a"/><nvpair id="p2" name="pcmk_delay_max" value="15"/></instance_attributes></primitive>
      <primitive id="web" class="ocf" provider="holdfast" type="dummy"><operations><op id="web-m" name="monitor" interval="10s"/></operations></primitive>
    </resources>
    <constraints/>
  </configuration>
  <status/>
</cib>
