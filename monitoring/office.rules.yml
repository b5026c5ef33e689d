# Rules for a vendor's service, lic office serve. Name its job "office": lic.rules.yml takes "lic-…" for a triad.
# No rule counts refusals, because anybody can cause those.
groups:
  - name: lic-office
    rules:
      - alert: LicOfficeDown
        expr: up{job="office"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The office's service {{ $labels.instance }} does not answer.
          description: Desktops work until their files end. Read the service's log.

      - alert: LicOfficeFailing
        expr: lic_office_problems{kind=~"store|merging|catalog|secret|signer|unwritable|standby|behind"} > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses activations or refreshes, because of the problem {{ $labels.kind }}."
          description: The service's log has the cause.

      - alert: LicOfficeSeveralPrimaries
        expr: max by (job) (lic_office_problems{kind="primaries"}) > 0
        labels: { severity: critical }
        annotations:
          summary: Several hosts of the office's database answer as a primary.
          description: The service's log names them. Stop the old one, or make it a standby.

      - alert: LicOfficeClockDiffers
        expr: lic_office_problems{kind="clock"} > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the database's."
          description: The service's log has both times. Correct the clock that is wrong.

      - alert: LicOfficeDamaged
        expr: max by (job) (lic_office_problems{kind="damaged"}) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: A journal or a waiting order is damaged, so its customer is not served.
          description: lic customers and lic office orders name it.

      - alert: LicOfficeSaleForked
        expr: max by (job) (lic_office_problems{kind="forked"}) > 0
        labels: { severity: warning }
        annotations:
          summary: Two copies of the office have changed one sale.
          description: lic customers names it. Run lic issue CUSTOMER --merge.

      - alert: LicOfficeRestored
        expr: max by (job) (lic_office_problems{kind="restored"}) > 0
        labels: { severity: warning }
        annotations:
          summary: The office was restored, so new machines of older sales wait for a clerk.
          description: Repeat the lost orders, and run lic office approve --all.

      - alert: LicOfficeOrdersWait
        expr: max by (job) (lic_office_waiting_orders) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: Orders of the shop, or customers' new servers, wait for a clerk.
          description: lic office orders lists them.

      # The log warns 30 days ahead. This rule waits longer, because many certificates are renewed automatically at that time.
      - alert: LicOfficeCertificateEnding
        expr: lic_office_certificate_expiry_timestamp_seconds - time() < 14 * 86400 > 0
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: Replace the files of --tls-cert and --tls-key, and send SIGHUP.

      - alert: LicOfficeCertificateExpired
        expr: lic_office_certificate_expiry_timestamp_seconds <= time()
        labels: { severity: critical }
        annotations:
          summary: The certificate of {{ $labels.instance }} has expired.
          description: Products, servers and browsers refuse the service. Replace the files of --tls-cert and --tls-key, and send SIGHUP.
