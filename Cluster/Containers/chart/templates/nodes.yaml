{{- if and .Values.restore.enabled .Release.IsUpgrade }}
{{- fail "an upgrade restores nothing: set restore.enabled to false, or run helm uninstall first" }}
{{- end }}
{{- $restoration := now | date "20060102T150405" }}
{{- range $role, $count := dict "storage" 3 "query" .Values.queryNodes }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ $role }}}
spec:
  serviceName: kho
  replicas: {{ $count }}
  # No node is ready until a majority runs.
  podManagementPolicy: Parallel
  # A rolling update would stop a pod while one of a lower number is down. The script `upgrade` evicts them instead.
  updateStrategy: {type: OnDelete, rollingUpdate: null}
  # A query node's volume has its disclosure log.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector: {matchLabels: {app: kho, role: {{ $role }}}}
  volumeClaimTemplates:
  {{- range $name := list "data" "archive" }}
  - metadata: {name: {{ $name }}}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: {{ index $.Values.volumes $name }}}}
      {{- if kindIs "string" $.Values.volumes.class }}
      storageClassName: {{ $.Values.volumes.class | quote }}
      {{- end }}
  {{- end }}
  template:
    metadata:
      labels: {app: kho, role: {{ $role }}}
      # A pod reads its keys only when it starts, so new ones make it outdated.
      {{- $keys := list }}
      {{- range $name, $value := (lookup "v1" "Secret" $.Release.Namespace "kho-keys").data }}
      {{- if or (hasPrefix $role $name) (has $name (list "ca.crt" "backup.key")) }}{{ $keys = append $keys $value }}{{ end }}
      {{- end }}
      annotations: {kho/keys: {{ join " " $keys | sha256sum | quote }}}
    spec:
      {{- include "kho.pod" $ | nindent 6 }}
      {{- if $.Values.oneNodePerMachine }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {labelSelector: {matchLabels: {app: kho, role: {{ $role }}}}, topologyKey: kubernetes.io/hostname}
      {{- end }}
      volumes:
      - {name: copy, emptyDir: {}}
      - {{ include "kho.authority" $ }}
      - {name: keys, secret: {secretName: kho-keys, defaultMode: 0440}}
      {{- if $.Values.restore.enabled }}
      initContainers:
      - name: restore
        {{- include "kho.container" $ | nindent 8 }}
        command: [kho-restore]
        args: {{ toJson $.Values.restore.options }}
        env:
        - {name: RESTORATION, value: {{ quote $restoration }}}
        {{- include "kho.members" $ | nindent 8 }}
        {{- include "kho.node" $ | nindent 8 }}
        {{- include "kho.store" $ | nindent 8 }}
        volumeMounts:
        {{- include "kho.mounts" $ | nindent 8 }}
        - {name: copy, mountPath: /var/lib/kho-copy}
        - {{ include "kho.authorityMount" $ }}
      {{- end }}
      containers:
      - name: khod
        {{- include "kho.container" $ | nindent 8 }}
        command: [khod, --config, /etc/kho/{{ $role }}.toml]
        env:
        {{- include "kho.node" $ | nindent 8 }}
        volumeMounts:
        {{- include "kho.mounts" $ | nindent 8 }}
        resources: {{ toJson $.Values.resources }}
        ports: [{name: metrics, containerPort: 7403}]
        readinessProbe: {httpGet: {path: /readyz, port: metrics}, periodSeconds: 2}
        # After a crash, a node may replay its log for minutes.
        startupProbe: {httpGet: {path: /livez, port: metrics}, periodSeconds: 2, failureThreshold: 900}
        livenessProbe: {httpGet: {path: /livez, port: metrics}, timeoutSeconds: 5, failureThreshold: 6}
      # It carries sealed files to the store, and has neither the data nor a key.
      - name: sender
        {{- include "kho.container" $ | nindent 8 }}
        command: [kho-archive, send]
        env:
        {{- include "kho.store" $ | nindent 8 }}
        volumeMounts: [{name: archive, mountPath: /var/backups/kho}, {{ include "kho.authorityMount" $ }}]
      # It puts the disclosure log back into a new volume. For a storage node, it takes backups and tests restoring.
      - name: keeper
        {{- include "kho.container" $ | nindent 8 }}
        command: [kho-setup, keep, {{ $role }}]
        env:
        {{- include "kho.node" $ | nindent 8 }}
        {{- include "kho.store" $ | nindent 8 }}
        volumeMounts:
        {{- include "kho.mounts" $ | nindent 8 }}
        - {name: copy, mountPath: /var/lib/kho-copy}
        - {{ include "kho.authorityMount" $ }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: {{ $role }}}
spec:
  maxUnavailable: 1
  # A pod that does not work may always be replaced.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: {matchLabels: {app: kho, role: {{ $role }}}}
{{- end }}
{{- if .Values.restore.enabled }}
---
# Helm waits for this job, and prints its output if the restoration is refused.
apiVersion: batch/v1
kind: Job
metadata:
  name: restoration
  annotations:
    helm.sh/hook: post-install
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  template:
    metadata: {labels: {app: kho, role: restoration}}
    spec:
      {{- include "kho.pod" . | nindent 6 }}
      restartPolicy: Never
      volumes: [{{ include "kho.authority" . }}]
      containers:
      - name: outcome
        {{- include "kho.container" . | nindent 8 }}
        command: [kho-setup, outcome]
        env:
        - {name: RESTORATION, value: {{ quote $restoration }}}
        {{- include "kho.members" . | nindent 8 }}
        {{- include "kho.store" . | nindent 8 }}
        volumeMounts: [{{ include "kho.authorityMount" . }}]
{{- end }}
