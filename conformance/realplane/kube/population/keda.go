package main

import (
	"context"
	"encoding/json"
	"fmt"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const scaledObject = `{
	"apiVersion": "keda.sh/v1alpha1",
	"kind": "ScaledObject",
	"metadata": {
		"name": %[1]q,
		"annotations": {"autoscaling.flyball.dev/sync-period-seconds": "3", "autoscaling.flyball.dev/manage-scale-down": "true"}
	},
	"spec": {
		"scaleTargetRef": {"name": %[1]q},
		"advanced": {"horizontalPodAutoscalerConfig": {"name": %[1]q, "behavior": {"scaleDown": {"selectPolicy": "Disabled"}}}},
		"triggers": [{"type": "redis", "metadata": {"listName": %[1]q, "listLength": "%[2]d"}}]
	}
}`

// createScaledObject also makes it the owner of the autoscaler, in place of KEDA's operator.
func (p population) createScaledObject(ctx context.Context, app int, autoscaler *autoscalingv2.HorizontalPodAutoscaler) error {
	request := p.client.Discovery().RESTClient().Post().AbsPath("/apis/keda.sh/v1alpha1/namespaces", p.namespace(app), "scaledobjects")
	request.SetHeader("Content-Type", "application/json").SetHeader("Accept", "application/json")
	body, err := request.Body(fmt.Appendf(nil, scaledObject, appName(app), messagesAPod)).DoRaw(ctx)
	if err != nil {
		return err
	}

	var created metav1.PartialObjectMetadata
	if err := json.Unmarshal(body, &created); err != nil {
		return err
	}

	disabled := autoscalingv2.DisabledPolicySelect
	autoscaler.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(&created, created.GroupVersionKind())}
	autoscaler.Spec.Behavior = &autoscalingv2.HorizontalPodAutoscalerBehavior{
		ScaleDown: &autoscalingv2.HPAScalingRules{SelectPolicy: &disabled},
	}
	return nil
}
