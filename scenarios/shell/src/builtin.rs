//! Built-in commands that only affect the evaluator, and `seq`, which loops depend on.

use super::{Interpreter, Jump, Status, arithmetic, braces, capped, command, expand, is_known, is_name, variables};

/// Runs a built-in command. Returns `None` if `name` is not one.
pub fn run(shell: &mut impl Interpreter, name: &str, arguments: &[String]) -> Option<Status> {
    let count = arguments.first().and_then(|word| word.parse::<usize>().ok()).unwrap_or(1);
    let state = shell.state();
    match name {
        "true" | ":" => {}
        "false" => return Some(Some(false)),
        "exit" | "return" => {
            state.jump = Some(if name == "exit" { Jump::Exit } else { Jump::Return });
            return Some(arguments.first().map_or(Some(true), |code| is_known(code).then(|| code == "0")));
        }
        "break" | "continue" if state.loops == 0 => {}
        "break" => state.jump = Some(Jump::Break(count.clamp(1, state.loops))),
        "continue" => state.jump = Some(Jump::Continue(count.clamp(1, state.loops))),
        // Unlike in bash, shifting too far empties the list, so that a loop over options ends.
        "shift" => state.arguments.iter_mut().for_each(|all| drop(all.drain(..count.min(all.len())))),
        "unset" if arguments.iter().any(|word| word == "-f") => {}
        "unset" => arguments.iter().for_each(|target| command::unset(shell, target)),
        "let" => {
            let last = arguments.iter().fold(None, |_, text| arithmetic::evaluate_expanded(shell, text));
            return Some(last.map(|value| value != 0));
        }
        "getopts" => return Some(getopts(shell, arguments)),
        _ => return None,
    }
    Some(Some(true))
}

/// Runs `getopts LETTERS NAME`. Options must be separate words.
fn getopts(shell: &mut impl Interpreter, words: &[String]) -> Status {
    let [letters, name] = words else { return None };
    let state = shell.state();
    let at: usize = state.variables.get("OPTIND").and_then(|text| text.parse().ok()).unwrap_or(1).max(1);
    let arguments = state.arguments.as_ref()?;
    let option = arguments.get(at - 1).and_then(|word| word.strip_prefix('-')).filter(|word| *word != "-");
    let Some(letter) = option.and_then(|word| word.chars().next()) else {
        variables::set(shell, "OPTIND", at.to_string());
        return Some(false);
    };
    let inline = option.map_or("", |word| &word[letter.len_utf8()..]).to_owned();
    let after = letters.trim_start_matches(':').split_once(letter).map(|(_, after)| after);
    let (value, next) = match (after.is_some_and(|after| after.starts_with(':')), inline.is_empty()) {
        (true, true) => (arguments.get(at).cloned().unwrap_or_default(), at + 2),
        (true, false) => (inline, at + 1),
        (false, _) => (String::new(), at + 1),
    };
    let found = if after.is_some() { letter.to_string() } else { "?".to_owned() };
    for (name, value) in [(name.as_str(), found), ("OPTARG", value), ("OPTIND", next.to_string())] {
        variables::set(shell, name, value);
    }
    Some(true)
}

/// Runs `read`, `mapfile` or `readarray`. Without `input`, the variables become unknown.
pub fn read(shell: &mut impl Interpreter, command: &str, arguments: &[String], input: Option<&str>) {
    let mut names = Vec::new();
    let mut flags = String::new();
    let mut words = arguments.iter();
    while let Some(word) = words.next() {
        if let Some(letters) = word.strip_prefix('-') {
            flags.extend(letters.chars().take_while(char::is_ascii_alphabetic));
            if letters.ends_with(['p', 'n', 'N', 'd', 'u']) || command == "read" && letters.ends_with('t') {
                words.next();
            }
        } else if is_name(word) {
            names.push(word.as_str());
        }
    }
    let Some(input) = input else { return names.iter().for_each(|name| shell.state().variables.unset(name)) };
    let Some((last, others)) = names.split_last() else { return };
    if command != "read" {
        return variables::set_array(shell, last, input.lines().map(str::to_owned));
    }
    let separators = expand::separators(shell);
    let line = if flags.contains('d') { input } else { input.lines().next().unwrap_or_default() };
    let mut rest = line.trim_matches(|c: char| c.is_whitespace() && separators.contains(c));
    let next = |rest: &mut &str| {
        let (field, _, after) = expand::next_field(rest, &separators);
        *rest = after;
        field.to_owned()
    };
    if flags.contains('a') {
        return variables::set_array(shell, last, std::iter::from_fn(|| (!rest.is_empty()).then(|| next(&mut rest))));
    }
    others.iter().for_each(|name| variables::set(shell, name, next(&mut rest)));
    // The last variable takes the rest of the line. A delimiter after a single field is dropped.
    let (field, _, after) = expand::next_field(rest, &separators);
    variables::set(shell, last, if after.is_empty() { field } else { rest }.to_owned());
}

/// Returns the output of `seq [FIRST [STEP]] LAST`, if all arguments are integers.
pub fn seq<I: Interpreter>(shell: &mut I, arguments: &[impl AsRef<str>]) -> Option<String> {
    let numbers: Vec<i64> = arguments.iter().map(|word| word.as_ref().parse().ok()).collect::<Option<_>>()?;
    let numbers = match numbers[..] {
        [last] => braces::numbers(1, 1, last),
        [first, last] => braces::numbers(first, 1, last),
        [first, step, last] => braces::numbers(first, step, last),
        _ => return None,
    };
    Some(capped(shell, numbers.map(|number| number.to_string()), I::MAX_ELEMENTS).join("\n"))
}
