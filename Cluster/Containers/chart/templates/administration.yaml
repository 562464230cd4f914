apiVersion: v1
kind: ConfigMap
metadata: {name: kho-store-authority}
data: {ca.crt: {{ .Values.store.authority | default "" | quote }}}
---
# This is no hook: Helm would wait for pods that are not ready until it has run.
apiVersion: batch/v1
kind: Job
metadata: {name: form-{{ .Release.Revision }}, labels: {app: kho, role: form}}
spec:
  # Each attempt waits ten minutes for the nodes, and a restoration can take hours.
  backoffLimit: {{ ternary 100 6 .Values.restore.enabled }}
  template:
    metadata: {labels: {app: kho, role: administrator}}
    spec:
      {{- include "kho.pod" . | nindent 6 }}
      restartPolicy: Never
      volumes:
      - {{ include "kho.authority" . }}
      {{- include "kho.clientKeys" "admin" | nindent 6 }}
      containers:
      - name: form
        {{- include "kho.container" . | nindent 8 }}
        command: [kho-setup, form]
        env:
        {{- include "kho.members" . | nindent 8 }}
        {{- include "kho.administrator" . | nindent 8 }}
        {{- include "kho.store" . | nindent 8 }}
        volumeMounts: [{name: keys, mountPath: /etc/kho/keys}, {{ include "kho.authorityMount" . }}]
---
# For `kubectl exec deploy/admin -- kho …`. Whoever may do that is an administrator.
apiVersion: apps/v1
kind: Deployment
metadata: {name: admin}
spec:
  selector: {matchLabels: {app: kho, role: administrator, shell: "true"}}
  template:
    metadata: {labels: {app: kho, role: administrator, shell: "true"}}
    spec:
      {{- include "kho.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: 1
      volumes:
      - {name: home, emptyDir: {medium: Memory}}
      {{- include "kho.clientKeys" "admin" | nindent 6 }}
      containers:
      - name: kho
        {{- include "kho.container" . | nindent 8 }}
        command: [sleep, infinity]
        env:
        {{- include "kho.administrator" . | nindent 8 }}
        volumeMounts: [{name: keys, mountPath: /etc/kho/keys}, {name: home, mountPath: /var/lib/kho}]
