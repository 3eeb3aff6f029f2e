//! Schemas of individual values.

use serde_json::{Map, Value as Json, json};

use crate::expect::Unit;
use crate::fault::{Param, Value};
use crate::units::{self, Pattern};

/// `null` removes a value inherited from the base.
const NULL: &str = "null";

/// A map with these fields and no others.
pub(super) fn object<N: Into<String>>(fields: impl IntoIterator<Item = (N, Json)>) -> Json {
    let properties: Map<String, Json> = fields.into_iter().map(|(name, value)| (name.into(), value)).collect();
    json!({"type": ["object", NULL], "properties": properties, "additionalProperties": false})
}

/// A map with user-defined keys.
pub(super) fn each(value: Json) -> Json {
    json!({"type": ["object", NULL], "additionalProperties": value})
}

/// A single value or a list.
pub(super) fn list(value: Json) -> Json {
    json!({"anyOf": [value.clone(), {"type": "array", "items": value}]})
}

/// A single value. A name may look like a number.
pub(super) fn text(description: &str) -> Json {
    json!({"type": ["string", "number", NULL], "description": description})
}

/// One of these words.
pub(super) fn choice<'a>(words: impl IntoIterator<Item = &'a str>) -> Json {
    // An editor parses a keyword that looks like a number as a number.
    let forms = |word: &'a str| [Some(json!(word)), word.parse::<u64>().ok().map(|number| json!(number))];
    json!({"enum": words.into_iter().flat_map(forms).flatten().collect::<Vec<_>>()})
}

pub(super) fn span() -> Json {
    Value::Span.schema()
}

pub(super) fn whole() -> Json {
    Value::Whole.schema()
}

pub(super) fn yes_or_no() -> Json {
    Value::YesNo.schema()
}

/// The value of a configuration property. A list stands for its items, separated by commas.
pub(super) fn property() -> Json {
    list(json!({"type": ["string", "number", "boolean"]}))
}

/// `low..high`, or one value for both.
pub(super) fn range(of: Value) -> Json {
    let one = of.pattern().unwrap_or_default();
    let types = if matches!(of, Value::Whole) { json!(["string", "integer", NULL]) } else { json!(["string", NULL]) };
    json!({"type": types, "pattern": format!("^({one})( *\\.\\. *({one}))?$"), "description": "One value, or `low..high`"})
}

/// A bound such as `3`, `<= 3`, `>= 3` or `1..3`.
pub(super) fn bound(unit: Unit) -> Json {
    let value = match unit {
        Unit::Count => Value::Whole,
        Unit::Span => Value::Span,
        Unit::Share => Value::Share,
    };
    let one = value.pattern().unwrap_or_default();
    let pattern = format!("^((<=|>=) *)?({one})$|^({one})\\.\\. *({one})$");
    let types = if unit == Unit::Count { json!(["string", "integer", NULL]) } else { json!(["string", NULL]) };
    json!({"type": types, "pattern": pattern, "description": "A bound: `X`, `<= X`, `>= X` or `X..Y`"})
}

impl Value {
    /// Returns a regular expression for the whole value, if the type has a fixed format.
    fn pattern(self) -> Option<String> {
        let of = |pattern: Pattern| Some(units::pattern(pattern));
        match self {
            Self::Span => of(Pattern::Span),
            Self::SignedSpan => Some(format!("[-+]?({})", units::pattern(Pattern::Span))),
            Self::Share => Some("[0-9][0-9_.]* *%".to_owned()),
            Self::Size => of(Pattern::Size),
            Self::Rate => of(Pattern::Rate),
            Self::RateOfBytes => Some(format!("({}) */s", units::pattern(Pattern::Size))),
            Self::Drift => Some("[-+]?[0-9]+ *ppm".to_owned()),
            Self::Whole => Some("-?[0-9_]+".to_owned()),
            _ => None,
        }
    }

    /// Returns an example of the format.
    fn example(self) -> Option<&'static str> {
        match self {
            Self::Span => Some("15ms, 2.5s or 1m30s"),
            Self::SignedSpan => Some("-10s"),
            Self::Share => Some("2.5%"),
            Self::Size => Some("4kB"),
            Self::Rate => Some("100mbit"),
            Self::RateOfBytes => Some("10MB/s"),
            Self::Drift => Some("100ppm"),
            _ => None,
        }
    }

    /// Returns the JSON Schema of this type.
    pub fn schema(self) -> Json {
        match self {
            Self::Spans => range(Self::Span),
            Self::Whole => json!({"type": ["integer", "string", NULL], "pattern": "^-?[0-9_]+$"}),
            Self::YesNo => json!({"enum": [true, false, "true", "false", null]}),
            Self::Text => text("A name or a path"),
            Self::Properties => each(property()),
            Self::Host => text("A host or a keyword"),
            Self::Words(words) => choice(words()),
            Self::List(value) => list(value.schema()),
            Self::Map(params) => object(fields(params)),
            Self::Either(values) => json!({"anyOf": values.iter().map(|value| value.schema()).collect::<Vec<_>>()}),
            _ => {
                let pattern = self.pattern().unwrap_or_default();
                let example = self.example().unwrap_or_default();
                json!({"type": ["string", NULL], "pattern": format!("^({pattern})$"), "description": format!("Such as {example}")})
            }
        }
    }
}

/// Returns each parameter's name and schema.
pub(super) fn fields(params: &'static [Param]) -> impl Iterator<Item = (&'static str, Json)> {
    params.iter().map(|param| (param.name, param.value.schema()))
}
