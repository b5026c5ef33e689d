# Rules for a vendor's hosting processes, lic hosting serve --http-listen. Name their job "hosting".
# No rule counts refused connections, because anybody can cause those.
groups:
  - name: lic-hosting
    rules:
      - alert: LicHostingDown
        expr: up{job="hosting"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The hosting process {{ $labels.instance }} is not responding.
          description: Unless another process takes over, clients lose their seats when their leases expire, by default after five minutes. Check the process's log.

      - alert: LicHostingStorageFailing
        expr: lic_hosting_problems{kind="storage"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't write to its storage, so it grants no seats."
          description: Check the process's log for the cause, such as a failed disk, or a database without a primary or a standby.

      # On PostgreSQL only a refused write shows the problem, so it comes and goes while few customers work.
      - alert: LicHostingStorageFull
        expr: max_over_time(lic_hosting_problems{kind="storageFull"}[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "The storage of {{ $labels.instance }} is full, so checkouts fail."
          description: Add disk space. Don't restart the processes, because clients keep their seats only while they stay connected.

      - alert: LicHostingCustomerFailing
        expr: increase(lic_hosting_failures_total{kind=~"server|storage|license"}[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "A customer of {{ $labels.instance }} is not being served, or is missing its latest license."
          description: Check the log for the customer's label and the cause. lic hosting recover repairs a damaged log.

      - alert: LicHostingOfficeFailing
        expr: >-
          increase(lic_hosting_pulls_total{outcome="failed"}[10m]) > 0
          and ignoring (outcome) increase(lic_hosting_pulls_total{outcome="answered"}[10m]) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} gets no response from the office, so new customers and changes are delayed."
          description: The process's log shows the reason. Check the office's service, --office-url and --secret.

      - alert: LicHostingOfficeOutdated
        expr: increase(lic_hosting_failures_total{kind="outdated"}[30m]) > 0
        for: 35m
        labels: { severity: warning }
        annotations:
          summary: "The office's responses are older than those that {{ $labels.instance }} has stored."
          description: The office was restored, or reads from a lagging replica. Re-enter the lost orders.

      - alert: LicHostingClockLeapt
        expr: lic_hosting_problems{kind="clock"} > 0
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.instance }} has jumped.
          description: If the clock is wrong, correct it now, because license time follows a step of up to 35 days after ten minutes. Otherwise, run `lic hosting time` to see how to correct license time.

      - alert: LicHostingCommitsLost
        expr: lic_hosting_problems{kind="lostCommits"} > 0
        labels: { severity: critical }
        annotations:
          summary: "The database of {{ $labels.instance }} has lost commits or was restored, so no process serves seats."
          description: Start one process with --restored now, before the clients' leases expire.

      - alert: LicHostingVersionTooOld
        expr: lic_hosting_problems{kind="version"} > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not support the ledger version of the other processes, so it accepts no customers."
          description: Upgrade lic on that machine.

      - alert: LicHostingClockDiffers
        expr: lic_hosting_problems{kind="clockDiffers"} > 0
        labels: { severity: critical }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the database's, so the process accepts no more customers."
          description: Correct that machine's clock. If all processes report this, correct the database's.

      - alert: LicHostingCustomerSpread
        expr: lic_hosting_problems{kind="spread"} > 0
        labels: { severity: warning }
        annotations:
          summary: "A load balancer spreads one customer over {{ $labels.instance }} and other processes, which disconnects its clients."
          description: Configure each load balancer to hash by TLS server name (SNI), with the same list of processes. The log shows the customer's label.

      - alert: LicHostingCustomerSlowed
        expr: increase(lic_hosting_slowed_requests_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "A customer of {{ $labels.instance }} has exceeded the daily limit of its usage record, so its checkouts are throttled."
          description: The log shows the customer's label. Ask the customer to stop the looping program, or raise --usage-daily-mb.

      - alert: LicHostingRetentionFailing
        expr: increase(lic_hosting_failures_total{kind="retention"}[7h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} could not delete old usage records."
          description: Check the log for the cause. The process retries every six hours.

      # The log warns 30 days ahead. This rule waits longer, because many certificates are renewed automatically at that time.
      - alert: LicHostingCertificateEnding
        expr: lic_hosting_certificate_expiry_timestamp_seconds - time() < 14 * 86400 > 0
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: Replace the files of --tls-cert and --tls-key, and send SIGHUP.

      - alert: LicHostingCertificateExpired
        expr: lic_hosting_certificate_expiry_timestamp_seconds <= time()
        labels: { severity: critical }
        annotations:
          summary: The certificate of {{ $labels.instance }} has expired.
          description: Browsers reject the customers' consoles. Replace the files of --tls-cert and --tls-key, and send SIGHUP.
