//! Tests for importing experiments of other tools, one for each entry of `examples.txt`.

use faultline_scenario::library;
use faultline_scenario::scenario::Scenario;

use super::{Given, onto, read, recognise};

const EXAMPLES: &str = include_str!("examples.txt");

struct Example<'a> {
    shows: &'a str,
    file: &'a str,
    given: Given,
    text: String,
    expected: Vec<&'a str>,
}

fn examples() -> Vec<Example<'static>> {
    let parts = EXAMPLES.split("\n== ").skip(2);
    let example = |part: &'static str| {
        let mut lines = part.lines();
        let shows = lines.next().unwrap();
        let named = lines.next().unwrap().strip_prefix("-- ").unwrap();
        let (file, answers) = named.split_once(" --target ").unwrap_or((named, ""));
        let answers = answers.split(" --target ").filter_map(|answer| answer.rsplit_once('='));
        let targets = answers.map(|(name, who)| (name.to_owned(), who.to_owned())).collect();
        let (expected, text): (Vec<&str>, Vec<&str>) = lines.partition(|line| line.starts_with("=> "));
        let expected = expected.into_iter().map(|line| &line[3..]).collect();
        Example { shows, file, given: Given { targets, ..Given::default() }, text: text.join("\n"), expected }
    };
    parts.map(example).collect()
}

/// Returns all output for a file, and the resulting scenario.
fn output(Example { file, given, text, .. }: &Example<'_>, cluster: &Scenario) -> String {
    let Some(tool) = recognise(file, text) else { return "nobody's file".to_owned() };
    let experiment = read(tool, text, given).unwrap_or_else(|problem| panic!("{problem}\n{text}"));
    let placed = match onto(&experiment, cluster, given) {
        Ok(placed) => placed,
        Err(questions) => {
            let asked = questions.iter().map(|(_, question)| format!("who is `{}`?", question.name));
            return asked.collect::<Vec<_>>().join("\n");
        }
    };
    let written = placed.scenario.to_yaml();
    if let Err(errors) = Scenario::parse("written.yaml", &written) {
        panic!("{errors:?}\n{text}\n{written}");
    }
    let remarks = experiment.steps.iter().flat_map(|step| &step.remarks);
    let remarks = remarks.map(|remark| format!("{}: {}", remark.severity.word(), remark.text));
    let lines = placed.lines.iter().map(|line| format!("{}: {}", line.line, line.text));
    lines.chain(remarks).chain([written]).collect::<Vec<_>>().join("\n")
}

#[test]
fn examples_are_imported_or_skipped_with_a_reason() {
    let cluster = library::find("stretch-cluster").unwrap().scenario().unwrap();
    let mut wrong = Vec::new();
    let examples = examples();
    assert!(examples.len() > 50, "{}", examples.len());
    for example in &examples {
        let output = output(example, &cluster);
        let missing: Vec<&&str> = example.expected.iter().filter(|part| !output.contains(**part)).collect();
        if !missing.is_empty() || example.expected.is_empty() {
            let printed = output.lines().filter(|line| !line.starts_with(' ') || line.contains("- {"));
            let printed = printed.collect::<Vec<_>>().join("\n  ");
            wrong.push(format!("{}: {missing:?} is missing in\n  {printed}", example.shows));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n\n"));
}
