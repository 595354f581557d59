package main

import (
	"crypto/tls"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	selectors "k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apiserver/pkg/endpoints/handlers/negotiation"
	"k8s.io/apiserver/pkg/endpoints/handlers/responsewriters"
	"k8s.io/client-go/util/cert"
	external "k8s.io/metrics/pkg/apis/external_metrics/v1beta1"
	"k8s.io/metrics/pkg/apis/metrics/v1beta1"
)

const (
	// The usage of a container in thousandths of its request, which is the target of the autoscalers.
	steadyUsage = 500
	// A moving load differs by up to so many thousandths, which is within the tolerance of 10%.
	movesBy = 60
	// How often the usage is measured, as with the Helm chart of metrics-server.
	resolution = 15 * time.Second
	// Nine in ten windows of a real metrics-server are in this range.
	windowMin, windowMax = 11 * time.Second, 28 * time.Second

	queueLength  = "queue_length"
	messagesAPod = 1000
)

// The server is on loopback, and makes a new certificate at each start.
var controlClient = http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}

// A metricsServer computes the load from the number of the app and the time.
type metricsServer struct {
	population
	apps        []app
	byNamespace map[string][]int
	codecs      runtime.NegotiatedSerializer
	requests    *requestLog
}

func serve(p population) error {
	scheme := runtime.NewScheme()
	metav1.AddToGroupVersion(scheme, schema.GroupVersion{Version: "v1"})
	if err := (&runtime.SchemeBuilder{v1beta1.AddToScheme, external.AddToScheme}).AddToScheme(scheme); err != nil {
		return err
	}
	s := metricsServer{p, p.apps(), map[string][]int{}, serializer.NewCodecFactory(scheme).WithoutConversion(), &requestLog{}}
	for i := range s.apps {
		for _, namespace := range []string{"", p.namespace(i)} {
			s.byNamespace[namespace] = append(s.byNamespace[namespace], i)
		}
	}
	if p.isUneven {
		go p.replacePods(s.apps)
	}
	certificate, key, err := cert.GenerateSelfSignedCertKey("localhost", nil, nil)
	if err != nil {
		return err
	}
	pair, err := tls.X509KeyPair(certificate, key)
	if err != nil {
		return err
	}
	routes := http.NewServeMux()
	s.route(routes, v1beta1.SchemeGroupVersion, metav1.APIResource{Name: "pods", Kind: "PodMetrics"}, s.podMetrics)
	s.route(routes, external.SchemeGroupVersion, metav1.APIResource{Name: queueLength, Kind: "ExternalMetricValueList"}, s.queues)
	routes.HandleFunc("POST /requests/{user}", s.requests.report)
	routes.HandleFunc("POST /rise/{from}/{to}", s.double)
	routes.HandleFunc("POST /calm", s.restore)
	listener := http.Server{Addr: p.address, Handler: routes, TLSConfig: &tls.Config{Certificates: []tls.Certificate{pair}}}
	return listener.ListenAndServeTLS("", "")
}

// control sends a request to `population serve`, and copies its response.
func (p population) control(path string, out io.Writer) error {
	response, err := controlClient.Post("https://"+p.address+path, "", nil)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", path, response.Status)
	}
	_, err = io.Copy(out, response.Body)
	return err
}

// route serves an API with one resource. list gets the apps that a request selects.
func (s metricsServer) route(routes *http.ServeMux, api schema.GroupVersion, of metav1.APIResource, list func([]int) runtime.Object) {
	// As JSON or protobuf, whichever the client prefers, as API servers do.
	respond := func(w http.ResponseWriter, r *http.Request, object runtime.Object) {
		responsewriters.WriteObjectNegotiated(s.codecs, negotiation.DefaultEndpointRestrictions, api, w, r, http.StatusOK, object, false)
	}
	root := "GET /apis/" + api.String()
	of.Namespaced, of.Verbs = true, metav1.Verbs{"get", "list"}
	routes.HandleFunc(root, func(w http.ResponseWriter, r *http.Request) {
		respond(w, r, &metav1.APIResourceList{GroupVersion: api.String(), APIResources: []metav1.APIResource{of}})
	})
	selected := func(w http.ResponseWriter, r *http.Request) {
		s.requests.add(r)
		selector, err := selectors.Parse(r.URL.Query().Get("labelSelector"))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		var apps []int
		for _, i := range s.byNamespace[r.PathValue("namespace")] {
			if selector.Matches(selectors.Set(s.apps[i].labels)) {
				apps = append(apps, i)
			}
		}
		respond(w, r, list(apps))
	}
	routes.HandleFunc(root+"/"+of.Name, selected)
	routes.HandleFunc(root+"/namespaces/{namespace}/"+of.Name, selected)
}

// queues are measured for each request, as KEDA does it.
func (s metricsServer) queues(apps []int) runtime.Object {
	list, now := external.ExternalMetricValueList{}, time.Now()
	for _, i := range apps {
		length := int64(s.pods*messagesAPod) * s.load(i, now) / 1000
		list.Items = append(list.Items, external.ExternalMetricValue{
			MetricName: queueLength, Timestamp: metav1.NewTime(now), Value: *resource.NewQuantity(length, resource.DecimalSI),
		})
	}
	return &list
}

// podMetrics are replaced all at once, as metrics-server does it.
func (s metricsServer) podMetrics(apps []int) runtime.Object {
	list, now := v1beta1.PodMetricsList{Items: []v1beta1.PodMetrics{}}, time.Now()
	scraped := now.Truncate(resolution)
	// A long list takes seconds, but all its values are those of its start.
	loads := make([]int64, len(apps))
	for place, i := range apps {
		loads[place] = s.load(i, scraped)
	}
	for place, i := range apps {
		load := loads[place]
		for _, pod := range s.apps[i].running() {
			// A usage needs two scrapes.
			if scraped.Sub(pod.started) < resolution {
				continue
			}
			item := s.measure(load, scraped, rand.New(rand.NewPCG(uint64(scraped.Unix()), uint64(i<<20+pod.number))))
			item.ObjectMeta = metav1.ObjectMeta{
				Name: pod.name, Namespace: s.apps[i].namespace, Labels: s.apps[i].labels, CreationTimestamp: metav1.NewTime(now),
			}
			list.Items = append(list.Items, item)
		}
	}
	return &list
}

// measure gives the same figures for the same random numbers, but the containers of uneven pods come in any order.
func (s metricsServer) measure(load int64, scraped time.Time, random *rand.Rand) v1beta1.PodMetrics {
	item := v1beta1.PodMetrics{Timestamp: metav1.NewTime(scraped), Window: metav1.Duration{Duration: resolution}}
	for _, container := range s.pod.Spec.Containers {
		nanocores, memory := container.Resources.Requests.Cpu().MilliValue()*steadyUsage*load, int64(64<<20)
		if s.isUneven {
			nanocores += random.Int64N(nanocores/25) - nanocores/50
			memory += random.Int64N(4096) << 12
		}
		item.Containers = append(item.Containers, v1beta1.ContainerMetrics{Name: container.Name, Usage: corev1.ResourceList{
			corev1.ResourceCPU:    *resource.NewScaledQuantity(nanocores, resource.Nano),
			corev1.ResourceMemory: *resource.NewQuantity(memory, resource.BinarySI),
		}})
	}
	if s.isUneven {
		item.Timestamp.Time = scraped.Add(-time.Duration(random.Int64N(int64(resolution))))
		item.Window.Duration = (windowMin + time.Duration(random.Int64N(int64(windowMax-windowMin)))).Truncate(time.Millisecond)
		rand.Shuffle(len(item.Containers), func(a, b int) {
			item.Containers[a], item.Containers[b] = item.Containers[b], item.Containers[a]
		})
	}
	return item
}

// load is in thousandths of the target.
func (s metricsServer) load(app int, measured time.Time) int64 {
	if s.apps[app].hasRisen.Load() {
		return 2000
	}
	if !s.isMoving {
		return 1000
	}
	random := rand.New(rand.NewPCG(uint64(app), uint64(measured.Unix())))
	return 1000 - movesBy + random.Int64N(2*movesBy+1)
}
