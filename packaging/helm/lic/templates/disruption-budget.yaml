apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "lic.labels" . | nindent 4 }}
spec:
  minAvailable: 2
  selector:
    matchLabels: {{- include "lic.selector" . | nindent 6 }}
