//! core/v1 Service. It is only stored: it gets addresses and node ports, but there is no load
//! balancing. Source: core/v1 defaults.go `SetDefaults_Service`, registry/core/service/storage.

use flyball_api::field::FieldError;
use flyball_api::object::default_field;
use flyball_api::{name, object};
use flyball_manifest::field;
use flyball_manifest::kind::{DeleteAnswer, Kind, PutRule, Strategy};
use serde_json::{Map, Value, json};

use super::reading::{list, number, text};
use super::surroundings::Surroundings;

/// Addresses 10.96.0.1 to 10.96.255.254. Upstream: `--service-cluster-ip-range`.
const ADDRESSES: std::ops::Range<u32> = 0x0a60_0001..0x0a60_ffff;
/// Upstream: `--service-node-port-range`.
const NODE_PORTS: std::ops::Range<u32> = 30_000..32_768;
/// Upstream: `DefaultClientIPServiceAffinitySeconds`.
const AFFINITY_SECONDS: u32 = 10_800;
/// The `clusterIP` of a headless service.
const NO_ADDRESS: &str = "None";

#[derive(Debug)]
struct Service;

pub(super) fn kind() -> Kind {
    let kind = Kind::new("", "v1", "Service", Service)
        .short(&["svc"])
        .in_all()
        .with_status();
    Kind {
        delete: DeleteAnswer::Object,
        put: PutRule::UnconditionalOrCreate,
        ..kind
    }
}

impl Strategy for Service {
    fn default(&self, object: &mut Value) {
        let spec = object::child(object, "spec");
        spec.retain(|field, value| field != "selector" || *value != json!({}));
        default_field(spec, "type", "ClusterIP");
        default_field(spec, "sessionAffinity", "None");
        if spec["sessionAffinity"] == "ClientIP" {
            let config = json!({"clientIP": {"timeoutSeconds": AFFINITY_SECONDS}});
            default_field(spec, "sessionAffinityConfig", config);
        }

        for port in ports(spec) {
            let target = number(port, "port");
            let port = object::fields(port);
            default_field(port, "protocol", "TCP");
            default_field(port, "targetPort", target);
        }

        if spec["type"] != "ExternalName" {
            default_field(spec, "internalTrafficPolicy", "Cluster");
        }
        if has_node_ports(spec) || spec.contains_key("externalIPs") {
            default_field(spec, "externalTrafficPolicy", "Cluster");
        }
        if spec["type"] == "LoadBalancer" {
            default_field(spec, "allocateLoadBalancerNodePorts", true);
        }
    }

    fn empty_status(&self) -> Option<Value> {
        Some(json!({"loadBalancer": {}}))
    }

    fn validate(&self, object: &Value) -> Vec<FieldError> {
        let ports = list(&object["spec"], "ports");
        let unnamed = ports.iter().position(|port| text(port, "name").is_empty());
        let error = |index| field::required(format!("spec.ports[{index}].name"), "");
        let unnamed = unnamed.filter(|_| ports.len() > 1);
        unnamed.map(error).into_iter().collect()
    }

    fn validate_update(&self, object: &Value, old: &Value) -> Vec<FieldError> {
        let mut errors = self.validate(object);
        let address = |service: &'_ Value| text(&service["spec"], "clusterIP").to_owned();
        let new = address(object);
        let before = address(old);
        if !new.is_empty() && !before.is_empty() && new != before {
            let shown = object["spec"]["clusterIPs"].clone();
            let detail = "may not change once set";
            errors.push(field::invalid("spec.clusterIPs[0]", shown, detail));
        }
        errors
    }

    fn has_generation(&self) -> bool {
        false
    }

    fn name_rule(&self) -> fn(&str) -> Vec<String> {
        name::dns_label
    }

    fn selectable_fields(&self) -> &'static [&'static str] {
        &["spec.clusterIP", "spec.type"]
    }
}

fn has_node_ports(spec: &Map<String, Value>) -> bool {
    ["NodePort", "LoadBalancer"].contains(&spec["type"].as_str().unwrap_or_default())
}

fn ports(spec: &mut Map<String, Value>) -> impl Iterator<Item = &mut Value> {
    let ports = spec.get_mut("ports").and_then(Value::as_array_mut);
    ports.into_iter().flatten()
}

/// Allocates the addresses and ports for the type of the service. Those in `old`, the previous
/// spec, are kept.
pub(super) fn allocate(spec: &mut Map<String, Value>, old: &Value, around: &Surroundings<'_>) {
    drop_foreign(spec);
    if spec["type"] == "ExternalName" {
        return;
    }

    let mut free = Free::new(around);
    if text(old, "clusterIP").is_empty() {
        default_field(spec, "clusterIP", free.address());
    } else {
        default_field(spec, "clusterIP", old["clusterIP"].clone());
    }

    let address = spec["clusterIP"].clone();
    // A headless service without a selector has addresses of both IP families.
    let is_open = address == NO_ADDRESS && !spec.contains_key("selector");
    spec.insert("clusterIPs".to_owned(), json!([address]));
    let (policy, families) = if is_open {
        ("RequireDualStack", json!(["IPv4", "IPv6"]))
    } else {
        ("SingleStack", json!(["IPv4"]))
    };
    default_field(spec, "ipFamilyPolicy", policy);
    default_field(spec, "ipFamilies", families);

    if has_node_ports(spec) && spec.get("allocateLoadBalancerNodePorts") != Some(&json!(false)) {
        for port in ports(spec) {
            let mut before = list(old, "ports").iter();
            let before = before.find(|one| one["port"] == port["port"]);
            let kept = before.map_or(0, |one| number(one, "nodePort"));
            let port = object::fields(port);
            if !port.contains_key("nodePort") {
                let node = if kept == 0 { free.port() } else { kept };
                port.insert("nodePort".to_owned(), node.into());
            }
        }
    }

    if spec["type"] == "LoadBalancer" && spec["externalTrafficPolicy"] == "Local" {
        let kept = number(old, "healthCheckNodePort");
        let node = if kept == 0 { free.port() } else { kept };
        default_field(spec, "healthCheckNodePort", node);
    }
}

/// Removes fields that only the previous type had.
fn drop_foreign(spec: &mut Map<String, Value>) {
    let mut foreign = Vec::new();
    if spec["type"] == "ExternalName" {
        foreign.extend(["clusterIP", "clusterIPs", "ipFamilies", "ipFamilyPolicy"]);
        foreign.push("internalTrafficPolicy");
    }
    if spec["type"] != "LoadBalancer" {
        foreign.extend(["allocateLoadBalancerNodePorts", "loadBalancerClass"]);
        foreign.push("healthCheckNodePort");
    }
    if !has_node_ports(spec) {
        for port in ports(spec) {
            object::fields(port).remove("nodePort");
        }
        if !spec.contains_key("externalIPs") {
            foreign.push("externalTrafficPolicy");
        }
    }
    spec.retain(|field, _| !foreign.contains(&field.as_str()));
}

/// Addresses and ports that no service has.
struct Free<'a> {
    around: &'a Surroundings<'a>,
    taken: Vec<Value>,
}

impl<'a> Free<'a> {
    fn new(around: &'a Surroundings<'a>) -> Self {
        let of = |service: &Value| {
            let spec = &service["spec"];
            let ports = list(spec, "ports").iter().map(|port| &port["nodePort"]);
            let own = [&spec["clusterIP"], &spec["healthCheckNodePort"]];
            ports.chain(own).cloned().collect::<Vec<_>>()
        };
        let taken = around.objects("services").flat_map(of).collect();
        Self { around, taken }
    }

    fn next(&mut self, range: std::ops::Range<u32>, show: fn(u32) -> Value) -> Value {
        let width = range.end - range.start;
        let start = self.around.number_below(width);
        let all = (0..width).map(|step| show(range.start + (start + step) % width));
        let next = all.into_iter().find(|one| !self.taken.contains(one));
        let next = next.unwrap_or_else(|| show(range.start));
        self.taken.push(next.clone());
        next
    }

    fn address(&mut self) -> Value {
        self.next(ADDRESSES, |bits| {
            std::net::Ipv4Addr::from_bits(bits).to_string().into()
        })
    }

    fn port(&mut self) -> i64 {
        self.next(NODE_PORTS, Value::from).as_i64().unwrap_or(0)
    }
}
