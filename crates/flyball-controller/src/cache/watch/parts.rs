//! Reads a list in protobuf while it arrives, so that a long one is never in memory as a whole. It does not look into the items.

use flyball_api::protobuf::{self, Fields, Malformed};
use flyball_client::transport::Body;
use http_body_util::BodyExt as _;

use super::{RoundError, Unparsed};

/// Calls `each` with one part of the list after the other; a part has only whole fields. If the list is not in protobuf, it is
/// returned instead.
pub(crate) async fn read_in_parts(
    mut body: Body,
    mut each: impl FnMut(&[u8]) -> Result<(), Malformed>,
) -> Result<Option<Vec<u8>>, RoundError> {
    let mut unread = Vec::new();
    // The bytes of the list that are not passed on yet, once its length is known.
    let mut left = None;
    while let Some(frame) = body.frame().await {
        let frame = frame.map_err(RoundError::Broken)?;
        unread.extend_from_slice(frame.data_ref().map_or(&[], |data| data));
        left = left.or_else(|| open_envelope(&mut unread));
        if let Some(left) = &mut left {
            let whole = length_of_whole_fields(&unread[..unread.len().min(*left)]);
            each(&unread[..whole]).map_err(Unparsed::from)?;
            unread.drain(..whole);
            *left -= whole;
        }
    }
    match left {
        Some(0) => Ok(None),
        Some(_) => Err(Unparsed::from(Malformed).into()),
        None => Ok(Some(unread)),
    }
}

fn length_of_whole_fields(part: &[u8]) -> usize {
    let mut fields = Fields(part);
    let mut length = 0;
    while let Some(Ok(_)) = fields.next() {
        length = part.len() - fields.0.len();
    }
    length
}

/// Removes what comes before the fields of a protobuf object, and returns their length; `None` if that has not arrived yet.
fn open_envelope(start: &mut Vec<u8>) -> Option<usize> {
    let mut fields = Fields(start.strip_prefix(protobuf::MAGIC)?);
    let _type = fields.next()?.ok()?;
    let (_, length) = fields.enter().filter(|(number, _)| *number == 2)?;
    start.drain(..start.len() - fields.0.len());
    Some(length)
}
