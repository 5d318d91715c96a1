<!-- Expected: the file is verified without a daemon. -->
<cib crm_feature_set="3.20.5" validate-with="pacemaker-4.0" epoch="4" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="o-stonith-enabled" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
    <nodes><node id="1" uname="haone"/><node id="2" uname="hatwo"/></nodes>
    <resources>
      <primitive id="web" class="ocf" provider="holdfast" type="dummy"><operations><op id="web-m" name="monitor" interval="10s"/></operations></primitive>
    </resources>
    <constraints/>
  </configuration>
  <status/>
</cib>
