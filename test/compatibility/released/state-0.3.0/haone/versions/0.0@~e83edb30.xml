<!-- holdfast term="1" sha256="e83edb30a114c38fab3a7b44fc0a5ae6143b6f996045230d8796dca9bb52a214" -->
<cib crm_feature_set="3.19.0" validate-with="pacemaker-3.9" admin_epoch="0" epoch="0" num_updates="0">
  <configuration>
    <crm_config/>
    <nodes/>
    <resources/>
    <constraints/>
  </configuration>
  <status/>
</cib>
