{{- include "lic.checkExposure" . -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "lic.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "lic.selector" . | nindent 4 }}
  ports:
    - { name: https, port: 7412 }
{{- $service := .Values.service }}
{{- range $at, $server := .Values.servers }}
{{- $pod := printf "%s-%d" $.Release.Name (add1 $at) }}
---
# Clients follow the leader, so each server has an address of its own.
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}
  labels: {{- include "lic.labels" $ | nindent 4 }}
  {{- with merge dict (.annotations | default dict) $service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  {{- if eq $service.type "LoadBalancer" }}
  # Keeps the clients' addresses, for the policy and the limits.
  externalTrafficPolicy: Local
  loadBalancerSourceRanges: {{ toJson $service.loadBalancerSourceRanges }}
  {{- end }}
  # Servers become ready only after they have reached each other.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - name: tls
      port: 7411
      {{- with .nodePort }}
      nodePort: {{ . }}
      {{- end }}
    - name: https
      port: 7412
      {{- with .nodePort }}
      nodePort: {{ add1 . }}
      {{- end }}
{{- end }}
