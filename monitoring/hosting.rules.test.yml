# promtool test rules hosting.rules.test.yml
rule_files: [hosting.rules.yml, lic.rules.yml]
tests:
  - name: a healthy process under a stranger's flood, with some failed pulls and one outdated answer
    interval: 1m
    input_series:
      - { series: 'up{job="hosting", instance="a"}', values: "1x70" }
      - { series: 'lic_hosting_problems{job="hosting", instance="a", kind="storage"}', values: "0+0x69 1" }
      - { series: 'lic_hosting_connections_total{job="hosting", instance="a", outcome="stranger"}', values: "0+900x70" }
      - { series: 'lic_hosting_pulls_total{job="hosting", instance="a", outcome="answered"}', values: "0+100x70" }
      - { series: 'lic_hosting_pulls_total{job="hosting", instance="a", outcome="failed"}', values: "0+1x70" }
      - { series: 'lic_hosting_failures_total{job="hosting", instance="a", kind="outdated"}', values: "0+0x50 1x19" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples: []

  - name: one process is down, and another has problems
    interval: 1m
    input_series:
      - { series: 'up{job="hosting", instance="a"}', values: "0+0x70" }
      - { series: 'lic_hosting_problems{job="hosting", instance="b", kind="storage"}', values: "1x70" }
      - { series: 'lic_hosting_problems{job="hosting", instance="b", kind="clock"}', values: "1x70" }
      - { series: 'lic_hosting_failures_total{job="hosting", instance="b", kind="server"}', values: "0+0x65 1x4" }
      - { series: 'lic_hosting_failures_total{job="hosting", instance="b", kind="outdated"}', values: "0+1x70" }
      - { series: 'lic_hosting_pulls_total{job="hosting", instance="b", outcome="answered"}', values: "5+0x70" }
      - { series: 'lic_hosting_pulls_total{job="hosting", instance="b", outcome="failed"}', values: "0+1x70" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="LicHostingDown"}', value: 1 }
          - { labels: '{alertname="LicHostingStorageFailing"}', value: 1 }
          - { labels: '{alertname="LicHostingCustomerFailing"}', value: 1 }
          - { labels: '{alertname="LicHostingOfficeFailing"}', value: 1 }
          - { labels: '{alertname="LicHostingOfficeOutdated"}', value: 1 }
          - { labels: '{alertname="LicHostingClockLeapt"}', value: 1 }
