<!-- holdfast term="1" sha256="b76b35110ce6967654ab0d38b6a3129093f68639f96886723b6042a9bf0b8c62" -->
<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" changes-at-risk="0 2 1" cib-last-written="Sun Jan  3 00:10:30 2027" update-user="holdfast" update-origin="hatwo" lineage="1 1.9-myf3gwfs:0.1.0">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="2" uname="hatwo"/>
      <node id="1" uname="haone"/>
    </nodes>
    <resources/>
    <constraints/>
  </configuration>
  <status/>
</cib>
