//! The version numbers by which package managers tell releases apart.

const CHANGELOG: &str = include_str!("../../../CHANGELOG.md");

/// `pip install --upgrade` keeps a wheel whose version is unchanged. The wheel takes its version from the package `sim`.
#[test]
fn the_program_and_the_wheel_have_the_version_of_the_first_heading_of_the_changelog() {
    let heading = CHANGELOG.lines().find_map(|line| line.strip_prefix("## ")).unwrap();
    let version = heading.split(' ').next().unwrap();
    assert_eq!(faultline_report::VERSION.split(' ').next(), Some(version));

    assert!(include_str!("../../../sim/Cargo.toml").contains("\nversion.workspace = true\n"));
    assert!(include_str!("../../../pyproject.toml").contains("\ndynamic = [\"version\"]\n"));
}

/// Users install the fixture from a checkout, so a build finds only the version that the checkout declares.
#[test]
fn the_junit_fixture_keeps_its_released_coordinates() {
    let pom = include_str!("../../../sim/fixtures/junit/pom.xml");
    for element in ["<groupId>faultline<", "<artifactId>faultline-junit<", "<version>0.1.0<"] {
        assert!(pom.contains(&format!("\n  {element}")), "{element}");
    }
}
