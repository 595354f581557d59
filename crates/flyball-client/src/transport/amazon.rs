//! Signs requests for Amazon Managed Service for Prometheus, and knows the hosts of its workspaces.

pub mod credentials;
mod signature;

use std::sync::Arc;

use bytes::Bytes;
use flyball_clock::Clock;
use http::{Request, Uri};
use http_body_util::{BodyExt as _, Full};

use self::credentials::AwsCredentials;
use self::signature::Scope;
use super::Transport;

const SERVICE: &str = "aps";
const HOST_NAMES: [&str; 2] = ["aps-workspaces", "aps-workspaces-fips"];
/// What follows the region in a host. The last two are for VPC endpoints.
const DOMAINS: [&str; 5] = [
    "amazonaws.com",
    "amazonaws.com.cn",
    "api.aws",
    "vpce.amazonaws.com",
    "vpce.amazonaws.com.cn",
];

/// The region in the URL of a workspace; `None` for each other host.
pub fn region_of_workspace(url: &str) -> Option<String> {
    let host = url.parse::<Uri>().ok()?.host()?.to_ascii_lowercase();
    let labels: Vec<_> = host.split('.').collect();

    let labels = match &labels[..] {
        [endpoint, rest @ ..] if endpoint.starts_with("vpce-") => rest,
        all => all,
    };
    let [name, region, domain @ ..] = labels else {
        return None;
    };

    let is_workspace =
        HOST_NAMES.contains(name) && is_region(region) && DOMAINS.contains(&&*domain.join("."));
    is_workspace.then(|| (*region).to_owned())
}

/// Whether it has the form of `eu-west-1`. The hosts of S3, in which anybody can choose a name, have another word in its place.
pub fn is_region(text: &str) -> bool {
    let is_word = |part: &&str| !part.is_empty() && part.chars().all(|c| c.is_ascii_lowercase());
    let parts: Vec<_> = text.split('-').collect();

    matches!(
        &parts[..],
        [words @ .., number] if words.len() >= 2 && words.iter().all(is_word) && number.parse::<u8>().is_ok()
    )
}

/// The same connection to a URL, which signs each request for this region.
pub fn signed(
    transport: Transport,
    region: &str,
    credentials: AwsCredentials,
    clock: Clock,
) -> Transport {
    let region: Arc<str> = region.into();
    let credentials = Arc::new(credentials);

    transport.wrapped(move |inner, request| {
        let region = region.clone();
        let credentials = credentials.clone();
        let clock = clock.clone();

        async move {
            let key = credentials.current(clock.now_ms()).await?;
            let scope = Scope {
                region: &region,
                service: SERVICE,
                now_ms: clock.now_ms(),
            };

            let (mut head, body) = request.into_parts();
            let body: Bytes = body.collect().await?.to_bytes();
            signature::sign(&mut head, &inner.server().parse()?, &body, &key, &scope)?;

            inner.send(Request::from_parts(head, Full::new(body))).await
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_hosts_of_workspaces_have_a_region() {
        for (host, expected) in [
            ("aps-workspaces.eu-west-1.amazonaws.com", "eu-west-1"),
            ("APS-workspaces.us-east-2.amazonaws.com:443", "us-east-2"),
            ("aps-workspaces.ap-southeast-2.api.aws", "ap-southeast-2"),
            (
                "aps-workspaces-fips.us-gov-west-1.amazonaws.com",
                "us-gov-west-1",
            ),
            (
                "vpce-0a-b.aps-workspaces.eu-west-1.vpce.amazonaws.com",
                "eu-west-1",
            ),
            ("aps-workspaces.eu-west-1.amazonaws.com.example.com", ""),
            ("aps-workspaces.eu-west-1.amazonaws.com@example.com", ""),
            ("example.com/aps-workspaces.eu-west-1.amazonaws.com", ""),
            ("my-aps-workspaces.eu-west-1.amazonaws.com", ""),
            ("aps-workspaces.s3-eu-west-1.amazonaws.com", ""),
            ("aps-workspaces.s3.amazonaws.com", ""),
            ("aps-workspaces.eu-west-1.elb.amazonaws.com", ""),
        ] {
            let found = region_of_workspace(&format!("https://{host}/workspaces/ws-1"));
            assert_eq!(found.unwrap_or_default(), expected, "{host}");
        }
    }
}
