{{/*
The StatefulSet's number of pods and its annotations, as JSON. Fails if the upgrade would delete the pod of a member of the cluster.
  holdfast/replicas          the value "replicas" at the last upgrade; while it is unchanged, the current number of pods is kept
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
  {{- if eq (get $stored "holdfast/replicas") (toString $replicas) }}
    {{- $replicas = $current }}
  {{- else if lt $replicas $current }}
    {{- if ne (get $stored "holdfast/allow-scale-down") $generation }}
      {{- range untilStep $replicas $current 1 }}
        {{- $pod := printf "%s-%d" $name . }}
        {{- if not (include "holdfast.isRemoved" (lookup "v1" "Pod" $.Release.Namespace $pod)) }}
          {{- fail (join " " (list
            (printf "replicas=%d would delete the pod %s, whose node may still hold data." $replicas $pod)
            (printf "To keep all pods, set replicas=%d. To scale down, run 'holdfast node remove ID --wait' for its node," $current)
            "and wait until the pod keeps restarting. If the node is removed and its pod can't run, first run:"
            (printf "kubectl -n %s annotate --overwrite sts/%s holdfast/allow-scale-down=%s" $.Release.Namespace $name $generation))) }}
        {{- end }}
      {{- end }}
    {{- end }}
    {{- $_ := set $annotations "holdfast/allow-scale-down" $generation }}
  {{- end }}
{{- end }}
{{- toJson (dict "replicas" $replicas "annotations" $annotations) }}
{{- end }}

{{/* A removed node exits with status 0 at every start. A single such exit could also be an ordinary stop. */}}
{{- define "holdfast.isRemoved" -}}
{{- range dig "status" "containerStatuses" list . }}
  {{- $exited := eq (dig "lastState" "terminated" "exitCode" -1 . | int) 0 }}
  {{- $again := or (eq (dig "state" "waiting" "reason" "" .) "CrashLoopBackOff") (eq (dig "state" "terminated" "exitCode" -1 . | int) 0) }}
  {{- if and (eq .name "holdfast") $exited $again }}true{{ end }}
{{- end }}
{{- end }}
