//! Finds the objects in a page of a list and in an event of a watch, in JSON and in protobuf.

use flyball_api::protobuf::{self, Malformed};
use flyball_client::status::WireStatus;
use serde::Deserialize;
use serde_json::value::RawValue;
use thiserror::Error;

use super::Watched;
use super::frames::Frame;

/// Why a response or an object cannot be parsed.
#[derive(Debug, Error)]
pub(crate) enum Unparsed {
    /// It is JSON.
    #[error(transparent)]
    Json(#[from] serde_json::Error),
    /// It is protobuf.
    #[error(transparent)]
    Protobuf(#[from] Malformed),
}

/// An object that is not parsed yet.
#[derive(Clone, Copy)]
pub(super) enum Encoded<'a> {
    Json(&'a str),
    Protobuf(&'a [u8]),
}

impl Encoded<'_> {
    pub(super) fn decode<T: Watched>(self) -> Result<T, Unparsed> {
        Ok(match self {
            Self::Json(json) => T::decode(json)?,
            Self::Protobuf(message) => T::FROM_PROTOBUF.ok_or(Malformed)?(message)?,
        })
    }

    /// Its resourceVersion.
    pub(super) fn version(self) -> Result<String, Unparsed> {
        #[derive(Deserialize)]
        struct Object {
            metadata: Meta,
        }
        Ok(match self {
            Self::Json(json) => {
                serde_json::from_str::<Object>(json)?
                    .metadata
                    .resource_version
            }
            Self::Protobuf(message) => protobuf::text(protobuf::bytes(message, 1)?, 6)?.to_owned(),
        })
    }

    /// The object of an event of type `ERROR`.
    pub(super) fn status(self) -> Result<WireStatus, Unparsed> {
        Ok(match self {
            Self::Json(json) => serde_json::from_str(json)?,
            Self::Protobuf(message) => WireStatus::from_protobuf(message)?,
        })
    }
}

/// The metadata of a list.
#[derive(Default, Deserialize)]
#[serde(default, rename_all = "camelCase")]
pub(super) struct Meta {
    pub(super) resource_version: String,
    /// For the next page; missing or empty on the last one.
    #[serde(rename = "continue")]
    pub(super) token: Option<String>,
}

impl Meta {
    /// Reads it from the fields of a protobuf list; it is empty if they do not include it.
    pub(super) fn of_list(list: &[u8]) -> Result<Self, Malformed> {
        let metadata = protobuf::bytes(list, 1)?;
        Ok(Self {
            resource_version: protobuf::text(metadata, 2)?.to_owned(),
            token: Some(protobuf::text(metadata, 3)?.to_owned()),
        })
    }
}

/// The metadata and the items of a page.
pub(super) fn page(body: &[u8]) -> Result<(Meta, Vec<Encoded<'_>>), Unparsed> {
    #[derive(Deserialize)]
    struct Page<'a> {
        metadata: Meta,
        /// `null` if there are no items.
        #[serde(borrow, default)]
        items: Option<Vec<&'a RawValue>>,
    }
    if !body.starts_with(protobuf::MAGIC) {
        let Page { metadata, items } = serde_json::from_slice(body)?;
        let items = items.into_iter().flatten();
        return Ok((
            metadata,
            items.map(|item| Encoded::Json(item.get())).collect(),
        ));
    }
    let list = protobuf::unwrap(body)?;
    let metadata = Meta::of_list(list)?;
    let items = protobuf::repeated(list, 2).map(|item| item.map(Encoded::Protobuf));
    Ok((metadata, items.collect::<Result<_, _>>()?))
}

/// The type and the object of an event.
pub(super) fn event(frame: &Frame) -> Result<(&str, Encoded<'_>), Unparsed> {
    #[derive(Deserialize)]
    struct Event<'a> {
        r#type: &'a str,
        #[serde(borrow)]
        object: &'a RawValue,
    }
    Ok(match frame {
        Frame::Json(line) => {
            let event: Event<'_> = serde_json::from_slice(line)?;
            (event.r#type, Encoded::Json(event.object.get()))
        }
        Frame::Protobuf(event) => {
            let object = protobuf::bytes(protobuf::bytes(event, 2)?, 1)?;
            (
                protobuf::text(event, 1)?,
                Encoded::Protobuf(protobuf::unwrap(object)?),
            )
        }
    })
}

#[cfg(test)]
mod tests {
    use flyball_api::pod::Pod;
    use flyball_client::api_error::ApiError;
    use flyball_client::scripted::{in_parts, recorded};

    use super::super::frames::Frames;
    use super::*;

    fn pod(object: Encoded<'_>) -> Pod {
        match object {
            Encoded::Json(json) => serde_json::from_str(json).unwrap(),
            Encoded::Protobuf(message) => Pod::from_protobuf(message).unwrap(),
        }
    }

    #[test]
    fn a_page_is_the_same_in_both_formats() {
        let (protobuf, json) = recorded("page");
        let [one, other] = [&protobuf[..], json.as_bytes()].map(|body| {
            let (metadata, items) = page(body).unwrap();
            (
                metadata.resource_version,
                metadata.token.unwrap(),
                pod(items[0]),
            )
        });
        assert_eq!(one, other);
        assert!(page(&protobuf[..protobuf.len() / 2]).is_err());
    }

    #[tokio::test]
    async fn a_watch_is_the_same_in_both_formats() {
        let (protobuf, json) = recorded("watch");
        let events = async |body, size| {
            let mut frames = Frames::new(in_parts(body, size));
            let mut events = Vec::new();
            while let Some(frame) = frames.next().await.unwrap() {
                let (kind, object) = event(&frame).unwrap();
                events.push((kind.to_owned(), object.version().unwrap(), pod(object)));
            }
            events
        };
        let expected = events(json.as_bytes(), 100).await;
        assert_eq!(expected.len(), 3);
        for size in [1, 1000, protobuf.len()] {
            assert_eq!(events(&protobuf, size).await, expected);
        }
    }

    #[tokio::test]
    async fn an_expired_version_is_recognized_in_both_formats() {
        let (protobuf, json) = recorded("expired");
        for body in [&protobuf[..], json.as_bytes()] {
            let frame = Frames::new(in_parts(body, 10))
                .next()
                .await
                .unwrap()
                .unwrap();
            let (kind, object) = event(&frame).unwrap();
            assert!(kind == "ERROR" && ApiError::from(object.status().unwrap()).is_expired());
        }
    }
}
