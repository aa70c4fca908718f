{{/*
The StatefulSet's number of pods and its annotations, as JSON. Fails if the upgrade would delete the pod of a member of the cluster.
  holdfast/replicas          the value "replicas" at the last upgrade; while it is unchanged, members' pods are kept instead of failing
  holdfast/allow-scale-down  the generation of the StatefulSet that may be scaled down, so the permission holds for one change
*/}}
{{- define "holdfast.scale" -}}
{{- $name := include "holdfast.name" . }}
{{- $replicas := int .Values.replicas }}
{{- $annotations := dict "holdfast/replicas" (toString $replicas) }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
  {{- $current := int .spec.replicas }}
  {{- $stored := .metadata.annotations | default dict }}
  {{- $generation := toString (int .metadata.generation) }}
  {{- if eq $current 0 }}
    {{- /* A stopped cluster still has its members. Those that were added outside Helm show only in their volume claims. */}}
    {{- $current = int (get $stored "holdfast/replicas") }}
    {{- range (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace "").items }}
      {{- if regexMatch (printf "^data-%s-[0-9]+$" (regexQuoteMeta $name)) .metadata.name }}
        {{- $current = int (max $current (add1 (splitList "-" .metadata.name | last | atoi))) }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if lt $replicas $current }}
    {{- $member := "" }}
    {{- range untilStep $replicas $current 1 }}
      {{- $pod := printf "%s-%d" $name . }}
      {{- if not (include "holdfast.isRemoved" (lookup "v1" "Pod" $.Release.Namespace $pod)) }}
        {{- $member = $pod }}
      {{- end }}
    {{- end }}
    {{- if or (not $member) (eq (get $stored "holdfast/allow-scale-down") $generation) }}
      {{- $_ := set $annotations "holdfast/allow-scale-down" $generation }}
    {{- else if eq (get $stored "holdfast/replicas") (toString $replicas) }}
      {{- $replicas = $current }}
    {{- else }}
      {{- fail (join " " (list
        (printf "replicas=%d would delete the pod %s, whose node may still hold data." $replicas $member)
        (printf "To keep all pods, set replicas=%d. To scale down, run 'holdfast node remove ID --wait' for its node," $current)
        "and wait until the pod keeps restarting. If the node is removed, but its pod can't run or is older than 0.4.0, first run:"
        (printf "kubectl -n %s annotate --overwrite sts/%s holdfast/allow-scale-down=%s" $.Release.Namespace $name $generation))) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- toJson (dict "replicas" $replicas "annotations" $annotations) }}
{{- end }}

{{/* A removed node says so in its termination message. Its exit status is 0, as after any other stop. */}}
{{- define "holdfast.isRemoved" -}}
{{- range dig "status" "containerStatuses" list . }}
  {{- $state := ternary "lastState" "state" (hasKey (.state | default dict) "waiting") }}
  {{- if and (eq .name "holdfast") (hasPrefix "removed:" (dig $state "terminated" "message" "" .)) }}true{{ end }}
{{- end }}
{{- end }}
