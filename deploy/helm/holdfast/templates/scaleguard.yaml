{{- if and (dig "scaleGuard" true .Values.AsMap) (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) }}
{{- $pods := int (include "holdfast.scale" . | fromJson).replicas }}
# Refuses to scale down unless _scale.tpl or an operator has allowed it. Scaling to zero only stops the cluster, so it is allowed.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ include "holdfast.globalName" . }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  matchConstraints:
    namespaceSelector:
      matchLabels: { kubernetes.io/metadata.name: {{ quote .Release.Namespace }} }
    resourceRules:
      - apiGroups: [apps]
        apiVersions: [v1]
        operations: [UPDATE]
        resources: [statefulsets, statefulsets/scale]
        resourceNames: [{{ include "holdfast.name" . }}]
  variables:
    - name: stored
      expression: int(oldObject.metadata.?annotations[?'holdfast/replicas'].orValue('0'))
    # The number to return to from zero. Scale requests have no annotations, and a refused rollback may revert this policy.
    - name: stopped
      expression: "variables.stored > {{ $pods }} ? variables.stored : {{ $pods }}"
  validations:
    - expression: >-
        object.spec.?replicas.orValue(0) == 0
        || object.spec.replicas >= (oldObject.spec.?replicas.orValue(0) == 0 ? variables.stopped : oldObject.spec.replicas)
        || object.metadata.?annotations[?'holdfast/allow-scale-down'].orValue('') == string(oldObject.metadata.?generation.orValue(0))
      message: >-
        scaling down would delete pods that may hold data; remove their nodes with 'holdfast node remove ID --wait',
        then lower 'replicas' with 'helm upgrade'; from zero, scale back to the previous number
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ include "holdfast.globalName" . }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  policyName: {{ include "holdfast.globalName" . }}
  validationActions: [Deny]
{{- end }}
