package main

import (
	"context"
	_ "embed"
	"maps"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	appsv1 "k8s.io/api/apps/v1"
	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

// Apps that are changed at the same time.
const atOnce = 24

// A Deployment, its autoscaler and one of its pods, as files of a user and a kubelet would have them.
//
//go:embed objects.yaml
var objects string

type templates struct {
	deployment appsv1.Deployment
	autoscaler autoscalingv2.HorizontalPodAutoscaler
	pod        corev1.Pod
}

// readTemplates leaves out the second container of the pod unless it has a sidecar.
func readTemplates(hasSidecar bool) (t templates, err error) {
	into := []any{&t.deployment, &t.autoscaler, &t.pod}
	for i, document := range strings.Split(objects, "\n---\n") {
		if err = yaml.UnmarshalStrict([]byte(document), into[i]); err != nil {
			return t, err
		}
	}
	if !hasSidecar {
		t.pod.Spec.Containers = t.pod.Spec.Containers[:1]
		t.pod.Status.ContainerStatuses = t.pod.Status.ContainerStatuses[:1]
	}
	return t, nil
}

// labels returns those of the template with the name of the app.
func labels(of map[string]string, app int) map[string]string {
	own := maps.Clone(of)
	own["app"] = appName(app)
	return own
}

// each calls change for all apps, evenly over some time.
func (p population) each(over time.Duration, change func(context.Context, int) error) error {
	group, ctx := errgroup.WithContext(context.Background())
	group.SetLimit(atOnce)
	began := time.Now()
	for app := range p.autoscalers {
		time.Sleep(time.Until(began.Add(over * time.Duration(app) / time.Duration(p.autoscalers))))
		group.Go(func() error { return change(ctx, app) })
	}
	return group.Wait()
}

// create makes all objects but the autoscalers. The state file has the address of etcd.
func (p population) create(stateFile string) error {
	store, err := p.newPodStore(context.Background(), stateFile)
	if err != nil {
		return err
	}
	return p.each(0, func(ctx context.Context, app int) error { return p.createApp(ctx, store, app) })
}

func (p population) createApp(ctx context.Context, store *podStore, app int) error {
	if err := p.createNamespace(ctx, p.namespace(app)); err != nil {
		return err
	}
	if err := p.createDeployment(ctx, app); err != nil {
		return err
	}
	for pod := range p.replicas(app) {
		if err := store.add(ctx, app, pod); err != nil {
			return err
		}
	}
	return nil
}

func (p population) createAutoscaler(ctx context.Context, app int) error {
	autoscaler := p.autoscaler.DeepCopy()
	autoscaler.Name = appName(app)
	autoscaler.Spec.ScaleTargetRef.Name = appName(app)
	autoscaler.Spec.MaxReplicas = int32(10 * p.pods)
	if p.hasExternal {
		queue := &metav1.LabelSelector{MatchLabels: map[string]string{"app": appName(app)}}
		target := resource.NewQuantity(messagesAPod, resource.DecimalSI)
		autoscaler.Spec.Metrics = []autoscalingv2.MetricSpec{{
			Type: autoscalingv2.ExternalMetricSourceType,
			External: &autoscalingv2.ExternalMetricSource{
				Metric: autoscalingv2.MetricIdentifier{Name: queueLength, Selector: queue},
				Target: autoscalingv2.MetricTarget{Type: autoscalingv2.AverageValueMetricType, AverageValue: target},
			},
		}}
	}
	if p.port != 0 {
		target := resource.NewQuantity(inFlightAPod, resource.DecimalSI)
		autoscaler.Spec.Metrics = []autoscalingv2.MetricSpec{{
			Type: autoscalingv2.PodsMetricSourceType,
			Pods: &autoscalingv2.PodsMetricSource{
				Metric: autoscalingv2.MetricIdentifier{Name: inFlight},
				Target: autoscalingv2.MetricTarget{Type: autoscalingv2.AverageValueMetricType, AverageValue: target},
			},
		}}
	}
	if p.hasKeda {
		if err := p.createScaledObject(ctx, app, autoscaler); err != nil {
			return err
		}
	}
	_, err := p.client.AutoscalingV2().HorizontalPodAutoscalers(p.namespace(app)).Create(ctx, autoscaler, metav1.CreateOptions{})
	return err
}

func (p population) deleteAutoscaler(ctx context.Context, app int) error {
	return p.client.AutoscalingV2().HorizontalPodAutoscalers(p.namespace(app)).Delete(ctx, appName(app), metav1.DeleteOptions{})
}

// createNamespace also makes the service account without which no pod is admitted.
func (p population) createNamespace(ctx context.Context, name string) error {
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}
	_, err := p.client.CoreV1().Namespaces().Create(ctx, namespace, metav1.CreateOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return err
	}
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Name: "default"}}
	_, err = p.client.CoreV1().ServiceAccounts(name).Create(ctx, account, metav1.CreateOptions{})
	if apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}

func (p population) createDeployment(ctx context.Context, app int) error {
	replicas := int32(p.replicas(app))
	deployment := p.deployment.DeepCopy()
	deployment.Name = appName(app)
	deployment.Spec.Replicas = &replicas
	deployment.Spec.Selector.MatchLabels = labels(deployment.Spec.Selector.MatchLabels, app)
	deployment.Spec.Template.Labels = labels(deployment.Spec.Template.Labels, app)
	all := p.client.AppsV1().Deployments(p.namespace(app))
	created, err := all.Create(ctx, deployment, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	created.Status = appsv1.DeploymentStatus{
		ObservedGeneration: created.Generation, Replicas: replicas, UpdatedReplicas: replicas, ReadyReplicas: replicas,
		AvailableReplicas: replicas,
	}
	_, err = all.UpdateStatus(ctx, created, metav1.UpdateOptions{})
	return err
}

// createPod makes a pod that has been ready since it started.
func (p population) createPod(ctx context.Context, app, number int, started time.Time) (*corev1.Pod, error) {
	pod := p.pod.DeepCopy()
	pod.Name = podName(app, number)
	pod.Labels = labels(pod.Labels, app)
	all := p.client.CoreV1().Pods(p.namespace(app))
	created, err := all.Create(ctx, pod, metav1.CreateOptions{})
	if err != nil {
		return nil, err
	}
	created.Status = *p.pod.Status.DeepCopy()
	p.setAddress(created, app, number)
	created.Status.StartTime = &metav1.Time{Time: started}
	for i := range created.Status.Conditions {
		created.Status.Conditions[i].LastTransitionTime.Time = started
	}
	return all.UpdateStatus(ctx, created, metav1.UpdateOptions{})
}

func (p population) setAddress(pod *corev1.Pod, app, number int) {
	if p.port != 0 {
		pod.Status.PodIP = podAddress(app, number)
		pod.Status.PodIPs = []corev1.PodIP{{IP: pod.Status.PodIP}}
	}
}
