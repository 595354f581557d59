package main

import (
	"context"
	"log"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The time in which as many pods are replaced as there are: 1% in each minute.
const turnover = 100 * time.Minute

type pod struct {
	number  int
	name    string
	started time.Time
}

// An app has the pods that are running now, the oldest first.
type app struct {
	namespace string
	labels    map[string]string
	lock      sync.Mutex
	pods      []pod
	hasRisen  atomic.Bool
}

func (p population) apps() []app {
	apps := make([]app, p.autoscalers)
	for i := range apps {
		apps[i].namespace, apps[i].labels = p.namespace(i), labels(p.pod.Labels, i)
		for number := range p.replicas(i) {
			apps[i].pods = append(apps[i].pods, pod{number: number, name: podName(i, number)})
		}
	}
	return apps
}

func (a *app) running() []pod {
	a.lock.Lock()
	defer a.lock.Unlock()
	return a.pods
}

// replacePods replaces the oldest pod of a random app, again and again.
func (p population) replacePods(apps []app) {
	random, ctx := rand.New(rand.NewPCG(1, 1)), context.Background()
	// Once there is an autoscaler, all pods have been created.
	for range time.Tick(time.Second) {
		autoscalers := p.client.AutoscalingV2().HorizontalPodAutoscalers(p.namespace(0))
		if _, err := autoscalers.Get(ctx, appName(0), metav1.GetOptions{}); err == nil {
			break
		}
	}
	apps = apps[:p.autoscalers-p.idle]
	for range time.Tick(turnover / time.Duration(len(apps)*p.pods)) {
		i := random.IntN(len(apps))
		old := apps[i].running()
		number := old[len(old)-1].number + 1
		young := pod{number, podName(i, number), time.Now()}
		err := p.client.CoreV1().Pods(apps[i].namespace).Delete(ctx, old[0].name, *metav1.NewDeleteOptions(0))
		if err == nil {
			_, err = p.createPod(ctx, i, young.number, young.started)
		}
		if err != nil {
			log.Fatal(err)
		}
		apps[i].lock.Lock()
		apps[i].pods = append(slices.Clone(old[1:]), young)
		apps[i].lock.Unlock()
	}
}
