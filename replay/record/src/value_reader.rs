//! Deserialises a parsed CBOR value.
//!
//! ciborium's own deserialisers inline their parsing into the reader of every stored type, which was 60 % of this
//! crate's machine code. Here each method only calls one method of its visitor.

use ciborium::Value;
use serde::de::value::Error;
use serde::de::{self, DeserializeSeed, Deserializer, Error as _, Visitor};

/// A deserialiser of one value.
#[derive(Clone, Copy)]
pub(crate) struct ValueReader<'de>(pub(crate) &'de Value);

/// The names of a struct's fields, or of an enum's variants.
type Names = &'static [&'static str];

fn expected(what: &str) -> Error {
    Error::custom(format_args!("invalid type: expected {what}"))
}

impl<'de> Deserializer<'de> for ValueReader<'de> {
    type Error = Error;

    fn is_human_readable(&self) -> bool {
        false
    }

    fn deserialize_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        match self.0 {
            Value::Integer(number) => match (u64::try_from(*number), i64::try_from(*number)) {
                (Ok(number), _) => visitor.visit_u64(number),
                (_, Ok(number)) => visitor.visit_i64(number),
                _ => Err(expected("an integer of 64 bits")),
            },
            Value::Bytes(bytes) => visitor.visit_bytes(bytes),
            Value::Float(number) => visitor.visit_f64(*number),
            Value::Text(text) => visitor.visit_str(text),
            Value::Bool(flag) => visitor.visit_bool(*flag),
            Value::Null => visitor.visit_unit(),
            Value::Array(items) => visitor.visit_seq(Items(items)),
            Value::Map(entries) => visitor.visit_map(Entries(entries)),
            _ => Err(expected("a value without a tag")),
        }
    }

    /// A later build may store anything in a field that this one does not know.
    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_unit()
    }

    // CBOR stores an integer of more than 64 bits as tagged bytes, which ciborium decodes.
    fn deserialize_u128<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_u128(self.0.deserialized().map_err(Error::custom)?)
    }

    fn deserialize_i128<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_i128(self.0.deserialized().map_err(Error::custom)?)
    }

    fn deserialize_identifier<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let Value::Text(text) = self.0 else { return Err(expected("a name")) };
        visitor.visit_str(text)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.0.is_null() { visitor.visit_none() } else { visitor.visit_some(self) }
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let Value::Array(items) = self.0 else { return Err(expected("an array")) };
        visitor.visit_seq(Items(items))
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(self, _: &str, _: usize, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let Value::Map(entries) = self.0 else { return Err(expected("a map")) };
        visitor.visit_map(Entries(entries))
    }

    fn deserialize_struct<V: Visitor<'de>>(self, _: &str, _: Names, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_map(visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(self, _: &str, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_enum<V: Visitor<'de>>(self, _: &str, _: Names, visitor: V) -> Result<V::Value, Error> {
        visitor.visit_enum(self)
    }

    serde::forward_to_deserialize_any! {
        bool i8 i16 i32 i64 u8 u16 u32 u64 f32 f64 char str string bytes byte_buf unit unit_struct
    }
}

/// The unread items of an array.
struct Items<'de>(&'de [Value]);

impl<'de> de::SeqAccess<'de> for Items<'de> {
    type Error = Error;

    fn next_element_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        let Some(item) = self.0.split_off_first() else { return Ok(None) };
        seed.deserialize(ValueReader(item)).map(Some)
    }
}

/// The unread entries of a map.
struct Entries<'de>(&'de [(Value, Value)]);

impl<'de> de::MapAccess<'de> for Entries<'de> {
    type Error = Error;

    fn next_key_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<Option<S::Value>, Error> {
        let Some((key, _)) = self.0.first() else { return Ok(None) };
        seed.deserialize(ValueReader(key)).map(Some)
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, Error> {
        let Some((_, value)) = self.0.split_off_first() else { return Err(expected("a value")) };
        seed.deserialize(ValueReader(value))
    }
}

impl<'de> de::EnumAccess<'de> for ValueReader<'de> {
    type Error = Error;
    type Variant = Self;

    /// A variant is its name, or a map from its name to its content.
    fn variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<(S::Value, Self), Error> {
        let (name, content) = match self.0 {
            Value::Map(entries) if entries.len() == 1 => (&entries[0].0, &entries[0].1),
            name => (name, &Value::Null),
        };
        Ok((seed.deserialize(ValueReader(name))?, ValueReader(content)))
    }
}

impl<'de> de::VariantAccess<'de> for ValueReader<'de> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        if self.0.is_null() { Ok(()) } else { Err(expected("a variant without content")) }
    }

    fn newtype_variant_seed<S: DeserializeSeed<'de>>(self, seed: S) -> Result<S::Value, Error> {
        seed.deserialize(self)
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_seq(visitor)
    }

    fn struct_variant<V: Visitor<'de>>(self, _: Names, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_map(visitor)
    }
}

#[test]
fn it_reads_what_ciborium_writes() {
    use serde::{Deserialize, Serialize};

    #[derive(Debug, PartialEq, Serialize, Deserialize)]
    enum Shape {
        Unit,
        Newtype(Option<u128>),
        Tuple(i64, char),
        Struct { map: std::collections::BTreeMap<u8, String> },
    }
    let map = [(1, "one".to_owned())].into();
    let shapes = vec![
        Shape::Unit,
        Shape::Newtype(None),
        Shape::Newtype(Some(u128::MAX)),
        Shape::Tuple(-1, 'x'),
        Shape::Struct { map },
    ];
    let value = Value::serialized(&shapes).unwrap();
    assert_eq!(Vec::<Shape>::deserialize(ValueReader(&value)).unwrap(), shapes);
    assert_eq!(Shape::deserialize(ValueReader(&value)).unwrap_err().to_string(), "invalid type: expected a name");
}
