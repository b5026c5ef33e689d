{{/* Refuses values that expose the servers without saying so. */}}
{{- define "lic.checkExposure" -}}
{{- $type := .Values.service.type }}
{{- $ranges := .Values.service.loadBalancerSourceRanges }}
{{- if and (eq $type "LoadBalancer") (not $ranges) }}
  {{- fail (print
    "A load balancer needs the networks that may connect, because anyone who reaches the servers can take seats.\n"
    "Add a line under service, with the networks of your users and of the pods, such as\n"
    "  loadBalancerSourceRanges: [10.0.0.0/8]\n"
    "To admit every address, add\n"
    "  loadBalancerSourceRanges: [0.0.0.0/0]"
  ) }}
{{- end }}
{{- if and (eq $type "NodePort") $ranges }}
  {{- fail (print
    "Kubernetes does not apply source ranges to the service type NodePort.\n"
    "Remove the line loadBalancerSourceRanges under service, and restrict the ports in the nodes' firewall."
  ) }}
{{- end }}
{{- end }}

{{/* Refuses a password in the configuration, which is an annotation of the pods. */}}
{{- define "lic.checkPasswords" -}}
{{- if dig "consensus" "password" "" .Values.config }}
  {{- fail (print
    "config.consensus.password would be visible to everyone who may read pods.\n"
    "Store it as etcd-password in the Secret that filesSecret names, and replace the line with\n"
    "  passwordFile: /etc/lic/files/etcd-password"
  ) }}
{{- end }}
{{- end }}
