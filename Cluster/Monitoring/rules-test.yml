# For promtool test rules. A sample each 30 s; `_` is a scrape that found nobody.
rule_files: [rules.yml]
evaluation_interval: 30s

tests:
  - name: a restart of all nodes is silent
    interval: 30s
    input_series:
      - {series: 'up{job="kho",instance="n1"}', values: '1x10 0x4 1x20'}
      - {series: 'up{job="kho",instance="n2"}', values: '1x10 0x4 1x20'}
      - {series: 'up{job="kho",instance="n3"}', values: '1x10 0x4 1x20'}
      - {series: 'kho_ready{job="kho",instance="n1"}', values: '1x10 _x4 0 0 1x18'}
      - {series: 'kho_ready{job="kho",instance="n2"}', values: '1x10 _x4 0 0 1x18'}
      - {series: 'kho_ready{job="kho",instance="n3"}', values: '1x10 _x4 0 0 1x18'}
      - {series: 'kho_leader{job="kho",instance="n1"}', values: '1x10 _x4 0x20'}
      - {series: 'kho_leader{job="kho",instance="n2"}', values: '0x10 _x4 0 0 1x18'}
      - {series: 'kho_leader{job="kho",instance="n3"}', values: '0x10 _x4 0x20'}
      - {series: 'kho_alarm{job="kho",instance="n2",alarm="DEAF"}', values: '0x10 _x4 0 1 1 0x17'}
    alert_rule_test:
      - {eval_time: 6m, alertname: KhoNodeDown}
      - {eval_time: 7m, alertname: KhoNodeDown}
      - {eval_time: 8m, alertname: KhoNodeNotReady}
      - {eval_time: 8m, alertname: KhoNoLeader}
      - {eval_time: 9m, alertname: KhoNoLeader}
      - {eval_time: 9m, alertname: KhoAlarm}
      - {eval_time: 15m, alertname: KhoNodeNotReady}

  - name: a voter that does not hear its leader
    interval: 30s
    input_series:
      - {series: 'kho_alarm{job="kho",instance="n2",alarm="DEAF"}', values: '0x4 1x20'}
      - {series: 'kho_alarm{job="kho",instance="n2",alarm="CLOCK"}', values: '0x24'}
      - {series: 'kho_member_follows{job="kho",instance="n2",member="n1"}', values: '1x24'}
      - {series: 'kho_member_follows{job="kho",instance="n2",member="n3"}', values: '1x4 0x20'}
      - {series: 'kho_ready{job="kho",instance="n3"}', values: '1x4 0x20'}
    alert_rule_test:
      - {eval_time: 5m, alertname: KhoAlarm}
      - eval_time: 6m
        alertname: KhoAlarm
        exp_alerts:
          - exp_labels: {severity: warning, job: kho, instance: n2, alarm: DEAF}
            exp_annotations:
              summary: n2 raises the alarm DEAF
              cause: 'these members do not answer it, which leads: n3'
              command: kho cluster health
      - eval_time: 6m
        alertname: KhoNodeNotReady
        exp_alerts:
          - exp_labels: {severity: warning, job: kho, instance: n3}
            exp_annotations:
              summary: n3 runs but is not ready
              cause: it knows no leader, is draining, far behind or damaged, or waits for an upgrade; /readyz says which
              command: kho node status n3

  - name: a node that is down
    interval: 30s
    input_series:
      - {series: 'up{job="kho",instance="n1"}', values: '1x4 0x20'}
      - {series: 'up{job="kho",instance="n2"}', values: '1x24'}
      - {series: 'up{job="other",instance="x"}', values: '0x24'}
    alert_rule_test:
      - {eval_time: 5m, alertname: KhoNodeDown}
      - eval_time: 6m
        alertname: KhoNodeDown
        exp_alerts:
          - exp_labels: {severity: critical, job: kho, instance: n1}
            exp_annotations:
              summary: n1 does not answer
              cause: khod, kho-http or the machine has stopped, or its metrics port is not reached from here
              command: "on n1: systemctl status 'kho*'"

  - name: no majority
    interval: 30s
    input_series:
      - {series: 'up{job="kho",instance="n1"}', values: '0x24'}
      - {series: 'up{job="kho",instance="n2"}', values: '0x24'}
      - {series: 'kho_leader{job="kho",instance="n3"}', values: '0x24'}
    alert_rule_test:
      - eval_time: 4m
        alertname: KhoNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: kho}
            exp_annotations:
              summary: 'no node leads: nothing can be written. Not up: n1 n2'
              cause: fewer than a majority of the storage nodes run and reach each other
              command: kho cluster status

  # From the beginning on nobody has a backup; the first comes after 30 hours, and then only those of another node.
  - name: backups
    interval: 30m
    input_series:
      - {series: 'kho_ready{job="kho",instance="n2"}', values: '1x200'}
      - {series: 'kho_backup_timestamp_seconds{job="kho",instance="n2"}', values: '_x60 108000x2 _x4 108000x120'}
    alert_rule_test:
      - {eval_time: 20h, alertname: KhoBackupOld}
      - eval_time: 29h
        alertname: KhoBackupOld
        exp_alerts:
          - exp_labels: {severity: warning, job: kho}
            exp_annotations:
              summary: the newest backup is more than 26 hours old, or there is none
              cause: backups fail, or their node is down. They were made by no node
              command: kho node backup NODE FILE
      - {eval_time: 33h, alertname: KhoBackupOld}
      - {eval_time: 55h, alertname: KhoBackupOld}
      - eval_time: 57h
        alertname: KhoBackupOld
        exp_alerts:
          - exp_labels: {severity: warning, job: kho}
            exp_annotations:
              summary: the newest backup is more than 26 hours old, or there is none
              cause: backups fail, or their node is down. They were made by n2
              command: kho node backup NODE FILE

  # Day 40 is 3456000, day 400 is 34560000.
  - name: certificates and keys that expire
    interval: 1m
    input_series:
      - series: 'kho_client_certificate_end_timestamp_seconds{job="kho",instance="n1",role="administrator"}'
        values: '86400x10 34560000x10'
      - series: 'kho_client_certificate_end_timestamp_seconds{job="kho",instance="q1",role="consumer"}'
        values: '3456000x20'
      - {series: 'kho_issuer_key_end_timestamp_seconds{job="kho",instance="n1"}', values: '86400x10 34560000x10'}
      - {series: 'kho_issuer_key_end_timestamp_seconds{job="kho",instance="q1"}', values: '86400x20'}
    alert_rule_test:
      - eval_time: 5m
        alertname: KhoClientCertificateExpires
        exp_alerts:
          - exp_labels: {severity: warning, job: kho, role: administrator}
            exp_annotations:
              summary: a certificate of the role administrator expires within 30 days
              cause: it was not renewed, or its holder has not connected with the new one to each node that saw the old one
              command: kho cert status
      - eval_time: 5m
        alertname: KhoIssuerKeyExpires
        exp_alerts:
          - exp_labels: {severity: warning, job: kho}
            exp_annotations:
              summary: the last key of an issuer of tokens expires within 30 days
              cause: its next key is not registered yet
              command: kho cert status
      - {eval_time: 15m, alertname: KhoClientCertificateExpires}
      - {eval_time: 15m, alertname: KhoIssuerKeyExpires}

  # n2 gets the last ca.crt after 30 hours.
  - name: a change of the authority that one node misses
    interval: 5m
    input_series:
      - {series: 'kho_authority_end_timestamp_seconds{job="kho",instance="n1",fingerprint="bb"}', values: '9x400'}
      - {series: 'kho_authority_end_timestamp_seconds{job="kho",instance="n2",fingerprint="bb"}', values: '9x400'}
      - {series: 'kho_authority_end_timestamp_seconds{job="kho",instance="n2",fingerprint="aa"}', values: '8x360'}
    alert_rule_test:
      - {eval_time: 23h, alertname: KhoTwoAuthorities}
      - eval_time: 25h
        alertname: KhoTwoAuthorities
        exp_alerts:
          - exp_labels: {severity: warning, job: kho}
            exp_annotations:
              summary: the nodes trust more than one certificate authority
              cause: a change of the authority is not finished, or its last ca.crt has not reached every node
              command: kho cert status
      - {eval_time: 31h, alertname: KhoTwoAuthorities}

  # q1 marks every ten minutes, n1 wrote and marked once, and the marks of q2 stop at the start.
  - name: a disclosure log without marks
    interval: 1m
    input_series:
      - {series: 'kho_disclosure_sync_seconds_count{job="kho",instance="q1"}', values: '0+9x200'}
      - {series: 'kho_disclosure_mark_timestamp_seconds{job="kho",instance="q1"}', values: '0+60x200'}
      - {series: 'kho_disclosure_sync_seconds_count{job="kho",instance="n1"}', values: '0 1x199'}
      - {series: 'kho_disclosure_mark_timestamp_seconds{job="kho",instance="n1"}', values: '600x200'}
      - {series: 'kho_disclosure_sync_seconds_count{job="kho",instance="q2"}', values: '0+9x200'}
      - {series: 'kho_disclosure_mark_timestamp_seconds{job="kho",instance="q2"}', values: '0x200'}
    alert_rule_test:
      - {eval_time: 1h, alertname: KhoDisclosuresUnmarked}
      - eval_time: 3h
        alertname: KhoDisclosuresUnmarked
        exp_alerts:
          - exp_labels: {severity: warning, job: kho, instance: q2}
            exp_annotations:
              summary: lines of the disclosure log of q2 have had no mark for over an hour
              cause: the cluster takes no writes, or the node cannot read its files
              command: kho cluster health

  - name: the link to the second site is cut for ten minutes
    interval: 1m
    input_series:
      - {series: 'kho_archive_health{job="kho",instance="n1",check="lag"}', values: '0x11 1x7 0x70'}
      - {series: 'kho_standby_lag_seconds{job="kho",instance="n1"}', values: '0x9 60+60x9 0x70'}
    alert_rule_test:
      - {eval_time: 14m, alertname: KhoArchive}
      - eval_time: 18m
        alertname: KhoArchive
        exp_alerts:
          - exp_labels: {severity: warning, job: kho, instance: n1, check: lag}
            exp_annotations:
              summary: the archive of n1 warns in the check lag
              cause: the far store or the unit kho-archive is down, or the archive's folder fails
              command: "on n1: journalctl -u kho-archive"
      - {eval_time: 21m, alertname: KhoArchive}
      - {eval_time: 9m, alertname: KhoStandbyLags}
      - eval_time: 18m
        alertname: KhoStandbyLags
        exp_alerts:
          - exp_labels: {severity: warning, job: kho}
            exp_annotations:
              summary: a standby is more than ten seconds behind
              cause: it is down, or the link to the second site is cut or too slow
              command: kho cluster health

  - name: two nodes have plain disks, one of them on purpose
    interval: 1m
    input_series:
      - {series: 'kho_storage_encrypted{job="kho",instance="n1"}', values: '0x9 1x9'}
      - {series: 'kho_storage_encryption_info{job="kho",instance="n1",setting="unset"}', values: '1x19'}
      - {series: 'kho_storage_encrypted{job="kho",instance="n2"}', values: '0x19'}
      - {series: 'kho_storage_encryption_info{job="kho",instance="n2",setting="none"}', values: '1x19'}
    alert_rule_test:
      - eval_time: 5m
        alertname: KhoStorageUnencrypted
        exp_alerts:
          - exp_labels: {severity: warning, job: kho, instance: n1}
            exp_annotations:
              summary: n1 keeps data or a key on storage that is not known to be encrypted
              cause: the volume is not encrypted or not mounted, or a key or a log is outside it
              command: kho cluster health
      - {eval_time: 12m, alertname: KhoStorageUnencrypted}

  - name: a rewrite comes an hour late
    interval: 1m
    input_series:
      - {series: 'kho_state_rewrite_due_timestamp_seconds{job="kho",instance="n1"}', values: '3600x120 612000x20'}
    alert_rule_test:
      - {eval_time: 80m, alertname: KhoRewriteOverdue}
      - eval_time: 100m
        alertname: KhoRewriteOverdue
        exp_alerts:
          - exp_labels: {severity: warning, job: kho, instance: n1}
            exp_annotations:
              summary: n1 keeps deleted records beyond its term
              cause: its rewrites fail, usually for lack of disk space
              command: kho cluster health
      - {eval_time: 130m, alertname: KhoRewriteOverdue}

  - name: the store refuses the backups of one node, and the drill of another fails
    interval: 1m
    input_series:
      - {series: 'kho_archive_health{job="kho",instance="n1",check="lag"}', values: '0x20'}
      - {series: 'kho_archive_health{job="kho",instance="n1",check="backup_age"}', values: '1x9 0x10'}
      - {series: 'kho_archive_health{job="kho",instance="n2",check="drill"}', values: '2x9 0x10'}
    alert_rule_test:
      - eval_time: 5m
        alertname: KhoArchive
        exp_alerts:
          - exp_labels: {severity: warning, job: kho, instance: n1, check: backup_age}
            exp_annotations:
              summary: the archive of n1 warns in the check backup_age
              cause: new backups are not taken, or the far store refuses them
              command: "on n1: journalctl -u kho-backup -u kho-archive"
          - exp_labels: {severity: warning, job: kho, instance: n2, check: drill}
            exp_annotations:
              summary: the archive of n2 fails in the check drill
              cause: the last drill has failed, or none has passed for two days
              command: "on n2: journalctl -u kho-drill"
      - {eval_time: 12m, alertname: KhoArchive}
