//! Filters that select a flow's topics and groups.

use regex_lite::Regex;

use crate::options::OptionValue;

/// Comma-separated names and regular expressions (`DefaultTopicFilter`, `DefaultGroupFilter`). A pattern must match the
/// whole name.
#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
#[serde(transparent)]
pub struct NameFilter(String);

impl NameFilter {
    pub(super) fn new(text: &str) -> Self {
        Self(text.to_owned())
    }

    /// Returns whether `name` matches. An empty filter matches nothing.
    pub fn matches(&self, name: &str) -> bool {
        matches!(self.pattern(), Ok(Some(pattern)) if pattern.is_match(name))
    }

    fn pattern(&self) -> Result<Option<Regex>, regex_lite::Error> {
        let parts: Vec<&str> = self.0.split(',').map(str::trim).filter(|part| !part.is_empty()).collect();
        if parts.is_empty() { Ok(None) } else { Regex::new(&format!("^(?:{})$", parts.join("|"))).map(Some) }
    }
}

impl OptionValue for NameFilter {
    fn parse(text: &str) -> Result<Self, String> {
        let filter = Self(text.trim().to_owned());
        match filter.pattern() {
            Ok(_) => Ok(filter),
            Err(error) => Err(format!("names or regular expressions, separated by commas ({error})")),
        }
    }

    fn show(&self) -> String {
        self.0.clone()
    }
}

#[test]
fn a_name_is_matched_whole() {
    let matches = |text: &str, name: &str| NameFilter::parse(text).unwrap().matches(name);
    assert!(matches("orders, pay.*", "orders") && matches("orders, pay.*", "payments"));
    assert!(!matches("orders, pay.*", "orders-2") && !matches("orders", "my-orders") && !matches("", "orders"));
    let internal = r".*[\-\.]internal, .*\.replica, __.*";
    assert!(matches(internal, "mm2-offsets.A.internal") && matches(internal, "__consumer_offsets"));
    assert!(!matches(internal, "topic-0"));
    assert!(NameFilter::parse("orders(").unwrap_err().starts_with("names or regular expressions"));
}
