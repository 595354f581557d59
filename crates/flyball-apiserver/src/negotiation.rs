//! Content negotiation: the media types that a client accepts and sends. Source: apiserver
//! endpoints/handlers/negotiation.

use http::HeaderMap;
use http::header::{ACCEPT, CONTENT_TYPE};

use crate::protobuf;
use crate::refusal::Refusal;

/// How objects are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Encoding {
    Json,
    Yaml,
    /// For the metrics APIs alone.
    Protobuf,
}

/// What objects are turned into.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shape {
    /// As they are.
    Object,
    /// `meta.k8s.io` Table.
    Table,
    /// `meta.k8s.io` PartialObjectMetadata, of one object.
    Metadata,
    /// `meta.k8s.io` PartialObjectMetadataList, of a list.
    MetadataList,
    /// `apidiscovery.k8s.io/v2` APIGroupDiscoveryList.
    Discovery,
}

/// The version of `meta.k8s.io` in which a shape is requested.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum MetaVersion {
    V1,
    V1beta1,
}

/// Whether a path can return a stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Streams {
    /// It is a list's.
    Possible,
    /// It is not.
    Never,
}

/// The outcome of a negotiation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Form {
    pub(crate) encoding: Encoding,
    pub(crate) shape: Shape,
    /// The version of the shape, if it belongs to `meta.k8s.io`.
    pub(crate) version: MetaVersion,
}

/// The media types that upstream can return. Here protobuf is accepted in request bodies and returned only for metrics.
const OFFERED: &str = "application/json, application/yaml, application/vnd.kubernetes.protobuf";
/// The media types that upstream can return for watches; a list can be a watch.
pub(crate) const STREAMED: &str =
    "application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch";

impl Form {
    /// An object as it is.
    const fn plain(encoding: Encoding) -> Self {
        Self {
            encoding,
            shape: Shape::Object,
            version: MetaVersion::V1,
        }
    }

    /// The client's preferred format among the available ones; `offered` are the shapes besides plain objects.
    ///
    /// # Errors
    /// 406 if there is none.
    pub(crate) fn accepted(headers: &HeaderMap, offered: &[Shape]) -> Result<Self, Refusal> {
        Self::first(headers, |clause| Self::of(clause, offered))
    }

    /// The format of an error: the first accepted one without a shape, or JSON.
    pub(crate) fn of_refusals(headers: &HeaderMap) -> Encoding {
        Self::accepted(headers, &[]).map_or(Encoding::Json, |form| form.encoding)
    }

    /// The first accepted format for metrics, which can be protobuf.
    ///
    /// # Errors
    /// 406 if there is none.
    pub(crate) fn of_metrics(headers: &HeaderMap) -> Result<Self, Refusal> {
        Self::first(headers, |clause| {
            let is_protobuf = format!("{}/{}", clause.media, clause.sub) == protobuf::MEDIA_TYPE;
            if is_protobuf && clause.parameters.is_empty() {
                return Some(Self::plain(Encoding::Protobuf));
            }
            Self::of(clause, &[])
        })
    }

    fn first(
        headers: &HeaderMap,
        made: impl FnMut(&Clause<'_>) -> Option<Self>,
    ) -> Result<Self, Refusal> {
        let text = headers
            .get(ACCEPT)
            .and_then(|value| value.to_str().ok())
            .unwrap_or_default();
        if text.is_empty() {
            return Ok(Self::plain(Encoding::Json));
        }
        Clause::all(text)
            .iter()
            .find_map(made)
            .ok_or_else(|| Refusal::not_acceptable(OFFERED))
    }

    /// Refuses a client that accepts no media type in which objects can be returned; `streams` if
    /// it may be a list. Upstream: the router's check, which comes before any other.
    ///
    /// # Errors
    /// 406.
    pub(crate) fn check_routable(headers: &HeaderMap, streams: Streams) -> Result<(), Refusal> {
        let asked = headers.get(ACCEPT).and_then(|value| value.to_str().ok());
        let known = |one: &str| {
            let media_type = one.split(';').next().unwrap_or_default().trim();
            media_type == "*/*" || OFFERED.split(", ").any(|offered| offered == media_type)
        };
        match asked {
            None | Some("") => Ok(()),
            Some(asked) if asked.split(',').any(known) => Ok(()),
            Some(_) if streams == Streams::Possible => Err(Refusal::no_representation(&format!(
                "{OFFERED}, {STREAMED}"
            ))),
            Some(_) => Err(Refusal::no_representation(OFFERED)),
        }
    }

    /// The format that a clause requests, if it is available.
    fn of(clause: &Clause<'_>, offered: &[Shape]) -> Option<Self> {
        let encoding = match (clause.media, clause.sub) {
            ("application", "json" | "*") | ("*", "*") => Encoding::Json,
            ("application", "yaml") => Encoding::Yaml,
            _ => return None,
        };

        let mut kind = None;
        let mut group = None;
        let mut version = None;
        for (name, value) in &clause.parameters {
            match *name {
                "as" => kind = Some(*value),
                "g" => group = Some(*value),
                "v" => version = Some(*value),
                "stream" if !["", "watch"].contains(value) => return None,
                "sv" if !["", "v1"].contains(value) => return None,
                _ => {}
            }
        }
        if (kind, group, version) == (None, None, None) {
            return Some(Self::plain(encoding));
        }

        let version = version.unwrap_or_default();
        let shape = match (kind?, group?) {
            ("APIGroupDiscoveryList", "apidiscovery.k8s.io") if version == "v2" => Shape::Discovery,
            ("Table", "meta.k8s.io") => Shape::Table,
            ("PartialObjectMetadata", "meta.k8s.io") => Shape::Metadata,
            ("PartialObjectMetadataList", "meta.k8s.io") => Shape::MetadataList,
            _ => return None,
        };
        let version = match (shape, version) {
            (Shape::Discovery, _) | (_, "v1") => MetaVersion::V1,
            (_, "v1beta1") => MetaVersion::V1beta1,
            _ => return None,
        };

        offered.contains(&shape).then_some(Self {
            encoding,
            shape,
            version,
        })
    }
}

/// One clause of an `Accept` header.
struct Clause<'a> {
    media: &'a str,
    sub: &'a str,
    /// Without the quality.
    parameters: Vec<(&'a str, &'a str)>,
    quality: f64,
}

impl<'a> Clause<'a> {
    /// The clauses of a header, the preferred one first; with equal preference, exact types before wildcards. Upstream: goautoneg.
    fn all(text: &'a str) -> Vec<Self> {
        let mut clauses: Vec<Self> = text.split(',').filter_map(Self::parse).collect();
        let names = |text: &str| text != "*";
        clauses.sort_by(|one, other| {
            let quality = other.quality.total_cmp(&one.quality);
            quality
                .then(names(other.media).cmp(&names(one.media)))
                .then(names(other.sub).cmp(&names(one.sub)))
        });
        clauses
    }

    fn parse(text: &'a str) -> Option<Self> {
        let mut parts = text.split(';');
        let range = parts.next()?.trim();
        let (media, sub) = match range.split_once('/') {
            Some((_, sub)) if sub.contains('/') => return None,
            Some((media, sub)) => (media.trim(), sub.trim()),
            None if range == "*" => ("*", "*"),
            None => return None,
        };
        let parameters = parts.filter_map(|part| part.split_once('='));
        let parameters = parameters.map(|(name, value)| (name.trim(), value.trim()));
        let (qualities, parameters): (Vec<_>, Vec<_>) =
            parameters.partition(|(name, _)| *name == "q");
        let quality = qualities.last().and_then(|(_, text)| text.parse().ok());
        Some(Self {
            media,
            sub,
            parameters,
            quality: quality.unwrap_or(1.0),
        })
    }
}

/// The media type of a body without its parameters, in lower case. Empty if there is none; the
/// whole header if a parameter is invalid (upstream: `mime.ParseMediaType`).
pub(crate) fn content_type(headers: &HeaderMap) -> String {
    let text = headers
        .get(CONTENT_TYPE)
        .and_then(|value| value.to_str().ok())
        .unwrap_or_default();
    let (media_type, parameters) = text.split_once(';').unwrap_or((text, ""));
    let is_parameter = |part: &str| part.contains('=') || part.trim().is_empty();
    let known = if parameters.split(';').all(is_parameter) {
        media_type
    } else {
        text
    };
    known.trim().to_ascii_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shape(accept: &str) -> Option<Shape> {
        let headers = HeaderMap::from_iter([(ACCEPT, accept.parse().unwrap())]);
        Form::accepted(&headers, &[Shape::Table])
            .ok()
            .map(|form| form.shape)
    }

    #[test]
    fn metrics_are_made_in_protobuf_where_that_comes_first() {
        let go = "application/vnd.kubernetes.protobuf,application/json";
        for (accept, expected) in [
            (go, Encoding::Protobuf),
            ("application/json", Encoding::Json),
            (
                "application/yaml,application/vnd.kubernetes.protobuf",
                Encoding::Yaml,
            ),
            (
                "application/vnd.kubernetes.protobuf;as=Table;g=meta.k8s.io;v=v1,*/*",
                Encoding::Json,
            ),
        ] {
            let headers = HeaderMap::from_iter([(ACCEPT, accept.parse().unwrap())]);
            let form = Form::of_metrics(&headers).unwrap();
            assert_eq!(form.encoding, expected, "{accept}");
        }
    }

    #[test]
    fn the_best_encoding_comes_first_and_that_of_refusals_asks_for_no_shape() {
        for (accept, accepted, refused) in [
            (
                "application/json;q=0.5,application/yaml",
                Encoding::Yaml,
                Encoding::Yaml,
            ),
            ("*/*,application/yaml", Encoding::Yaml, Encoding::Yaml),
            (
                "application/yaml;as=Table;v=v1beta1;g=meta.k8s.io",
                Encoding::Yaml,
                Encoding::Json,
            ),
        ] {
            let headers = HeaderMap::from_iter([(ACCEPT, accept.parse().unwrap())]);
            let form = Form::accepted(&headers, &[Shape::Table]).unwrap();
            assert_eq!(form.encoding, accepted, "{accept}");
            assert_eq!(Form::of_refusals(&headers), refused, "{accept}");
        }
    }

    #[test]
    fn the_first_form_that_can_be_made_wins() {
        let kubectl = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json";
        let table = [
            ("", Some(Shape::Object)),
            (kubectl, Some(Shape::Table)),
            (
                "application/json;as=Table;v=v2;g=meta.k8s.io,*/*",
                Some(Shape::Object),
            ),
            ("application/json;v=v1", None),
            ("application/json;stream=other", None),
            (
                "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io",
                None,
            ),
            (
                "application/vnd.kubernetes.protobuf, application/json",
                Some(Shape::Object),
            ),
            ("application/cbor", None),
        ];
        for (accept, expected) in table {
            assert_eq!(shape(accept), expected, "{accept}");
        }
    }
}
