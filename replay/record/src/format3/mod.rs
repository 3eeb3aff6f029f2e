//! Reads replay files of format 3, which use bincode and have no field or variant names.
//!
//! `types.json` describes their layout, so they stay readable as the types change: the body is decoded to a value with
//! names, which is then deserialised like the current format. `types.json` describes existing files and must never
//! change.

use std::collections::BTreeMap;
use std::fmt;

use ciborium::Value;
use serde::Deserialize;
use serde::de::{DeserializeSeed, Deserializer, EnumAccess, Error, MapAccess, SeqAccess, VariantAccess, Visitor};

const TYPES: &str = include_str!("types.json");
/// Maximum size of a record in bytes, so that a damaged length cannot make the reader allocate without bound.
const LIMIT: usize = 256 << 20;

/// Decodes `body` to a value with names. Also returns the number of bytes read.
///
/// # Errors
/// The body is malformed.
pub(crate) fn read(body: &[u8]) -> Result<(Value, usize), String> {
    let types: Types = serde_json::from_str(TYPES).map_err(|error| format!("types.json: {error}"))?;
    let config = bincode::config::standard().with_limit::<LIMIT>();
    bincode::serde::seed_decode_from_slice(types.seed(&types.root), body, config).map_err(|error| error.to_string())
}

/// `types.json`.
#[derive(Deserialize)]
struct Types {
    root: Shape,
    types: BTreeMap<String, Shape>,
}

impl Types {
    fn seed<'a>(&'a self, shape: &'a Shape) -> Seed<'a> {
        Seed { types: self, shape }
    }
}

/// The serde layout of a type.
#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum Shape {
    Bool,
    U8,
    U16,
    U32,
    U64,
    I32,
    I64,
    Text,
    Unit,
    Option(Box<Shape>),
    List(Box<Shape>),
    Map(Box<(Shape, Shape)>),
    Tuple(Vec<Shape>),
    Struct(Vec<(String, Shape)>),
    Enum(Vec<(String, Shape)>),
    Named(String),
}

/// Reads a value of a shape.
#[derive(Clone, Copy)]
struct Seed<'a> {
    types: &'a Types,
    shape: &'a Shape,
}

impl<'de> DeserializeSeed<'de> for Seed<'_> {
    type Value = Value;

    fn deserialize<D: Deserializer<'de>>(self, from: D) -> Result<Value, D::Error> {
        match self.shape {
            Shape::Bool => bool::deserialize(from).map(Value::from),
            Shape::U8 => u8::deserialize(from).map(Value::from),
            Shape::U16 => u16::deserialize(from).map(Value::from),
            Shape::U32 => u32::deserialize(from).map(Value::from),
            Shape::U64 => u64::deserialize(from).map(Value::from),
            Shape::I32 => i32::deserialize(from).map(Value::from),
            Shape::I64 => i64::deserialize(from).map(Value::from),
            Shape::Text => String::deserialize(from).map(Value::from),
            Shape::Unit => <()>::deserialize(from).map(|()| Value::Null),
            Shape::Option(_) => from.deserialize_option(self),
            Shape::List(_) => from.deserialize_seq(self),
            Shape::Map(_) => from.deserialize_map(self),
            Shape::Tuple(parts) => from.deserialize_tuple(parts.len(), self),
            Shape::Struct(fields) => from.deserialize_tuple(fields.len(), self),
            Shape::Enum(_) => from.deserialize_enum("", &[], self),
            Shape::Named(name) => {
                let shape = self.types.types.get(name).ok_or_else(|| Error::custom(format!("no type `{name}`")))?;
                self.types.seed(shape).deserialize(from)
            }
        }
    }
}

impl<'de> Visitor<'de> for Seed<'_> {
    type Value = Value;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("the type described in types.json")
    }

    fn visit_none<E: Error>(self) -> Result<Value, E> {
        Ok(Value::Null)
    }

    fn visit_some<D: Deserializer<'de>>(self, from: D) -> Result<Value, D::Error> {
        let Shape::Option(some) = self.shape else { return Err(Error::custom("an option")) };
        self.types.seed(some).deserialize(from)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut from: A) -> Result<Value, A::Error> {
        let mut next = |shape| from.next_element_seed(self.types.seed(shape));
        let short = || Error::custom("too few values");
        match self.shape {
            Shape::List(of) => {
                let mut items = Vec::new();
                while let Some(item) = next(of)? {
                    items.push(item);
                }
                Ok(Value::Array(items))
            }
            Shape::Tuple(parts) => {
                let parts = parts.iter().map(|part| next(part)?.ok_or_else(short));
                parts.collect::<Result<_, _>>().map(Value::Array)
            }
            Shape::Struct(fields) => {
                let fields = fields.iter().map(|(name, of)| Ok((name.as_str().into(), next(of)?.ok_or_else(short)?)));
                fields.collect::<Result<_, _>>().map(Value::Map)
            }
            _ => Err(Error::custom("a sequence")),
        }
    }

    fn visit_map<A: MapAccess<'de>>(self, mut from: A) -> Result<Value, A::Error> {
        let Shape::Map(entry) = self.shape else { return Err(Error::custom("a map")) };
        let mut entries = Vec::new();
        while let Some(entry) = from.next_entry_seed(self.types.seed(&entry.0), self.types.seed(&entry.1))? {
            entries.push(entry);
        }
        Ok(Value::Map(entries))
    }

    fn visit_enum<A: EnumAccess<'de>>(self, from: A) -> Result<Value, A::Error> {
        let Shape::Enum(variants) = self.shape else { return Err(Error::custom("a choice")) };
        let (number, variant) = from.variant::<u32>()?;
        let named = variants.get(number as usize);
        let (name, content) = named.ok_or_else(|| Error::custom(format!("variant {number} of {}", variants.len())))?;
        match content {
            Shape::Unit => variant.unit_variant().map(|()| name.as_str().into()),
            // A variant's fields are encoded like a struct or tuple.
            _ => Ok(Value::Map(vec![(name.as_str().into(), variant.newtype_variant_seed(self.types.seed(content))?)])),
        }
    }
}
