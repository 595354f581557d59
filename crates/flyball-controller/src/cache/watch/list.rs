//! Reads a whole collection: page by page, or with one request if the pages expire before the last one is read.
//!
//! Source: client-go tools/pager/pager.go, v0.37.2. Unlike there, only the first page waits for the rate limit.

use std::ops::ControlFlow;
use std::time::Duration;

use flyball_api::protobuf;
use flyball_client::api_client::{Call, Rate};
use flyball_client::path;

use super::encoding::{self, Encoded, Meta};
use super::{Change, RoundError, Sink, Source, Watched, read_in_parts};

/// Objects per page of a list.
const PAGE: usize = 500;
/// **Bound:** the time for a list without pages.
const WHOLE_MAX: Duration = Duration::from_mins(5);
/// For the pages after the first. They are read one at a time, and no sync begins before the last one.
const UNLIMITED: Rate = Rate {
    per_second: -1.0,
    burst: 1,
};

/// The objects of a list on their way to a sink.
struct Listing<'a, T, S> {
    sink: &'a mut S,
    objects: Vec<T>,
}

impl<'a, T: Watched, S: Sink<T>> Listing<'a, T, S> {
    fn begin(sink: &'a mut S) -> Self {
        sink.listing();
        let objects = Vec::new();
        Self { sink, objects }
    }

    fn push(&mut self, mut object: T) {
        if let Some(before) = self.objects.last() {
            object.share(before);
        }
        self.objects.push(object);
        if self.objects.len().is_multiple_of(PAGE) {
            self.sink.take_early(&mut self.objects);
        }
    }
}

impl Source {
    /// Passes on the whole collection; returns its version.
    pub(super) async fn list<T: Watched>(
        &self,
        sink: &mut impl Sink<T>,
    ) -> Result<String, RoundError> {
        let mut listing = Listing::begin(sink);
        let keep = |object| {
            listing.push(object);
            ControlFlow::Continue(())
        };

        let version = match self.list_each(keep).await {
            // Pages from the beginning would expire again.
            Err(error) if error.is_expired() => {
                tracing::info!(resource = self.resource, %error, "will list again without pages");
                listing = Listing::begin(listing.sink);
                tokio::select! {
                    biased;
                    version = self.list_whole(|object| listing.push(object)) => version?,
                    () = self.clock.sleep(WHOLE_MAX) => return Err(error),
                }
            }
            version => version?.unwrap_or_default(),
        };

        listing
            .sink
            .take(Change::Replaced(listing.objects), &version);
        Ok(version)
    }

    /// Lists the collection once, page by page. Returns its resourceVersion, or `None` if `each` has ended the list early.
    pub(crate) async fn list_each<T: Watched>(
        &self,
        mut each: impl FnMut(T) -> ControlFlow<()>,
    ) -> Result<Option<String>, RoundError> {
        let mut client = self.client::<T>();
        let mut token = String::new();
        let limit = PAGE.to_string();
        loop {
            let pairs = [("limit", limit.as_str()), ("continue", token.as_str())];
            let path = path::with_query(self.path.clone(), &pairs);
            let body = client.call(Call::get(&path, self.asked())).await?;
            let (metadata, items) = encoding::page(&body)?;
            let mut items = items.into_iter().filter_map(|item| self.decode(item));
            if items.try_for_each(&mut each).is_break() {
                return Ok(None);
            }
            token = metadata.token.unwrap_or_default();
            if token.is_empty() {
                return Ok(Some(metadata.resource_version));
            }
            client = client.with_rate(UNLIMITED);
        }
    }

    /// Lists the collection with one request; returns its resourceVersion.
    async fn list_whole<T: Watched>(&self, mut each: impl FnMut(T)) -> Result<String, RoundError> {
        let mut each = |item: Encoded<'_>| self.decode(item).map(&mut each);
        let body = self.client::<T>().stream(&self.path, self.asked()).await?;
        let mut version = String::new();
        let json = read_in_parts(body, |part| {
            version += &Meta::of_list(part)?.resource_version;
            for item in protobuf::repeated(part, 2) {
                each(Encoded::Protobuf(item?));
            }
            Ok(())
        });
        let Some(json) = json.await? else {
            return Ok(version);
        };
        let (metadata, items) = encoding::page(&json)?;
        for item in items {
            each(item);
        }
        Ok(metadata.resource_version)
    }
}

#[cfg(test)]
mod tests {
    use flyball_client::api_client::{ApiClient, ClientMetrics};
    use flyball_client::scripted::{in_parts, recorded};
    use flyball_client::transport::Transport;
    use flyball_clock::Clock;
    use http::Response;
    use prometheus::Registry;
    use tower::{BoxError, service_fn};

    use super::*;
    use crate::cache::pod_index::IndexedPod;

    async fn whole(body: Vec<u8>) -> (String, Vec<IndexedPod>) {
        let transport = Transport::in_process(service_fn(move |_| {
            std::future::ready(Ok::<_, BoxError>(Response::new(in_parts(&body, 7))))
        }));
        let clock = Clock::starting_at(0);
        let metrics = ClientMetrics::register(&Registry::new());
        let client = ApiClient::new(transport, clock.clone(), UNLIMITED, metrics.unwrap());
        let source = Source::new(client, clock, "/pods".to_owned(), "pods");
        let mut pods = Vec::new();
        let version = source.list_whole(|pod| pods.push(pod)).await.unwrap();
        (version, pods)
    }

    #[tokio::test]
    async fn a_list_without_pages_is_the_same_in_both_formats() {
        let (protobuf, json) = recorded("page");
        let expected = whole(json.into_bytes()).await;
        assert!(!expected.0.is_empty() && !expected.1.is_empty());
        assert_eq!(whole(protobuf).await, expected);
    }
}
