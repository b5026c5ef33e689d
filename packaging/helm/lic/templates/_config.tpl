{{/*
The key `servers` of the configuration. Clients use a server's first address of each scheme. The servers also try the
last one, so their links don't depend on a load balancer or on the site's DNS.
*/}}
{{- define "lic.servers" -}}
{{- $type := .Values.service.type }}
{{- $seen := list }}
{{- range $at, $server := .Values.servers }}
  {{- if and (not .host) (ne $type "ClusterIP") }}
    {{- fail (printf "servers[%d].host is required with the service type %s" $at $type) }}
  {{- end }}
  {{- if ne (hasKey . "nodePort") (eq $type "NodePort") }}
    {{- fail (printf "servers[%d].nodePort and the service type NodePort need each other" $at) }}
  {{- end }}
  {{- $service := printf "%s-%d.%s.svc" $.Release.Name (add1 $at) $.Release.Namespace }}
  {{- $port := .nodePort | default 7411 | int }}
  {{- $tls := printf "%s:%d" (.host | default $service) $port }}
  {{- $wss := printf "%s:%d" (.host | default $service) (add1 $port) }}
  {{- range list .name $tls $wss }}
    {{- if has . $seen }}{{ fail (printf "two servers have %s" .) }}{{ end }}
    {{- $seen = append $seen . }}
  {{- end }}
- name: {{ .name | quote }}
  addresses: {{ list (print "tls://" $tls) (print "wss://" $wss) (print "tls://" $service ":7411") | uniq | toJson }}
{{- end }}
{{- end }}

{{/* The configuration, which is the same for all servers. */}}
{{- define "lic.config" -}}
{{- include "lic.checkPasswords" . }}
{{- $own := dict
  "license" "/etc/lic/license/license.lic"
  "identity" "/etc/lic/identity.key"
  "data" "/var/lib/lic"
  "listen" (list "tls://0.0.0.0:7411" "wss://0.0.0.0:7412")
  "servers" (include "lic.servers" . | fromYamlArray)
}}
{{- range keys .Values.config }}
  {{- if hasKey $own . }}{{ fail (printf "config.%s is set by the chart" .) }}{{ end }}
{{- end }}
{{- /* The configuration is an annotation of the pods. PagerDuty's URL is public, and so is one that needs a token. */}}
{{- range $at, $webhook := dig "alerts" "webhooks" list .Values.config }}
  {{- $isPublic := or .tokenFile (has (.format | default "json") (list "pagerduty" "alertmanager")) }}
  {{- if and .url (or (not $isPublic) (contains "@" .url)) }}
    {{- fail (printf "config.alerts.webhooks[%d].url would be visible to whoever can read pods. Put it into the Secret of filesSecret, and write instead: urlFile: /etc/lic/files/webhook.url" $at) }}
  {{- end }}
{{- end }}
{{- merge $own .Values.config (dict "vendorKey" "/etc/lic/license/vendor.pub") | toYaml }}
{{- end }}
