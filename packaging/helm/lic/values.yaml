# README.md explains each value.
servers: []
secret: ''
filesSecret: ''
config: {}

image:
  repository: ''
  tag: ''
  pullPolicy: IfNotPresent
imagePullSecrets: []

service:
  type: LoadBalancer
  annotations: {}
  loadBalancerSourceRanges: []

storage:
  size: 10Gi
  className: ''

antiAffinity:
  required: true
  topologyKey: kubernetes.io/hostname

resources:
  requests: { cpu: 500m, memory: 1Gi }
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 7411
  runAsGroup: 7411
  fsGroup: 7411
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
podAnnotations: {}
nodeSelector: {}
tolerations: []
priorityClassName: ''
