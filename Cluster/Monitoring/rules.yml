# Alerts for a Kho cluster. Nodes judge for themselves (kho_alarm), so there are few. Each waits at least three
# minutes: a restart of one node, or of all, is no alert. `instance` is the node's name, as prometheus.yml sets it.
groups:
  - name: kho
    rules:
      - alert: KhoNodeDown
        expr: up{job="kho"} == 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          cause: khod, kho-http or the machine has stopped, or its metrics port is not reached from here
          command: "on {{ $labels.instance }}: systemctl status 'kho*'"

      - alert: KhoNodeNotReady
        expr: kho_ready == 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} runs but is not ready"
          cause: it knows no leader, is draining, far behind or damaged, or waits for an upgrade; /readyz says which
          command: "kho node status {{ $labels.instance }}"

      - alert: KhoNoLeader
        expr: max by (job) (kho_leader) == 0
        for: 3m
        labels: {severity: critical}
        annotations:
          summary: >-
            no node leads: nothing can be written. Not up:
            {{- range query "up{job='kho'} == 0" | sortByLabel "instance" }} {{ .Labels.instance }}{{ else }} none{{ end }}
          cause: fewer than a majority of the storage nodes run and reach each other
          command: kho cluster status

      - alert: KhoAlarm
        expr: kho_alarm == 1
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} raises the alarm {{ $labels.alarm }}"
          cause: >-
            {{ $alarm := $labels.alarm }}
            {{- if eq $alarm "DAMAGED" }}its state is damaged, and it cannot rebuild it from another node
            {{- else if eq $alarm "DISPUTED" }}its state differs from a voter's, and no majority says which is right
            {{- else if eq $alarm "ARCHIVE" }}it cannot write its archive
            {{- else if eq $alarm "CLOSED" }}the cluster shows no record, since it may have lost erasures and revocations
            {{- else if eq $alarm "LOW_SPACE" }}its disk or its state is nearly full
            {{- else if eq $alarm "OUT_OF_SPACE" }}its disk or its state is full, and it waits for space
            {{- else if eq $alarm "CLOCK" }}the clocks disagree with each other or with the log's time
            {{- else if eq $alarm "AUDIT" }}its audit file cannot be written, or was moved, removed or truncated
            {{- else if eq $alarm "SLOW_DISK" }}one in a hundred syncs of its log takes longer than 50 ms, or a sync hangs
            {{- else if eq $alarm "IMPAIRED" }}it is much slower than another node, to which it passes its work
            {{- else if eq $alarm "TOKENS" }}tokens are refused whose issuer's key is not registered
            {{- else if eq $alarm "DEAF" }}these members do not answer it, which leads:
            {{- range query "kho_member_follows == 0" | sortByLabel "member" }} {{ .Labels.member }}{{ end }}
            {{- else if eq $alarm "NO_SPARE" }}the next failure of a storage node stops all writing
            {{- else if eq $alarm "CERTIFICATE" }}its certificate or authority ends soon, or its new files do not fit
            {{- else if eq $alarm "DISCLOSURES" }}it cannot write its disclosure log, or files of that log are changed or missing
            {{- else }}see /usr/share/doc/kho/html/reference/health-and-metrics.html{{ end }}
          command: kho cluster health

      # A node's own certificate and its last authority are the alarm CERTIFICATE.
      - alert: KhoClientCertificateExpires
        expr: min by (job, role) (kho_client_certificate_end_timestamp_seconds) - time() < 30 * 86400
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "a certificate of the role {{ $labels.role }} expires within 30 days"
          cause: it was not renewed, or its holder has not connected with the new one to each node that saw the old one
          command: kho cert status

      - alert: KhoIssuerKeyExpires
        expr: max by (job) (kho_issuer_key_end_timestamp_seconds) - time() < 30 * 86400
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: the last key of an issuer of tokens expires within 30 days
          cause: its next key is not registered yet
          command: kho cert status

      # Two authorities on one node, or different ones on two. A planned change has a day.
      - alert: KhoTwoAuthorities
        expr: count by (job) (count by (job, fingerprint) (kho_authority_end_timestamp_seconds)) > 1
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: the nodes trust more than one certificate authority
          cause: a change of the authority is not finished, or its last ca.crt has not reached every node
          command: kho cert status

      # The newest backup of any node, remembered over restarts. Also where there was none while Prometheus has watched.
      - alert: KhoBackupOld
        expr: >-
          time() - max by (job) (max_over_time(kho_backup_timestamp_seconds[2d])) > 26 * 3600
          or (max by (job) (max_over_time(kho_ready[1h] offset 26h)) >= 0
          unless max by (job) (max_over_time(kho_backup_timestamp_seconds[2d])))
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: the newest backup is more than 26 hours old, or there is none
          cause: >-
            backups fail, or their node is down. They were made by
            {{- range query "max_over_time(kho_backup_timestamp_seconds[2d])" | sortByLabel "instance" }} {{ .Labels.instance }}
            {{- else }} no node{{ end }}
          command: kho node backup NODE FILE

      # Lines that are over an hour old, and no mark since they can have been written.
      - alert: KhoDisclosuresUnmarked
        expr: >-
          increase(kho_disclosure_sync_seconds_count[1h] offset 1h) > 0
          unless time() - kho_disclosure_mark_timestamp_seconds < 2 * 3600
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "lines of the disclosure log of {{ $labels.instance }} have had no mark for over an hour"
          cause: the cluster takes no writes, or the node cannot read its files
          command: kho cluster health

      # The node's own verdict: 1 is a warning of kho cluster health, 2 a failure.
      - alert: KhoArchive
        expr: kho_archive_health > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: >-
            the archive of {{ $labels.instance }} {{ if eq $value 2.0 }}fails{{ else }}warns{{ end }}
            in the check {{ $labels.check }}
          cause: >-
            {{ $check := $labels.check }}
            {{- if eq $check "folder" }}it cannot write its archive
            {{- else if eq $check "lag" }}the far store or the unit kho-archive is down, or the archive's folder fails
            {{- else if eq $check "backup" }}no backup is stored since the archive began or had a gap
            {{- else if eq $check "backup_age" }}new backups are not taken, or the far store refuses them
            {{- else if eq $check "drill" }}the last drill has failed, or none has passed for two days
            {{- else if eq $check "expiry" }}it keeps files beyond the term of erasures
            {{- else }}see /usr/share/doc/kho/html/reference/health-and-metrics.html{{ end }}
          command: >-
            {{ $check := $labels.check }}
            {{- if eq $check "lag" }}on {{ $labels.instance }}: journalctl -u kho-archive
            {{- else if eq $check "drill" }}on {{ $labels.instance }}: journalctl -u kho-drill
            {{- else if eq $check "backup" "backup_age" }}on {{ $labels.instance }}:
            journalctl -u kho-backup -u kho-archive
            {{- else }}kho cluster health{{ end }}

      - alert: KhoStorageUnencrypted
        expr: kho_storage_encrypted == 0 unless on (job, instance) kho_storage_encryption_info{setting="none"}
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps data or a key on storage that is not known to be encrypted"
          cause: the volume is not encrypted or not mounted, or a key or a log is outside it
          command: kho cluster health

      - alert: KhoStandbyLags
        expr: max by (job) (kho_standby_lag_seconds) > 10
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: a standby is more than ten seconds behind
          cause: it is down, or the link to the second site is cut or too slow
          command: kho cluster health

      - alert: KhoRewriteOverdue
        expr: time() > kho_state_rewrite_due_timestamp_seconds
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} keeps deleted records beyond its term"
          cause: its rewrites fail, usually for lack of disk space
          command: kho cluster health
