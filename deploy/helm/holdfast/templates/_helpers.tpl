{{- define "holdfast.name" -}}
{{- if contains .Chart.Name .Release.Name }}{{ .Release.Name }}{{ else }}{{ .Release.Name }}-{{ .Chart.Name }}{{ end }}
{{- end }}

{{- define "holdfast.selector" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "holdfast.labels" -}}
{{ include "holdfast.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{/* The DNS suffix of a pod's address. */}}
{{- define "holdfast.domain" -}}
{{ include "holdfast.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "holdfast.peers" -}}
{{- $peers := list }}
{{- range until (int .Values.founders) }}
{{- $peers = append $peers (printf "%s-%d.%s:8000" (include "holdfast.name" $) . (include "holdfast.domain" $)) }}
{{- end }}
{{- join "," $peers }}
{{- end }}

{{- define "holdfast.hosts" -}}
{{- $name := include "holdfast.name" . }}
{{- $namespace := printf "%s.%s" $name .Release.Namespace }}
{{- concat (list $name $namespace (printf "%s.svc" $namespace) (printf "%s.svc.%s" $namespace .Values.clusterDomain)) .Values.allowedHosts | join "," }}
{{- end }}

{{/* The name of objects that have no namespace. */}}
{{- define "holdfast.globalName" -}}
{{ include "holdfast.name" . }}.{{ .Release.Namespace }}
{{- end }}

{{- define "holdfast.serviceAccount" -}}
{{ .Values.serviceAccountName | default (ternary (include "holdfast.name" .) "" (not (empty .Values.zoneLookup))) }}
{{- end }}

{{/* After 'helm upgrade --reuse-values', the keys that the older chart lacked are missing, so the templates repeat their defaults. */}}
{{- define "holdfast.hasZoneFromLabel" -}}
{{- $names := list }}
{{- range .Values.env }}{{ $names = append $names .name }}{{ end }}
{{- if and (dig "zoneFromLabel" true .Values.AsMap) (not (has "HOLDFAST_ZONE" $names)) }}true{{ end }}
{{- end }}

{{- define "holdfast.hasSentinel" -}}
{{ if (.Values.sentinel).enabled }}true{{ end }}
{{- end }}

{{/* The settings that all containers share. */}}
{{- define "holdfast.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
resources: {{- toYaml .Values.resources | nindent 2 }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
{{- end }}

{{- define "holdfast.check" -}}
{{- if lt (int .Values.replicas) (int .Values.founders) }}
{{- fail "replicas must be at least founders, the number of nodes that form the cluster" }}
{{- end }}
{{- if and (not .Values.insecure) (not (and .Values.tls.secretName .Values.clusterSecret.secretName)) }}
{{- fail "set tls.secretName and clusterSecret.secretName to secrets in this namespace, or insecure=true to allow any client that can reach the nodes" }}
{{- end }}
{{- if and .Values.admin.secretName (not .Values.clusterSecret.secretName) }}
{{- fail "admin.secretName requires clusterSecret.secretName: without it, any client could bypass the login by posing as a node" }}
{{- end }}
{{- if and .Values.backupVolume (not (hasPrefix "/" (include "holdfast.backupFolder" .))) }}
{{- fail "backupVolume needs a folder to be mounted at: set backups to a path such as /backups" }}
{{- end }}
{{- end }}

{{- define "holdfast.backupFolder" -}}
{{ trimPrefix "file://" (.Values.backups | default "") }}
{{- end }}

{{/* The settings that all scraped endpoints share. */}}
{{- define "holdfast.scrape" -}}
port: holdfast
scheme: {{ include "holdfast.scheme" . | lower }}
{{- if .Values.tls.secretName }}
tlsConfig: { insecureSkipVerify: true } # Prometheus connects to pods by IP address, which no certificate names.
{{- end }}
{{- with .Values.serviceMonitor.authorization }}
authorization: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "holdfast.scheme" -}}
{{ if .Values.tls.secretName }}HTTPS{{ else }}HTTP{{ end }}
{{- end }}
