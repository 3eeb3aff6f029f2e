//! The guide's first test compiles, and finds the missing timeout.

include!("listing.rs");

#[test]
fn the_listing_is_that_of_the_guide() {
    let guide = include_str!("../../../../docs/guides/guests.md");
    for line in include_str!("listing.rs").lines().filter(|line| !line.starts_with("#[should_panic")) {
        assert!(guide.contains(line), "the guide lacks: {line}");
    }
}
