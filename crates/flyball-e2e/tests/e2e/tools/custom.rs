//! Kinds of CustomResourceDefinitions after a power cut. A transcript tests how kubectl uses them.

use crate::kubectl::Cluster;

#[test]
fn a_definition_its_objects_and_its_rules_are_there_after_a_power_cut() {
    let mut cluster = Cluster::plane();
    cluster.ok("apply -f widgets/definition.yaml");
    cluster.ok("wait --for=condition=Established crd/widgets.shop.example.com");
    cluster.ok("apply -f widgets/one.yaml");
    let before = cluster.object("widget one");

    cluster.take_process().kill_9();
    cluster.serve_again();

    assert_eq!(cluster.object("widget one"), before);
    let (code, _, error) = cluster.run("scale widget one --replicas=8");
    assert_eq!(code, Some(1));
    assert!(error.contains("more than the limit"), "{error}");
    cluster.ok("scale widget one --replicas=2");
    cluster.ok("delete crd widgets.shop.example.com");
    let (code, _, error) = cluster.run("get widgets");
    assert_eq!(code, Some(1));
    assert!(error.contains("widgets"), "{error}");
}
