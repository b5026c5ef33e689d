# Rules for a vendor's hosting process, lic hosting serve --http-listen. Name its job "hosting".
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
          description: Holders lose their seats when their leases end, by default after five minutes. Read its log.

      - alert: LicHostingStorageFailing
        expr: lic_hosting_problems{kind="storage"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} can't write to its storage, so it grants no seats."
          description: Its log has the cause, such as a full disk.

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
