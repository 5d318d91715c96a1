<!-- holdfast term="1" sha256="4e24b144b736ae3c308f997e8a7b91758aaea182314f917663895eb0d019fcce" -->
<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" changes-at-risk="0 2 1" cib-last-written="Tue Jan  5 13:31:17 2027" update-user="holdfast" update-origin="hatwo">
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
