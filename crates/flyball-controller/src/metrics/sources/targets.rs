//! Which pods may be scraped, and at which address.
//!
//! An address only ever comes from the status of a pod, never from a MetricSource.

use std::net::{IpAddr, SocketAddr};

use flyball_series::source::Port;

use super::trouble::Trouble;
pub(super) use crate::cache::scrape_target::Target;

impl Target {
    /// Where to scrape it; `None` if it does not run.
    pub(super) fn address(
        &self,
        port: &Port,
        allows_host_network: bool,
    ) -> Option<Result<SocketAddr, Trouble>> {
        let ip = self.ip?.to_canonical();
        // A user who may write the status of a pod must not be able to make the controller read a metadata service or its own ports.
        let is_special = match ip {
            IpAddr::V4(ip) => ip.is_link_local() || ip.is_broadcast(),
            IpAddr::V6(ip) => ip.is_unicast_link_local(),
        };

        let number = match port {
            Port::Number(number) => Some(*number),
            Port::Name(name) => self
                .ports
                .iter()
                .find(|own| own.name == *name)
                .map(|own| own.container_port),
        };

        Some(if self.host_network && !allows_host_network {
            Err(Trouble::HostNetwork)
        } else if self.is_simulated && !ip.is_loopback() && number.is_some() {
            Err(Trouble::Simulated)
        } else if is_special
            || ip.is_unspecified()
            || ip.is_multicast()
            || ip.is_loopback() && !allows_host_network
        {
            Err(Trouble::Address(ip))
        } else {
            let number = number.and_then(|number| u16::try_from(number).ok());
            number
                .map(|number| (ip, number).into())
                .ok_or_else(|| Trouble::NoPort(port.to_string()))
        })
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_addresses_of_a_pod_network_are_allowed() {
        for (ip, host_network, is_allowed, expected) in [
            ("10.0.0.1", false, false, "10.0.0.1:9090"),
            ("fd00::1", false, false, "[fd00::1]:9090"),
            ("10.0.0.1", true, false, "NotAllowed"),
            ("10.0.0.1", true, true, "10.0.0.1:9090"),
            ("127.0.0.1", false, false, "NotAllowed"),
            ("::ffff:127.0.0.1", false, false, "NotAllowed"),
            ("127.0.0.1", false, true, "127.0.0.1:9090"),
            ("169.254.0.1", false, true, "NotAllowed"),
            ("fe80::1", false, true, "NotAllowed"),
            ("0.0.0.0", false, true, "NotAllowed"),
        ] {
            let sidecar = json!({"ports": [{"name": "metrics", "containerPort": 9090}]});
            let pod = json!({"spec": {"hostNetwork": host_network, "initContainers": [sidecar]}, "status": {"phase": "Running", "podIP": ip}});
            let pod = Target::decode(&pod.to_string()).unwrap();
            let address = pod
                .address(&Port::Name("metrics".to_owned()), is_allowed)
                .unwrap();
            let found =
                address.map_or_else(|why| why.reason().to_owned(), |address| address.to_string());
            assert_eq!(found, expected, "{ip}");
        }
    }

    #[test]
    fn a_pod_of_the_embedded_api_server_is_not_scraped() {
        for (container, is_scraped) in [
            (json!({"imageID": ""}), false),
            (json!({"containerID": "containerd://1"}), true),
        ] {
            let status = json!({"phase": "Running", "podIP": "10.64.0.7", "hostIP": "10.0.0.1", "containerStatuses": [container]});
            let pod = Target::decode(&json!({"status": status}).to_string()).unwrap();
            let address = pod.address(&Port::Number(80), true).unwrap();
            assert_eq!(address.err(), (!is_scraped).then_some(Trouble::Simulated));
        }
    }
}
