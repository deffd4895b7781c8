<!-- One server on loopback. main.py fills in the names in braces. -->
<yandex>
  {recipe}
  <path>{folder}/</path>
  <listen_host>127.0.0.1</listen_host>
  <http_port>{http_port}</http_port>
  <!-- A replica does not become active without this port. -->
  <tcp_port>{tcp_port}</tcp_port>
  <interserver_http_host>127.0.0.1</interserver_http_host>
  <interserver_http_port>{replication_port}</interserver_http_port>
  <mark_cache_size>16777216</mark_cache_size>
  <logger>
    <console>true</console>
    <level>warning</level>
  </logger>
  <profiles><default/></profiles>
  <quotas><default/></quotas>
  <users>
    <default>
      <password/>
      <networks><ip>127.0.0.1</ip></networks>
      <profile>default</profile>
      <quota>default</quota>
    </default>
  </users>
</yandex>
