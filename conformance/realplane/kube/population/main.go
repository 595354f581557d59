// Command population fills a cluster for a benchmark: Deployments with running pods, their metrics, and an autoscaler for
// each. No kubelet and no workload controller is needed.
//
//	population create       creates the Deployments and their pods
//	population serve        serves their metrics
//	population autoscalers  creates the autoscalers
//	population remove       deletes the autoscalers
//	population rise         doubles the load of some Deployments, and prints how long they took to grow
//	population calm         undoes that
//	population requests     prints the requests for metrics that a user has sent since the last call
//
// With -port, the pods export a gauge themselves, and the autoscalers read it:
//
//	population export   serves it
//	population sources  creates a MetricSource for each Deployment
//	population targets  prints the pods for Prometheus
//	population settle   waits until all autoscalers have values
//	population jump     doubles the gauges, and prints how long the Deployments took to grow
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"path/filepath"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
)

// A population is the same in all commands, because all names follow from it.
type population struct {
	autoscalers, pods, port, idle                          int
	oneNamespace, isMoving, isUneven, hasExternal, hasKeda bool
	// Where `population serve` listens.
	address string
	templates
	client kubernetes.Interface
}

func (p population) namespace(app int) string {
	if p.oneNamespace {
		return "population"
	}
	return fmt.Sprintf("population-%05d", app)
}

func (p population) replicas(app int) int {
	if app >= p.autoscalers-p.idle {
		return 0
	}
	return p.pods
}

func appName(app int) string { return fmt.Sprintf("app-%05d", app) }

func podName(app, pod int) string { return fmt.Sprintf("%s-%05d", appName(app), pod) }

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: population create | serve | autoscalers | remove | rise | calm | requests | export | sources | targets | settle | jump [FLAGS]")
	}
	if err := run(os.Args[1], os.Args[2:]); err != nil {
		log.Fatal(err)
	}
}

func run(command string, args []string) (err error) {
	var p population
	flags := flag.NewFlagSet(command, flag.ExitOnError)
	flags.IntVar(&p.autoscalers, "autoscalers", 100, "number of autoscalers")
	flags.IntVar(&p.pods, "pods", 10, "pods of each")
	flags.BoolVar(&p.oneNamespace, "one-namespace", false, "put all into one namespace instead of one each")
	flags.BoolVar(&p.isMoving, "moving", false, "the load changes with each measurement, within the tolerance")
	flags.BoolVar(&p.isUneven, "uneven", false, "pods have a sidecar, are measured at different times, and are replaced")
	flags.BoolVar(&p.hasExternal, "external", false, "each autoscaler reads an external metric instead of cpu")
	flags.IntVar(&p.port, "port", 0, "pods are on loopback, and export a gauge on this port")
	flags.BoolVar(&p.hasKeda, "keda", false, "each autoscaler belongs to a ScaledObject that Flyball assists")
	flags.IntVar(&p.idle, "idle", 0, "so many Deployments have no pods")
	flags.StringVar(&p.address, "address", "", "where the metrics are served")
	kubeconfig := flags.String("kubeconfig", "", "the cluster")
	user := flags.String("user", "", "requests: whose")
	over := flags.Duration("over", 0, "autoscalers, jump: spread them over this time")
	flags.Parse(args)
	if p.templates, err = readTemplates(p.isUneven); err != nil {
		return err
	}
	config, err := clientcmd.BuildConfigFromFlags("", *kubeconfig)
	if err != nil {
		return err
	}
	config.QPS = -1
	if p.client, err = kubernetes.NewForConfig(config); err != nil {
		return err
	}
	switch command {
	case "create":
		return p.create(filepath.Join(filepath.Dir(*kubeconfig), "state.json"))
	case "serve":
		return serve(p)
	case "rise":
		return p.rise()
	case "calm":
		return p.calm()
	case "requests":
		return p.control("/requests/"+*user, os.Stdout)
	case "autoscalers":
		return p.each(*over, p.createAutoscaler)
	case "remove":
		return p.each(0, p.deleteAutoscaler)
	case "export":
		return p.export()
	case "sources":
		return p.each(0, p.createSource)
	case "targets":
		return p.printTargets()
	case "settle":
		return p.settle()
	case "jump":
		return p.jump(*over)
	}
	return fmt.Errorf("there is no command %q", command)
}
