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
          summary: The hosting process {{ $labels.instance }} does not answer.
          description: Unless another process serves them, holders lose their seats when their leases end, by default after five minutes. Read its log.

      - alert: LicHostingStorageFailing
        expr: lic_hosting_problems{kind="storage"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't write to its storage, so it grants no seats."
          description: Its log has the cause, such as a failed disk, or a database without a primary or a standby.

      # On PostgreSQL only a refused write shows the problem, so it comes and goes while few customers work.
      - alert: LicHostingStorageFull
        expr: max_over_time(lic_hosting_problems{kind="storageFull"}[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "The storage of {{ $labels.instance }} is full, so checkouts fail."
          description: Give its disk more space. Don't restart the processes, because holders keep their seats only while they stay connected.

      - alert: LicHostingCustomerFailing
        expr: increase(lic_hosting_failures_total{kind=~"server|storage|license"}[10m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "A customer of {{ $labels.instance }} is not served, or lacks its newest license."
          description: The log has the customer's label and the cause. lic hosting recover repairs a damaged log.

      - alert: LicHostingOfficeFailing
        expr: >-
          increase(lic_hosting_pulls_total{outcome="failed"}[10m]) > 0
          and ignoring (outcome) increase(lic_hosting_pulls_total{outcome="answered"}[10m]) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} gets no answer from the office, so new customers and changes wait."
          description: Its log has the reason. Check the office's service, --office-url and --secret.

      - alert: LicHostingOfficeOutdated
        expr: increase(lic_hosting_failures_total{kind="outdated"}[30m]) > 0
        for: 35m
        labels: { severity: warning }
        annotations:
          summary: "The office's answers are older than those that {{ $labels.instance }} has stored."
          description: The office was restored, or reads from a lagging replica. Repeat the lost orders.

      - alert: LicHostingClockLeapt
        expr: lic_hosting_problems{kind="clock"} > 0
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.instance }} has leapt.
          description: If it is wrong, correct it now, because license time follows after ten minutes.

      - alert: LicHostingCommitsLost
        expr: lic_hosting_problems{kind="lostCommits"} > 0
        labels: { severity: critical }
        annotations:
          summary: "The database of {{ $labels.instance }} has lost commits or was restored, so no process serves seats."
          description: Start one process with --restored now, before the holders' leases end.

      - alert: LicHostingVersionTooOld
        expr: lic_hosting_problems{kind="version"} > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} lacks the ledger version of the other processes, so it takes no customer."
          description: Upgrade lic on that machine.

      - alert: LicHostingClockDiffers
        expr: lic_hosting_problems{kind="clockDiffers"} > 0
        labels: { severity: critical }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the database's, so it takes no further customer."
          description: Correct that machine's clock. If all processes say this, correct the database's.

      - alert: LicHostingCustomerSpread
        expr: lic_hosting_problems{kind="spread"} > 0
        labels: { severity: warning }
        annotations:
          summary: "A balancer spreads one customer over {{ $labels.instance }} and other processes, which disconnects its clients."
          description: Let each balancer hash by the TLS name, with the same list of processes. The log has the customer's label.

      - alert: LicHostingCustomerSlowed
        expr: increase(lic_hosting_slowed_requests_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "A customer of {{ $labels.instance }} has passed the daily limit of its usage record, so its checkouts are slowed."
          description: The log has the customer's label. Ask it to stop the program that loops, or raise --usage-daily-mb.

      - alert: LicHostingRetentionFailing
        expr: increase(lic_hosting_failures_total{kind="retention"}[7h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} could not delete old usage records."
          description: The log has the cause. The process tries again every six hours.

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
          description: Browsers refuse the customers' consoles. Replace the files of --tls-cert and --tls-key, and send SIGHUP.
