{{- if .Values.zoneLookup }}
{{- if not .Values.serviceAccountName }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "holdfast.serviceAccount" . }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
---
{{- end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "holdfast.globalName" . }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "holdfast.globalName" . }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ include "holdfast.globalName" . }} }
subjects:
  - { kind: ServiceAccount, name: {{ include "holdfast.serviceAccount" . }}, namespace: {{ quote .Release.Namespace }} }
{{- end }}
