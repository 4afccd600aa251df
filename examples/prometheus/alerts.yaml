# Alerts for the metrics in docs/reference/files.md. Add this file to `rule_files`, or use it as a PrometheusRule's `spec`.
groups:
  - name: kubeadm-ha
    rules:
      - alert: KubeadmHaBackupFailed
        expr: kubeadm_ha_backup_failed == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The last etcd backup on {{ $labels.instance }} failed, or was not copied.
          description: Run 'journalctl -u kubeadm-ha-backup' on the machine, fix the cause, and run 'kubeadm-ha backup'.
      # 13 hours allow two runs of the default schedule. Adjust this limit if you set backup.schedule.
      - alert: KubeadmHaBackupOverdue
        expr: time() - kubeadm_ha_backup_last_success_timestamp_seconds > 13 * 3600
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: The machine {{ $labels.instance }} has no recent etcd backup.
          description: Run 'kubeadm-ha status', then 'kubeadm-ha backup'.
      - alert: KubeadmHaCertificateRenewalFailed
        expr: kubeadm_ha_certificate_renewal_failed == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The certificate renewal on {{ $labels.instance }} failed.
          description: Run 'kubeadm-ha status', fix the cause, and run 'kubeadm-ha certs renew'.
      # Lower this limit if your certificates are valid for less than three months.
      - alert: KubeadmHaCertificateExpiring
        expr: kubeadm_ha_certificate_expiry_timestamp_seconds - time() < 21 * 86400
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: The certificate {{ $labels.file }} on {{ $labels.instance }} expires soon, or has expired.
          description: Run 'kubeadm-ha certs' for the next step.
      # A new cluster has no metrics until its timers have run.
      - alert: KubeadmHaMetricsMissing
        expr: absent(kubeadm_ha_backup_failed) or absent(kubeadm_ha_certificate_expiry_timestamp_seconds)
        for: 25h
        labels: { severity: warning }
        annotations:
          summary: Prometheus receives no backup metrics or no certificate metrics from kubeadm-ha.
          description: Enable backups, and point node-exporter's textfile collector to backup.metricsDirectory.
