//! Plain YAML to and from JSON values, for all crates.
//!
//! The YAML library is generic, and each crate that calls it compiles the whole parser again, which takes about as long
//! as the rest of that crate. These functions must not become generic.

use std::fmt;

use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_json::{Map, Value};
pub(crate) use serde_saphyr::Error;
pub use serde_saphyr::Options;

/// The only document of a text.
pub fn read(bytes: &[u8], options: Options) -> Result<Value, Error> {
    serde_saphyr::from_slice_with_options(bytes, options).map(|Json(value)| value)
}

/// All documents of a text, apart from empty ones.
pub fn read_all(bytes: &[u8], options: Options) -> Result<Vec<Value>, Error> {
    let documents: Vec<Json> = serde_saphyr::from_bytes_multiple_with_options(bytes, options)?;
    Ok(documents.into_iter().map(|Json(value)| value).collect())
}

/// The value as a document.
pub fn write(value: &Value) -> String {
    // JSON is YAML, too.
    serde_saphyr::to_string(value).unwrap_or_else(|_| value.to_string())
}

/// A `Value` by itself refuses an integer of more than 64 bits. Go's reader of YAML makes that a float, and so does this.
struct Json(Value);

impl<'de> Deserialize<'de> for Json {
    fn deserialize<D: Deserializer<'de>>(reader: D) -> Result<Self, D::Error> {
        reader.deserialize_any(Reader).map(Self)
    }
}

struct Reader;

impl<'de> Visitor<'de> for Reader {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a value")
    }

    fn visit_unit<E>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i64<E>(self, value: i64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_u64<E>(self, value: u64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_i128<E>(self, value: i128) -> Result<Value, E> {
        Ok((value as f64).into())
    }

    fn visit_u128<E>(self, value: u128) -> Result<Value, E> {
        Ok((value as f64).into())
    }

    fn visit_f64<E>(self, value: f64) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_str<E>(self, value: &str) -> Result<Value, E> {
        Ok(value.into())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Value, A::Error> {
        let mut items = Vec::new();
        while let Some(Json(item)) = list.next_element()? {
            items.push(item);
        }
        Ok(items.into())
    }

    fn visit_map<A: MapAccess<'de>>(self, mut object: A) -> Result<Value, A::Error> {
        let mut fields = Map::new();
        while let Some((name, Json(value))) = object.next_entry()? {
            fields.insert(name, value);
        }
        Ok(fields.into())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::node::Node;
    use crate::stream::documents;

    #[test]
    fn both_readers_take_an_integer_of_more_than_64_bits_as_a_float() {
        let text = "ids: [100000000000000000000, -100000000000000000000]";
        let expected = json!({"ids": [1e20, -1e20]});

        assert_eq!(read(text.as_bytes(), Options::default()).unwrap(), expected);

        let node = Node::read(documents(text).last().unwrap()).unwrap();
        assert_eq!(node.to_value(), expected);
    }
}
