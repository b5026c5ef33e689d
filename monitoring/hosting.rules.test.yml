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

  - name: a full disk alerts at once, and until no write was refused for ten minutes
    interval: 1m
    input_series:
      - { series: 'lic_hosting_problems{job="hosting", instance="a", kind="storageFull"}', values: "0 1 0+0x12" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="LicHostingStorageFull"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []

  - name: each problem of processes on PostgreSQL has its own alert, which names the cause
    interval: 1m
    input_series:
      - { series: 'lic_hosting_problems{job="hosting", instance="a", kind="lostCommits"}', values: "0 1 0" }
      - { series: 'lic_hosting_problems{job="hosting", instance="b", kind="version"}', values: "0 1 0" }
      - { series: 'lic_hosting_problems{job="hosting", instance="c", kind="clockDiffers"}', values: "0 1 0" }
      - { series: 'lic_hosting_problems{job="hosting", instance="d", kind="spread"}', values: "0 1 0" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - { labels: '{alertname="LicHostingCommitsLost", instance="a"}', value: 1 }
          - { labels: '{alertname="LicHostingVersionTooOld", instance="b"}', value: 1 }
          - { labels: '{alertname="LicHostingClockDiffers", instance="c"}', value: 1 }
          - { labels: '{alertname="LicHostingCustomerSpread", instance="d"}', value: 1 }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
    alert_rule_test:
      - alertname: LicHostingCustomerSpread
        eval_time: 1m
        exp_alerts:
          - exp_labels: { severity: warning, job: hosting, instance: d, kind: spread }
            exp_annotations:
              summary: A load balancer spreads one customer over d and other processes, which disconnects its clients.
              description: Configure each load balancer to hash by TLS server name (SNI), with the same list of processes. The log shows the customer's label.

  - name: a usage record that grows too fast, or can't be pruned, has an alert
    interval: 1m
    input_series:
      - { series: 'lic_hosting_slowed_requests_total{job="hosting", instance="a"}', values: "0 0 5" }
      - { series: 'lic_hosting_failures_total{job="hosting", instance="a", kind="retention"}', values: "0 0 1" }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="LicHostingCustomerSlowed"}', value: 1 }
          - { labels: '{alertname="LicHostingRetentionFailing"}', value: 1 }

  - name: one certificate has expired, one has a week left, and one has 29 days
    interval: 1m
    input_series:
      - { series: 'lic_hosting_certificate_expiry_timestamp_seconds{job="hosting", instance="a"}', values: "30x2" }
      - { series: 'lic_hosting_certificate_expiry_timestamp_seconds{job="hosting", instance="b"}', values: "604800x2" }
      - { series: 'lic_hosting_certificate_expiry_timestamp_seconds{job="hosting", instance="c"}', values: "2505600x2" }
    promql_expr_test:
      - expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="LicHostingCertificateExpired", instance="a"}', value: 1 }
          - { labels: '{alertname="LicHostingCertificateEnding", instance="b"}', value: 1 }
