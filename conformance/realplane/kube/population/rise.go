package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// So many apps rise one after the other, evenly over the default sync period. A controller that takes no time then needs half of that
// period on average, whenever its rounds begin.
const singleRises = 30

// rise prints the seconds from a doubled load to more replicas: first for single apps, and then for a tenth of all at once. An app
// that does not grow has no time.
func (p population) rise() error {
	running := p.autoscalers - p.idle
	tenth := running / 10

	// From all parts of the list, because a round goes through it in order.
	var singles [][2]int
	for i := range singleRises {
		app := (running - tenth) * i / singleRises
		singles = append(singles, [2]int{app, app + 1})
	}
	alone, err := p.reactions(singles)
	if err != nil {
		return err
	}

	// Until the present round has ended, its few syncs with their own request would see the rise a period before the others.
	time.Sleep(resolution / 3)
	together, err := p.reactions([][2]int{{running - tenth, running}})
	if err != nil {
		return err
	}

	missed := singleRises + tenth - len(alone) - len(together)
	return json.NewEncoder(os.Stdout).Encode(map[string]any{"alone": alone, "together": together, "missed": missed})
}

// reactions doubles the load of one range of apps after the other, and waits until they have grown.
func (p population) reactions(ranges [][2]int) (seconds []float64, err error) {
	ctx, stop := context.WithTimeout(context.Background(), resolution+patience)
	defer stop()

	all := p.client.AppsV1().Deployments("")
	list, err := all.List(ctx, metav1.ListOptions{Limit: 1})
	if err != nil {
		return nil, err
	}
	changes, err := all.Watch(ctx, metav1.ListOptions{ResourceVersion: list.ResourceVersion})
	if err != nil {
		return nil, err
	}

	risen := map[string]time.Time{}
	for i, apps := range ranges {
		wait := resolution * time.Duration(i) / time.Duration(len(ranges))
		for app := apps[0]; app < apps[1]; app++ {
			risen[appName(app)] = time.Now().Add(wait)
		}
		// If this fails, the apps are among those that never grow.
		time.AfterFunc(wait, func() { p.control(fmt.Sprintf("/rise/%d/%d", apps[0], apps[1]), io.Discard) })
	}

	for change := range changes.ResultChan() {
		deployment, ok := change.Object.(*appsv1.Deployment)
		if !ok {
			break
		}
		if at, found := risen[deployment.Name]; found && int(*deployment.Spec.Replicas) > p.pods {
			seconds = append(seconds, time.Since(at).Seconds())
			delete(risen, deployment.Name)
		}
		if len(risen) == 0 {
			break
		}
	}
	return seconds, nil
}

// calm gives all apps their first load and replica count again.
func (p population) calm() error {
	if err := p.control("/calm", io.Discard); err != nil {
		return err
	}

	list, err := p.client.AppsV1().Deployments("").List(context.Background(), metav1.ListOptions{})
	if err != nil {
		return err
	}
	replicas := map[string]int{}
	for _, deployment := range list.Items {
		replicas[deployment.Name] = int(*deployment.Spec.Replicas)
	}

	return p.each(0, func(ctx context.Context, app int) error {
		if replicas[appName(app)] == p.replicas(app) {
			return nil
		}
		patch := fmt.Appendf(nil, `{"spec": {"replicas": %d}}`, p.replicas(app))
		_, err := p.client.AppsV1().Deployments(p.namespace(app)).Patch(ctx, appName(app), types.MergePatchType, patch, metav1.PatchOptions{})
		return err
	})
}

func (s metricsServer) double(_ http.ResponseWriter, r *http.Request) {
	from, _ := strconv.Atoi(r.PathValue("from"))
	to, _ := strconv.Atoi(r.PathValue("to"))
	for app := from; app < to; app++ {
		s.apps[app].hasRisen.Store(true)
	}
}

func (s metricsServer) restore(http.ResponseWriter, *http.Request) {
	for app := range s.apps {
		s.apps[app].hasRisen.Store(false)
	}
}
