//! The output of `echo` and `printf`.

use faultline_shell::is_known;

/// Returns the output of `echo`. If `is_posix` is set, escapes are interpreted even without `-e`, as in `dash`.
pub(super) fn echo(arguments: &[String], is_posix: bool) -> String {
    let is_flags = |word: &&String| {
        word.strip_prefix('-').is_some_and(|flags| !flags.is_empty() && flags.chars().all(|c| "neE".contains(c)))
    };
    let (flags, words) = arguments.split_at(arguments.iter().take_while(is_flags).count());
    let flags = flags.concat();
    let text = words.join(" ") + if flags.contains('n') { "" } else { "\n" };
    if is_posix || flags.rfind('e') > flags.rfind('E') { unescaped(&text) } else { text }
}

/// Returns the output of `printf`, which reuses the format until the values are consumed. Returns `None` for a
/// conversion that is not supported.
pub(super) fn printf(format: &str, values: &[String]) -> Option<String> {
    let mut text = String::new();
    let mut values = values.iter().map(String::as_str);
    loop {
        let left = values.len();
        let mut rest = format;
        while let Some((before, after)) = rest.split_once('%') {
            text.push_str(&unescaped(before));
            let (width, after) = after.split_at(after.find(|c: char| !c.is_ascii_digit() && c != '-')?);
            let conversion = after.chars().next()?;
            let value = match conversion {
                '%' => "%".to_owned(),
                's' => values.next().unwrap_or_default().to_owned(),
                'b' => unescaped(values.next().unwrap_or_default()),
                'd' | 'i' => match values.next().unwrap_or("0") {
                    value if !is_known(value) => value.to_owned(),
                    // A leading zero means octal.
                    value => value.parse::<i64>().ok().map(|number| number.to_string()).filter(|it| it == value)?,
                },
                _ => return None,
            };
            text.push_str(&padded(&value, width)?);
            rest = &after[1..];
        }
        text.push_str(&unescaped(rest));
        if values.len() == 0 || values.len() == left {
            return Some(text);
        }
    }
}

/// Pads a value to a width such as `8`, `-8` or `02`.
fn padded(value: &str, width: &str) -> Option<String> {
    if width.is_empty() {
        return Some(value.to_owned());
    }
    let size = usize::from(width.trim_start_matches('-').parse::<u8>().ok()?);
    Some(match width.chars().next() {
        Some('-') => format!("{value:<size$}"),
        Some('0') => format!("{value:0>size$}"),
        _ => format!("{value:>size$}"),
    })
}

/// Interprets the backslash escapes of `echo -e` and `printf`.
fn unescaped(text: &str) -> String {
    let mut plain = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('\\') {
        plain.push_str(before);
        let mut chars = after.chars();
        match chars.next() {
            Some('c') => return plain,
            Some(sign @ ('x' | '0')) => {
                let (radix, max_digits) = if sign == 'x' { (16, 2) } else { (8, 3) };
                let length = chars.clone().take(max_digits).take_while(|c| c.is_digit(radix)).count();
                let (digits, after) = chars.as_str().split_at(length);
                plain.push(u8::from_str_radix(digits, radix).map_or('\0', char::from));
                rest = after;
            }
            other => {
                match other {
                    Some('n') => plain.push('\n'),
                    Some('t') => plain.push('\t'),
                    Some('r') => plain.push('\r'),
                    Some('\\') => plain.push('\\'),
                    other => plain.extend(['\\'].into_iter().chain(other)),
                }
                rest = chars.as_str();
            }
        }
    }
    plain + rest
}
