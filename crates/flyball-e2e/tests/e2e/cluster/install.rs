//! The chart's pods in a root directory with only the program, as in the image. `cargo xtask conform install` starts the
//! servers and runs this; without them it cannot run. The other tests of the chart are in `conformance/suite`.

use flyball_e2e::process::{run, workspace};

use crate::genuine;
use crate::kubectl::Cluster;
use crate::node::{Node, Server};

/// The controller scales a twin and serves metrics with the certificate of its Secret. The uninstall's Job returns the twin.
const COMMANDS: &str = r#"set -x
helm install flyball deploy/chart -n flyball --create-namespace --wait \
  --values deploy/values/twins.yaml --values deploy/values/serve-metrics.yaml \
  --set image.repository=flyball,replicaCount=1

kubectl create deployment web --image=example/web
kubectl autoscale deployment web --min=1 --max=5 --cpu=80%
flyball adopt hpa/web
kubectl patch fhpa web --type=merge -p '{"spec": {"minReplicas": 3}}'
kubectl wait deployment/web --for=jsonpath='{.spec.replicas}'=3 --timeout=2m

address=$(kubectl get pods -n flyball --field-selector=status.phase=Running -o jsonpath='{.items[0].status.podIP}')
kubectl get --raw /readyz --server="https://$address:10250" --insecure-skip-tls-verify

helm uninstall flyball -n flyball
kubectl get hpa web
"#;

#[test]
fn the_controller_and_the_jobs_run_in_an_empty_root_directory() {
    let state = genuine::state_file()
        .unwrap_or_else(|| panic!("needs the real servers: run `cargo xtask conform install`"));
    let cluster = Cluster::referee_without_pods(&state);
    let server = Server {
        kubectl: workspace().join("target/tools/bin/kubectl"),
        state: genuine::read(&state),
    };
    let _node = Node::start(server, "flyball");

    let (code, output, error) = run(cluster.shell(COMMANDS).current_dir(workspace()));
    assert_eq!(code, Some(0), "{output}\n{error}");
}
