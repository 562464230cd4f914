{{/* The names of the nodes of a role, separated by blanks. Takes the role and their number. */}}
{{- define "kho.names" -}}
{{- range $number := until (int (index . 1)) }}{{ if $number }} {{ end }}{{ index $ 0 }}-{{ $number }}{{ end -}}
{{- end }}

{{- define "kho.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext:
  runAsNonRoot: true
  runAsUser: 7400
  runAsGroup: 7400
  fsGroup: 7400
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
{{- end }}

{{- define "kho.container" -}}
image: {{ .Values.image | quote }}
imagePullPolicy: IfNotPresent
securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
{{- end }}

{{/* The volume with one client's certificate. Takes its name. */}}
{{- define "kho.clientKeys" -}}
- name: keys
  secret:
    secretName: kho-keys
    defaultMode: 0440
    items: [{key: {{ . }}.crt, path: node.crt}, {key: {{ . }}.key, path: node.key}, {key: ca.crt, path: ca.crt}]
{{- end }}

{{/* The volume with the store's private authority, and its mount for each container that reaches the store. */}}
{{- define "kho.authority" }}{name: authority, configMap: {name: kho-store-authority}}{{ end }}
{{- define "kho.authorityMount" }}{name: authority, mountPath: /etc/kho/store}{{ end }}

{{/* The following are parts of a container's `env`. */}}
{{- define "kho.node" -}}
- {name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
- {name: HOST, value: $(NAME).kho}
- {name: ADMIN, value: 0.0.0.0}
- {name: ENCRYPTION, value: {{ .Values.encryption | quote }}}
{{- end }}

{{- define "kho.members" -}}
- {name: STORAGE, value: {{ include "kho.names" (list "storage" 3) }}}
- {name: QUERY, value: {{ include "kho.names" (list "query" .Values.queryNodes) }}}
- {name: DOMAIN, value: .kho}
{{- end }}

{{- define "kho.store" -}}
- {name: KHO_ARCHIVE_TO, value: {{ printf "far:%s" .Values.store.bucket | quote }}}
- {name: KHO_ARCHIVE_COPY, value: /var/lib/kho-copy}
- {name: SSL_CERT_DIR, value: /etc/kho/store}
- {name: RCLONE_CONFIG, value: /dev/null}
- {name: RCLONE_CONFIG_FAR_TYPE, value: s3}
- {name: RCLONE_CONFIG_FAR_PROVIDER, value: Other}
- {name: RCLONE_CONFIG_FAR_NO_CHECK_BUCKET, value: "true"}
- {name: RCLONE_CONFIG_FAR_ENDPOINT, value: {{ required "set store.endpoint" .Values.store.endpoint | quote }}}
- {name: RCLONE_CONFIG_FAR_REGION, value: {{ .Values.store.region | default "" | quote }}}
- {name: RCLONE_CONFIG_FAR_ACCESS_KEY_ID, valueFrom: {secretKeyRef: {name: kho-store, key: keyID}}}
- {name: RCLONE_CONFIG_FAR_SECRET_ACCESS_KEY, valueFrom: {secretKeyRef: {name: kho-store, key: secret}}}
{{- end }}

{{- define "kho.administrator" -}}
- {name: KHO_ADMIN_ENDPOINTS, value: "storage-0.kho,storage-1.kho,storage-2.kho"}
- {name: KHO_ENDPOINTS, value: query-0.kho}
- {name: KHO_LOGS, value: kubectl logs --selector app=kho --all-containers --prefix}
- {name: KHO_CERT, value: /etc/kho/keys/node.crt}
- {name: KHO_KEY, value: /etc/kho/keys/node.key}
- {name: KHO_CA, value: /etc/kho/keys/ca.crt}
{{- end }}

{{/* The `volumeMounts` of a container that works with a node's data. It sees only that node's keys. */}}
{{- define "kho.mounts" -}}
- {name: data, mountPath: /var/lib/kho}
- {name: archive, mountPath: /var/backups/kho}
- {name: keys, mountPath: /etc/kho/keys/node.crt, subPathExpr: $(NAME).crt}
- {name: keys, mountPath: /etc/kho/keys/node.key, subPathExpr: $(NAME).key}
- {name: keys, mountPath: /etc/kho/keys/ca.crt, subPath: ca.crt}
- {name: keys, mountPath: /etc/kho/keys/backup.key, subPath: backup.key}
{{- end }}
