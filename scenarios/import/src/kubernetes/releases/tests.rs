//! Tests for ranges of releases, and for the manual's copy of the table.

use super::table::{CHANGES, Product};
use super::{Range, Releases, show};
use crate::properties::release::Named;

#[test]
fn helms_constraints_give_ranges() {
    for (text, expected) in [
        ("26.8.5", "26.8.5 to 26.8.5"),
        ("v0.45.0-rc1", "0.45 to 0.45"),
        ("28.x.x", "28.0 to 28.x"),
        ("~28.1.2", "28.1.2 to 28.1"),
        ("^28.1", "28.1 to 28.x"),
        ("^0.45.1", "0.45.1 to 0.45"),
        (">= 26, < 32.0.0", "26.0 to 31.x"),
    ] {
        let Range { oldest, newest } = Range::parse(text).unwrap_or_else(|| panic!("{text}"));
        assert_eq!(format!("{} to {}", show(oldest), show(newest)), expected, "{text}");
    }
    assert!(!Range::parse(">=26").unwrap().is_bounded());
    for text in ["", "*", "latest", "${VERSION}", "26 || 28", ">30 <20"] {
        assert_eq!(Range::parse(text), None, "{text}");
    }
}

#[test]
fn a_kafka_version_limits_the_operator() {
    for (kafka, expected) in
        [("2.4.0", "0.19 or earlier"), ("3.9.0", "0.45 to 0.47"), ("4.0.0", "0.46 to 0.50"), ("4.2.0", "0.51 or later")]
    {
        let mut releases = Releases::any(Product::Strimzi);
        releases.narrow_to_kafka(&Named::parse(kafka).unwrap());
        assert_eq!(releases.describe(), expected, "{kafka}");
    }
}

#[test]
fn the_manual_has_the_table() {
    let manual = include_str!("../../../../../docs/reference/importers.md");
    let mut rows = Vec::new();
    for (change, source) in CHANGES {
        rows.push(format!("| {} {} | {} | `{source}` |", change.product.name(), show(change.since), change.what));
    }
    let shown = Vec::from_iter(manual.lines().skip_while(|line| !line.starts_with("| since |")).skip(2));
    assert_eq!(shown.split(|line| line.is_empty()).next().unwrap(), rows);

    for product in [Product::Strimzi, Product::Bitnami] {
        let checked = format!("{} {}", product.name(), Releases::any(product).checked());
        assert!(manual.contains(&checked), "{checked}");
    }
}
