{{- /* Refuses an upgrade of the mode replace that takes the controller away from HPAs, unless replace.abandonNamespaces names their namespace.
It lists HPAs only where the running controller does. */}}
{{- $kept := include "flyball.watchedNamespaces" . | fromJsonArray }}
{{- if and (eq (include "flyball.mode" .) "replace") $kept }}
{{- $named := regexFindAll `[^, ]+` ((.Values.replace).abandonNamespaces | default "") -1 }}

{{- /* With --reuse-values, such a name would stay, and allow a later upgrade that nobody has checked. */}}
{{- range $named }}
{{- if or (has . $kept) (has "" $kept) }}
{{- fail (printf "replace.abandonNamespaces has %s, although this release scales that namespace. Remove it from that value" .) }}
{{- end }}
{{- end }}

{{- $abandoned := list }}
{{- if not (has "" $kept) }}
{{- range include "flyball.runningNamespaces" . | fromJsonArray }}
{{- if not (has . $kept) }}
{{- range (lookup "autoscaling/v2" "HorizontalPodAutoscaler" . "").items }}
{{- if not (has .metadata.namespace (concat $kept $named)) }}
{{- $abandoned = append $abandoned .metadata.namespace }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- with uniq $abandoned | sortAlpha }}
{{- fail (printf "after this upgrade, no controller would scale the HPAs in these namespaces: %s. Add them to watchNamespace. If another release will take them, add `--set-string 'replace.abandonNamespaces=%s'`, and install that release right afterwards" (join ", " .) (concat $named . | join " ")) }}
{{- end }}
{{- end }}
