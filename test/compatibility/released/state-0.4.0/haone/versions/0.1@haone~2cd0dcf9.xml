<!-- holdfast term="1" sha256="2cd0dcf9e87ba0e372a4c415530afc19eb62660a4a6061655b867feb6a9e66e6" -->
<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" changes-at-risk="0 1 2" cib-last-written="Fri Jan  1 03:05:44 2027" update-user="holdfast" update-origin="haone" lineage="1 1.9-myceukex:0.1.0">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="1" uname="haone"/>
      <node id="2" uname="hatwo"/>
    </nodes>
    <resources/>
    <constraints/>
  </configuration>
  <status/>
</cib>
