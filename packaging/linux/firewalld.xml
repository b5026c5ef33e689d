<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>lic</short>
  <description>Floating-license server: checkouts and the other servers (7411), the console and the HTTP API (7412).</description>
  <port protocol="tcp" port="7411"/>
  <port protocol="tcp" port="7412"/>
</service>
