package main

import (
	"context"
	"encoding/json"
	"os"
	"path"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/client-go/kubernetes/scheme"
)

// A podStore writes copies of one pod straight into etcd. The API server would need half an hour to admit 100,000 pods.
type podStore struct {
	population
	etcd *etcd.Client
	// The API server has created it, so it has all defaults and managed fields.
	original *corev1.Pod
}

func (p population) newPodStore(ctx context.Context, stateFile string) (*podStore, error) {
	text, err := os.ReadFile(stateFile)
	if err != nil {
		return nil, err
	}
	var state struct{ Etcd string }
	if err := json.Unmarshal(text, &state); err != nil {
		return nil, err
	}

	if err := p.createNamespace(ctx, p.namespace(0)); err != nil {
		return nil, err
	}
	// Long enough ago for its usage to count.
	original, err := p.createPod(ctx, 0, 0, time.Now().Add(-time.Hour))
	if err != nil {
		return nil, err
	}
	original.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Pod"))
	original.ResourceVersion = ""

	client, err := etcd.NewFromURL(state.Etcd)
	return &podStore{p, client, original}, err
}

func (s *podStore) add(ctx context.Context, app, number int) error {
	pod := s.original.DeepCopy()
	pod.Namespace = s.namespace(app)
	pod.Name = podName(app, number)
	pod.UID = uuid.NewUUID()
	pod.Labels = labels(pod.Labels, app)
	s.setAddress(pod, app, number)

	encoded, err := runtime.Encode(protobuf.NewSerializer(scheme.Scheme, scheme.Scheme), pod)
	if err != nil {
		return err
	}
	_, err = s.etcd.Put(ctx, path.Join("/registry/pods", pod.Namespace, pod.Name), string(encoded))
	return err
}
