# For clients: any ready node can serve any request.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "holdfast.name" . }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
spec:
  selector: {{- include "holdfast.selector" . | nindent 4 }}
  ports:
    - { name: holdfast, port: 8000, targetPort: holdfast }
    {{- if include "holdfast.hasSentinel" . }}
    - { name: sentinel, port: 26379, targetPort: sentinel }
    {{- end }}
---
# For the nodes themselves, which must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "holdfast.name" . }}-nodes
  labels:
    {{- include "holdfast.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "holdfast.selector" . | nindent 4 }}
  ports:
    - { name: holdfast, port: 8000, targetPort: holdfast }
    - { name: redis-cluster, port: 18000, targetPort: redis-cluster }
    {{- if include "holdfast.hasSentinel" . }}
    - { name: sentinel, port: 26379, targetPort: sentinel }
    - { name: redis-replica, port: 36379, targetPort: redis-replica }
    {{- end }}
