{{- $secret := .Values.secret | default .Release.Name -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "lic.labels" . | nindent 4 }}
spec:
  replicas: 3
  ordinals: { start: 1 }
  # No server is ready alone, so none may wait for another.
  podManagementPolicy: Parallel
  serviceName: {{ .Release.Name }}
  selector:
    matchLabels: {{- include "lic.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "lic.selector" . | nindent 8 }}
      annotations:
        # Unlike a ConfigMap, this changes one pod at a time, so a mistake stops the rollout at the first server.
        lic/config: | {{- include "lic.config" . | nindent 10 }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext: {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
      {{- if $value }}
      {{ $key }}: {{ toJson $value }}
      {{- end }}
      {{- end }}
      affinity:
        podAntiAffinity:
          {{- $others := dict "matchLabels" (include "lic.selector" . | fromYaml) }}
          {{- $term := dict "topologyKey" .Values.antiAffinity.topologyKey "labelSelector" $others }}
          {{- if .Values.antiAffinity.required }}
          requiredDuringSchedulingIgnoredDuringExecution: {{- list $term | toYaml | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{- toYaml $term | nindent 16 }}
          {{- end }}
      containers:
        - name: lic
          image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          {{- /* Never add --new: a pod can't tell its first start from a start after its volume was lost. */}}
          args: [serve, -c, /etc/lic/config/config.yaml]
          env:
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
          ports:
            - { name: tls, containerPort: 7411 }
            - { name: https, containerPort: 7412 }
          # A server that is being resynced has no vote and is not ready, so drains wait for it.
          # A rollout waits only for the pods that it has replaced.
          readinessProbe:
            httpGet: { path: /ready, port: https, scheme: HTTPS }
            periodSeconds: 2
            timeoutSeconds: 5
          # Five minutes allow for a slow start, and let a server that needs an operator report why.
          livenessProbe:
            httpGet: { path: /health, port: https, scheme: HTTPS }
            periodSeconds: 30
            timeoutSeconds: 10
            failureThreshold: 10
          terminationMessagePolicy: FallbackToLogsOnError
          resources: {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/lic }
            - { name: config, mountPath: /etc/lic/config, readOnly: true }
            - { name: license, mountPath: /etc/lic/license, readOnly: true }
            # Each server sees only its own key.
            - { name: identities, mountPath: /etc/lic/identity.key, subPathExpr: $(POD_NAME), readOnly: true }
            {{- if .Values.filesSecret }}
            - { name: files, mountPath: /etc/lic/files, readOnly: true }
            {{- end }}
      volumes:
        - name: config
          downwardAPI:
            items:
              - path: config.yaml
                fieldRef: { fieldPath: "metadata.annotations['lic/config']" }
        - name: license
          secret:
            secretName: {{ $secret | quote }}
            items:
              - { key: license.lic, path: license.lic }
              - { key: vendor.pub, path: vendor.pub }
        - name: identities
          secret:
            secretName: {{ $secret | quote }}
            defaultMode: 0440
            items:
              {{- range $at, $server := .Values.servers }}
              - { key: {{ .name }}.key, path: {{ $.Release.Name }}-{{ add1 $at }} }
              {{- end }}
        {{- with .Values.filesSecret }}
        - name: files
          secret: { secretName: {{ quote . }}, defaultMode: 0440 }
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ .Values.storage.size | quote }} }
