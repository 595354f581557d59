//! Reads the protobuf format of Kubernetes: numbered fields, one after the other. Nothing is copied, and a field that nobody reads
//! costs nearly nothing.
//!
//! Source: apimachinery runtime/serializer/protobuf, v0.37.2.

use thiserror::Error;

use crate::quantity::Quantity;
use crate::time::Time;

/// The media type.
pub const MEDIA_TYPE: &str = "application/vnd.kubernetes.protobuf";
/// The first bytes of every object.
pub const MAGIC: &[u8] = b"k8s\0";

/// A message is incomplete, or a field does not have the form of its type.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
#[error("the protobuf message is malformed")]
pub struct Malformed;

/// The encoded value of one field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Field<'a> {
    /// An integer or a boolean.
    Varint(u64),
    /// Eight bytes.
    Fixed64(u64),
    /// Four bytes.
    Fixed32(u32),
    /// A text or a message.
    Bytes(&'a [u8]),
}

/// The message of an object, without the envelope that names its type.
pub fn unwrap(body: &[u8]) -> Result<&[u8], Malformed> {
    bytes(body.strip_prefix(MAGIC).ok_or(Malformed)?, 2)
}

/// The text or message in the field `number`; empty if there is none.
pub fn bytes(message: &[u8], number: u32) -> Result<&[u8], Malformed> {
    repeated(message, number).next().unwrap_or(Ok(&[]))
}

/// The elements of the list or map in the field `number`.
pub fn repeated(message: &[u8], number: u32) -> impl Iterator<Item = Result<&[u8], Malformed>> {
    Fields(message).filter_map(move |field| match field {
        Ok((found, Field::Bytes(bytes))) if found == number => Some(Ok(bytes)),
        Ok(_) => None,
        Err(error) => Some(Err(error)),
    })
}

/// The text in the field `number`; empty if there is none.
pub fn text(message: &[u8], number: u32) -> Result<&str, Malformed> {
    str::from_utf8(bytes(message, number)?).map_err(|_| Malformed)
}

/// The integer or boolean in the field `number`.
pub fn integer(message: &[u8], number: u32) -> Result<Option<i64>, Malformed> {
    for field in Fields(message) {
        if let (found, Field::Varint(value)) = field?
            && found == number
        {
            return Ok(Some(value.cast_signed()));
        }
    }
    Ok(None)
}

/// The time in the field `number`. As in upstream, only whole seconds count.
pub fn time(message: &[u8], number: u32) -> Result<Option<Time>, Malformed> {
    let seconds = integer(bytes(message, number)?, 1)?;
    Ok(seconds.map(|seconds| Time::from_millis(seconds.saturating_mul(1000))))
}

/// The quantity in the field `number`.
pub fn quantity(message: &[u8], number: u32) -> Result<Quantity, Malformed> {
    Quantity::parse(text(bytes(message, number)?, 1)?).map_err(|_| Malformed)
}

/// The fields of a message with their numbers; ends after the first error.
#[derive(Clone, Debug)]
pub struct Fields<'a>(pub &'a [u8]);

impl<'a> Iterator for Fields<'a> {
    type Item = Result<(u32, Field<'a>), Malformed>;

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        // Nearly all fields are short texts or messages: one byte for the number, and one for the length.
        if let [tag @ 0..0x80, length @ 0..0x80, rest @ ..] = self.0
            && tag & 7 == 2
            && let Some((bytes, rest)) = rest.split_at_checked(usize::from(*length))
        {
            self.0 = rest;
            return Some(Ok((u32::from(tag >> 3), Field::Bytes(bytes))));
        }
        if self.0.is_empty() {
            return None;
        }
        let field = self.field();
        if field.is_none() {
            self.0 = &[];
        }
        Some(field.ok_or(Malformed))
    }
}

impl<'a> Fields<'a> {
    /// Reads only the number and the length of the next field, which must be a message. Its own fields come next.
    pub fn enter(&mut self) -> Option<(u64, usize)> {
        let tag = self.varint().filter(|tag| tag & 7 == 2)?;
        Some((tag >> 3, self.varint()?.try_into().ok()?))
    }

    fn field(&mut self) -> Option<(u32, Field<'a>)> {
        let tag = self.varint()?;
        let number = u32::try_from(tag >> 3).ok()?;
        let field = match tag & 7 {
            0 => Field::Varint(self.varint()?),
            1 => Field::Fixed64(u64::from_le_bytes(self.take(8)?.try_into().ok()?)),
            2 => {
                let length = usize::try_from(self.varint()?).ok()?;
                Field::Bytes(self.take(length)?)
            }
            5 => Field::Fixed32(u32::from_le_bytes(self.take(4)?.try_into().ok()?)),
            _ => return None,
        };
        Some((number, field))
    }

    fn varint(&mut self) -> Option<u64> {
        let mut number = 0_u64;
        for (index, &byte) in self.0.iter().enumerate().take(10) {
            number |= u64::from(byte & 0x7f) << (7 * index);
            if byte & 0x80 == 0 {
                self.0 = &self.0[index + 1..];
                return Some(number);
            }
        }
        None
    }

    fn take(&mut self, length: usize) -> Option<&'a [u8]> {
        let (taken, rest) = self.0.split_at_checked(length)?;
        self.0 = rest;
        Some(taken)
    }
}
