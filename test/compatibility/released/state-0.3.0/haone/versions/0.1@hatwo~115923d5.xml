<!-- holdfast term="1" sha256="115923d5c4315c002ff1958268dbf56cb6407737c2ab04573ecd38dbfad17362" -->
<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" changes-at-risk="0 2 1" cib-last-written="Tue Jan  5 13:31:26 2027" update-user="holdfast" update-origin="hatwo" lineage="1 1.9-myiqyljg:0.1.0">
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
