{{- include "holdfast.check" . }}
{{- $scale := include "holdfast.scale" . | fromJson }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "holdfast.name" . }}
  labels: {{- include "holdfast.labels" . | nindent 4 }}
  annotations: {{- toYaml $scale.annotations | nindent 4 }}
spec:
  serviceName: {{ include "holdfast.name" . }}-nodes
  replicas: {{ $scale.replicas }}
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "holdfast.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "holdfast.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      automountServiceAccountToken: false
      {{- with include "holdfast.serviceAccount" . }}
      serviceAccountName: {{ . }}
      {{- end }}
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654
        runAsGroup: 1654
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.topologySpread.zones }}
          labelSelector:
            matchLabels: {{- include "holdfast.selector" . | nindent 14 }}
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: {{ .Values.topologySpread.hosts }}
          labelSelector:
            matchLabels: {{- include "holdfast.selector" . | nindent 14 }}
      {{- if .Values.zoneLookup }}
      initContainers:
        - name: zone
          {{- include "holdfast.container" . | nindent 10 }}
          command: [sh, -c, {{ .Files.Get "zone.sh" | quote }}]
          env:
            - name: NODE_NAME
              valueFrom: { fieldRef: { fieldPath: spec.nodeName } }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
            - { name: api-access, mountPath: /etc/holdfast/api, readOnly: true }
      {{- end }}
      containers:
        - name: holdfast
          {{- include "holdfast.container" . | nindent 10 }}
          {{- if .Values.zoneLookup }}
          command: [sh, -c, 'HOLDFAST_ZONE=`cat /tmp/zone` exec holdfast "$@"', sh]
          {{- end }}
          args:
            - server
            - --data=/data
            - "--bind=::"
            - --peers={{ include "holdfast.peers" . }}
            - --advertise=$(HOLDFAST_ID).{{ include "holdfast.domain" . }}:8000
            - --allowed-hosts={{ include "holdfast.hosts" . }}
            {{- if .Values.insecure }}
            - --insecure
            {{- end }}
            {{- if .Values.clusterSecret.secretName }}
            - --cluster-secret-file=/etc/holdfast/cluster/secret
            {{- end }}
            {{- if .Values.tls.secretName }}
            - --tls={{ .Values.tls.mode }}
            - --tls-cert=/etc/holdfast/tls/tls.crt
            - --tls-key=/etc/holdfast/tls/tls.key
            {{- end }}
            {{- with .Values.backups }}
            - {{ printf "--backups=%s" . | quote }}
            {{- end }}
            {{- with .Values.maxmemoryPolicy }}
            - --maxmemory-policy={{ . }}
            {{- end }}
            {{- if include "holdfast.hasSentinel" . }}
            - --sentinel-port=26379
            - {{ printf "--sentinel-master-name=%s" (.Values.sentinel.masterName | default "mymaster") | quote }}
            {{- end }}
            {{- range .Values.args }}
            - {{ . | quote }}
            {{- end }}
          {{- with .Values.envFrom }}
          envFrom: {{- toYaml . | nindent 12 }}
          {{- end }}
          env:
            # The pod's name ends in its number. Pods numbered "founders" or higher join the existing cluster.
            - name: HOLDFAST_ID
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            {{- if include "holdfast.hasZoneFromLabel" . }}
            # Kubernetes 1.35 copies this label from the machine to the pod. Without the label, the variable is empty.
            - name: HOLDFAST_ZONE
              valueFrom: { fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" } }
            {{- end }}
            {{- if include "holdfast.hasSentinel" . }}
            # A cluster from before 0.4.0 uses this port only if it is set. Older images ignore the variable, but would refuse a flag.
            - { name: HOLDFAST_SENTINEL_REPLICA_PORT, value: "36379" }
            {{- end }}
            {{- with .Values.admin.secretName }}
            - name: HOLDFAST_ADMIN_SECRET
              valueFrom: { secretKeyRef: { name: {{ . }}, key: secret } }
            {{- end }}
            {{- with .Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - { name: holdfast, containerPort: 8000 }
            - { name: redis-cluster, containerPort: 18000 }
            {{- if include "holdfast.hasSentinel" . }}
            - { name: sentinel, containerPort: 26379 }
            - { name: redis-replica, containerPort: 36379 }
            {{- end }}
          {{- with dig "preStopSeconds" 5 .Values.AsMap }}
          lifecycle:
            preStop:
              exec: { command: [sleep, {{ quote . }}] }
          {{- end }}
          # A node verifies its data before it responds.
          startupProbe:
            httpGet: { path: /health/live, port: holdfast, scheme: {{ include "holdfast.scheme" . }} }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet: { path: /health/live, port: holdfast, scheme: {{ include "holdfast.scheme" . }} }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A pod is ready once its replicas vote, so the next one may be stopped. Full nodes and lost partitions don't make it unready,
          # because they would take all pods out of the Service at the same time.
          readinessProbe:
            httpGet: { path: "/health/ready?writes=false&partial=true", port: holdfast, scheme: {{ include "holdfast.scheme" . }} }
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
            {{- if .Values.backupVolume }}
            - { name: backups, mountPath: {{ include "holdfast.backupFolder" . | quote }} }
            {{- end }}
            {{- if .Values.clusterSecret.secretName }}
            - { name: cluster-secret, mountPath: /etc/holdfast/cluster, readOnly: true }
            {{- end }}
            {{- if .Values.tls.secretName }}
            - { name: tls, mountPath: /etc/holdfast/tls, readOnly: true }
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- if .Values.zoneLookup }}
        # Only the init container gets the token.
        - name: api-access
          projected:
            sources:
              - serviceAccountToken: { path: token }
              - configMap: { name: kube-root-ca.crt }
        {{- end }}
        {{- with .Values.backupVolume }}
        - name: backups
          {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- with .Values.clusterSecret.secretName }}
        - name: cluster-secret
          secret: { secretName: {{ . }}, defaultMode: 0440 }
        {{- end }}
        {{- with .Values.tls.secretName }}
        - name: tls
          secret: { secretName: {{ . }}, defaultMode: 0440 }
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {{- include "holdfast.selector" . | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
