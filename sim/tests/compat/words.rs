//! Keys of scenario files, and the names of invariants, known bugs and scenarios that scripts and CI recipes use.

use super::{data, missing, run, temp_dir_with};

#[test]
fn each_word_and_option_of_a_scenario_file_is_understood() {
    let dir = temp_dir_with(&["words.yaml", "options.yaml"]);
    let (status, printed) = run(dir.path(), &["scenarios", "check", "words.yaml", "options.yaml"]);
    assert_eq!(status, Some(0), "{printed}");
}

#[test]
fn every_name_is_still_there() {
    for (list, names) in [("laws", "laws"), ("defects list", "defects"), ("scenarios list", "scenarios")] {
        let names = std::fs::read_to_string(data("names").join(names).with_extension("txt")).expect("it can be read");
        let (status, printed) = run(temp_dir_with(&[]).path(), &list.split(' ').collect::<Vec<_>>());
        assert_eq!(status, Some(0), "{printed}");
        assert_eq!(missing(names.split_whitespace(), &printed), [""; 0], "`sim {list}` lacks these");
    }
}

/// Users start their own files with `sim scenarios show X > mine.yaml`.
#[test]
fn a_printed_scenario_can_be_parsed_again() {
    let dir = temp_dir_with(&[]);
    let (status, shown) = run(dir.path(), &["scenarios", "show", "stretch-cluster"]);
    assert_eq!(status, Some(0), "{shown}");
    assert!(shown.starts_with("name: stretch-cluster\n"), "{shown}");
    std::fs::write(dir.path().join("mine.yaml"), shown).expect("a file can be written");
    let (status, printed) = run(dir.path(), &["scenarios", "check", "mine.yaml"]);
    assert_eq!(status, Some(0), "{printed}");
}
