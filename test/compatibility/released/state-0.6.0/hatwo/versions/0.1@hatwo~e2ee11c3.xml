<!-- holdfast term="1" sha256="e2ee11c34d7c76ce21984c78d1db1b1a64ddca80012f52468b4ab2319bcd2795" -->
<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" changes-at-risk="0 2 1" cib-last-written="Tue Jan  5 11:22:37 2027" update-user="holdfast" update-origin="hatwo" lineage="1 1.9-myimcz2c:0.1.0">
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
