//! Splits a shell script into words and operators, each with its line number.
//!
//! A strict grammar would reject a whole file for one bad line. This lexer accepts almost anything; only an
//! unterminated quote or bracket, or too many tokens, is an error.

use super::placeholder;

/// Maximum number of tokens in a script.
const MAX_TOKENS: usize = 500_000;

/// A word or an operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Token {
    /// Line number in the script.
    pub line: usize,
    /// The word or operator.
    pub kind: Kind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
/// The content of a [`Token`].
pub enum Kind {
    /// A word, as a sequence of parts.
    Word(Vec<Part>),
    /// `;`, `;;`, `&`, `&&`, `|`, `||`, `(` or `)`. A newline becomes `;`.
    Operator(&'static str),
}

/// A part of a word.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Part {
    /// Literal text, and whether it is quoted.
    Text(String, bool),
    /// `$NAME` or `${NAME:-default}`.
    Variable {
        /// The variable's name.
        name: String,
        /// The text after the name, such as `:-default`.
        rest: String,
        /// Whether the expansion is quoted.
        quoted: bool,
    },
    /// `$(command)`, and whether it is quoted.
    Command(String, bool),
    /// `$((1 + 2))`.
    Arithmetic(String),
    /// The elements of `NAME=(a b)`. Only the parser produces this.
    Array(Vec<Vec<Part>>),
}

/// The line and the message of a lexical error.
pub type LexError = (usize, String);

/// The operator of a redirection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Redirection {
    /// `> file`.
    Write,
    /// `>> file`.
    Append,
    /// `< file`.
    Read,
    /// `<> file`.
    Update,
    /// `>&2` or `<&3`.
    Duplicate,
    /// `<<END`, whose text is expanded.
    Document,
    /// `<<'END'`, whose text is literal.
    Literal,
    /// `<<< word`.
    Word,
}

impl Redirection {
    const SIGNS: [(&str, Self); 9] = [
        (">", Self::Write),
        (">>", Self::Append),
        ("<", Self::Read),
        ("<>", Self::Update),
        (">&", Self::Duplicate),
        ("<&", Self::Duplicate),
        ("<<", Self::Document),
        ("<<'", Self::Literal),
        ("<<<", Self::Word),
    ];

    /// Returns the file descriptor and the operator, if a word from [`tokens_with_files`] starts a redirection. The
    /// next word is its operand.
    pub fn of(word: &[Part]) -> Option<(u32, Self)> {
        let mut chars = super::command::literal(word)?.chars();
        let descriptor = chars.next()?.to_digit(10)?;
        Self::SIGNS.iter().find(|(sign, _)| *sign == chars.as_str()).map(|(_, operator)| (descriptor, *operator))
    }
}

/// Tokenises a script that starts at `line`. An output redirection becomes `>` and the file name; an input file is
/// dropped.
pub fn tokens(text: &str, line: usize) -> Result<Vec<Token>, LexError> {
    read(text, line, false)
}

/// Like [`tokens`], but keeps each [`Redirection`] whole, for callers that track the contents of files.
pub fn tokens_with_files(text: &str, line: usize) -> Result<Vec<Token>, LexError> {
    read(text, line, true)
}

fn read(text: &str, line: usize, keeps_redirections: bool) -> Result<Vec<Token>, LexError> {
    let mut lexer = Lexer { line, keeps_redirections, ..Lexer::new(text) };
    lexer.run()?;
    Ok(lexer.tokens)
}

/// Reads a text in which only `$`, `` ` `` and `\` are special, as in a here-document.
pub(super) fn template(text: &str) -> Result<Vec<Part>, LexError> {
    let mut parts = Vec::new();
    Lexer::new(text).quoted(1, None, &mut parts)?;
    Ok(parts)
}

/// Reads the word inside `${name:-word}`, in which blanks and operators are ordinary characters.
pub(super) fn operand(text: &str) -> Vec<Part> {
    Lexer::new(text).parts(false).unwrap_or_else(|_| vec![Part::Text(text.to_owned(), true)])
}

/// A here-document whose text starts on the next line.
struct Heredoc {
    delimiter: String,
    /// Index of the token that receives the text.
    token: usize,
    /// Whether the operator is `<<-`.
    strips_tabs: bool,
}

#[derive(Default)]
struct Lexer {
    chars: Vec<char>,
    at: usize,
    line: usize,
    tokens: Vec<Token>,
    heredocs: Vec<Heredoc>,
    keeps_redirections: bool,
    /// Whether the position is inside `[[ ... ]]`, where operators are words.
    in_test: bool,
}

impl Lexer {
    fn new(text: &str) -> Self {
        Self { chars: text.chars().filter(|c| *c != '\r').collect(), ..Self::default() }
    }

    /// Returns the last token if it is an unquoted literal.
    fn last_literal(&self) -> Option<&str> {
        let Kind::Word(parts) = &self.tokens.last()?.kind else { return None };
        super::command::literal(parts)
    }

    fn peek(&self, ahead: usize) -> Option<char> {
        self.chars.get(self.at + ahead).copied()
    }

    fn next(&mut self) -> Option<char> {
        let c = self.peek(0)?;
        self.at += 1;
        self.line += usize::from(c == '\n');
        Some(c)
    }

    fn run(&mut self) -> Result<(), LexError> {
        while let Some(c) = self.peek(0) {
            if self.tokens.len() > MAX_TOKENS {
                return Err((self.line, format!("the script has more than {MAX_TOKENS} words")));
            }
            match self.last_literal() {
                Some("[[") => self.in_test = true,
                Some("]]") => self.in_test = false,
                _ => {}
            }
            match c {
                '\n' if self.in_test && matches!(self.last_literal(), Some("&&" | "||" | "[[")) => drop(self.next()),
                '&' | '|' | '(' | ')' | '<' | '>'
                    if self.in_test && placeholder::length(&self.chars[self.at..]).is_none() =>
                {
                    let length = if "&|".contains(c) && self.peek(1) == Some(c) { 2 } else { 1 };
                    let text = (0..length).filter_map(|_| self.next()).collect();
                    self.tokens.push(Token { line: self.line, kind: Kind::Word(vec![Part::Text(text, false)]) });
                }
                '\n' => {
                    self.in_test = false;
                    let line = self.line;
                    self.next();
                    self.tokens.push(Token { line, kind: Kind::Operator(";") });
                    self.take_heredocs();
                }
                c if c.is_whitespace() => drop(self.next()),
                '\\' if self.peek(1) == Some('\n') => {
                    self.next();
                    self.next();
                }
                '#' => {
                    while self.peek(0).is_some_and(|c| c != '\n') {
                        self.next();
                    }
                }
                '<' if placeholder::length(&self.chars[self.at..]).is_some() => self.word()?,
                '<' | '>' if self.keeps_redirections && self.peek(1) == Some('(') => self.process_substitution()?,
                '<' | '>' if self.keeps_redirections => self.whole_redirection()?,
                '<' | '>' => self.redirection()?,
                '(' if self.peek(1) == Some('(') => self.arithmetic()?,
                ';' | '&' | '|' | '(' | ')' => self.operator(),
                _ => self.word()?,
            }
        }
        Ok(())
    }

    /// Reads `((i++))`, or the head of an arithmetic `for`.
    fn arithmetic(&mut self) -> Result<(), LexError> {
        let line = self.line;
        self.next();
        let inner = self.until_closed(line)?;
        let sum = inner.strip_prefix('(').and_then(|rest| rest.strip_suffix(')')).unwrap_or(&inner).to_owned();
        self.tokens.push(Token { line, kind: Kind::Word(vec![Part::Arithmetic(sum)]) });
        Ok(())
    }

    fn operator(&mut self) {
        let line = self.line;
        self.in_test = false;
        let (first, second) = (self.next(), self.peek(0));
        let kind = match (first, second) {
            (Some(';'), Some(';')) => ";;",
            (Some('&'), Some('&')) => "&&",
            (Some('|'), Some('|')) => "||",
            // `&>file`
            (Some('&'), Some('>')) => return,
            (Some(';'), _) => ";",
            (Some('&'), _) => "&",
            (Some('|'), _) => "|",
            (Some('('), _) => "(",
            _ => ")",
        };
        if kind.len() == 2 {
            self.next();
        }
        self.tokens.push(Token { line, kind: Kind::Operator(kind) });
    }

    /// Takes back the file descriptor of a redirection, which has already been read as a word.
    fn descriptor(&mut self) -> Option<char> {
        let digit = self.chars.get(self.at.checked_sub(1)?).copied().filter(char::is_ascii_digit)?;
        self.last_literal().filter(|word| word.len() == 1)?;
        self.tokens.pop();
        Some(digit)
    }

    /// Reads a redirection as two words: its descriptor and operator, and its operand.
    fn whole_redirection(&mut self) -> Result<(), LexError> {
        let line = self.line;
        let descriptor = self.descriptor().unwrap_or(if self.peek(0) == Some('<') { '0' } else { '1' });
        let is_next = |sign: &&str| sign.chars().enumerate().all(|(ahead, c)| self.peek(ahead) == Some(c));
        let written = ["<<<", "<<-", "<<", "<>", "<&", "<", ">>", ">&", ">|"].into_iter().find(is_next).unwrap_or(">");
        self.at += written.len();
        while self.peek(0).is_some_and(|c| c == ' ' || c == '\t')
            || (self.peek(0), self.peek(1)) == (Some('\\'), Some('\n'))
        {
            if self.next() == Some('\\') {
                self.next();
            }
        }

        if self.peek(0).is_some_and(|c| "<>".contains(c)) && self.peek(1) == Some('(') {
            self.process_substitution()?;
        } else {
            self.word()?;
        }
        let operand = self.tokens.pop().expect("a word has just been read");

        let mut sign = written.trim_end_matches(['-', '|']);
        if sign == "<<" {
            let is_quoted = |part: &Part| matches!(part, Part::Text(_, true));
            if matches!(&operand.kind, Kind::Word(parts) if parts.iter().any(is_quoted)) {
                sign = "<<'";
            }
            let delimiter = plain(&operand).unwrap_or_default();
            self.heredocs.push(Heredoc { delimiter, token: self.tokens.len() + 1, strips_tabs: written == "<<-" });
        }
        let sign = Kind::Word(vec![Part::Text(format!("{descriptor}{sign}"), false)]);
        self.tokens.extend([Token { line, kind: sign }, operand]);
        Ok(())
    }

    /// Reads `<(command)` or `>(command)` as a command substitution that runs the command and prints a file name.
    fn process_substitution(&mut self) -> Result<(), LexError> {
        let line = self.line;
        let file = format!("/tmp/process.{}", self.at);
        let is_input = self.next() == Some('<');
        self.next();
        let command = self.until_closed(line)?;
        let command = if is_input {
            format!("{{ {command}\n}} > {file}; echo {file}")
        } else {
            // Nothing writes this file, so the command's input is unknown.
            format!("{{ {command}\n}} < {file} > /dev/null; echo /dev/null")
        };
        self.tokens.push(Token { line, kind: Kind::Word(vec![Part::Command(command, true)]) });
        Ok(())
    }

    /// Reads a redirection such as `> file`, `2>&1` or `<<EOF`.
    fn redirection(&mut self) -> Result<(), LexError> {
        self.descriptor();
        let line = self.line;
        let first = self.next();
        let mut signs = 1;
        while self.peek(0).is_some_and(|c| "<>&|-".contains(c)) {
            signs += usize::from(self.peek(0) == first);
            self.next();
        }
        while self.peek(0).is_some_and(|c| c == ' ' || c == '\t') {
            self.next();
        }
        if self.peek(0).is_none_or(|c| "\n;)".contains(c)) {
            return Ok(());
        }
        if self.peek(0) == Some('(') {
            // `< <(command)`: the output matters only if it is read into a variable.
            self.next();
            let command = self.until_closed(line)?;
            if self.is_reading() {
                self.here_string(line, vec![Part::Command(command, true)]);
            }
            return Ok(());
        }
        let count = self.tokens.len();
        self.word()?;
        let target = self.tokens.split_off(count);
        let sign = |text: &str| Token { line, kind: Kind::Word(vec![Part::Text(text.to_owned(), false)]) };
        match (first, signs) {
            (Some('<'), 2) => {
                let delimiter = target.first().and_then(plain).unwrap_or_default();
                self.heredocs.push(Heredoc { delimiter, token: self.tokens.len() + 1, strips_tabs: false });
                let text =
                    |text: &str| Token { line: line + 1, kind: Kind::Word(vec![Part::Text(text.to_owned(), true)]) };
                self.tokens.extend([text("<<"), text("")]);
            }
            (Some('<'), 3) if self.is_reading() => {
                if let Some(Token { kind: Kind::Word(parts), .. }) = target.into_iter().next() {
                    self.here_string(line, parts);
                }
            }
            (Some('>'), _) => {
                self.tokens.push(sign(">"));
                self.tokens.extend(target);
            }
            _ => {}
        }
        Ok(())
    }

    /// Returns whether the current command reads its input into variables.
    fn is_reading(&self) -> bool {
        let command = self.tokens.iter().rev().take_while(|token| matches!(token.kind, Kind::Word(_)));
        command.filter_map(plain).any(|word| matches!(word.as_str(), "read" | "mapfile" | "readarray"))
    }

    /// Emits `<<< text` as two words.
    fn here_string(&mut self, line: usize, text: Vec<Part>) {
        let sign = Kind::Word(vec![Part::Text("<<<".to_owned(), true)]);
        self.tokens.extend([Token { line, kind: sign }, Token { line, kind: Kind::Word(text) }]);
    }

    /// Reads the here-documents that the previous line opened.
    fn take_heredocs(&mut self) {
        for Heredoc { delimiter, token, strips_tabs } in std::mem::take(&mut self.heredocs) {
            let mut all = String::new();
            while self.peek(0).is_some() {
                let mut line = String::new();
                while let Some(c) = self.next().filter(|c| *c != '\n') {
                    line.push(c);
                }
                // Scripts that are copied from documents are often indented as a whole, delimiters included.
                if line.trim() == delimiter {
                    break;
                }
                all.push_str(if strips_tabs { line.trim_start_matches('\t') } else { &line });
                all.push('\n');
            }
            if let Some(Token { kind: Kind::Word(parts), .. }) = self.tokens.get_mut(token) {
                *parts = vec![Part::Text(all, true)];
            }
        }
    }

    fn word(&mut self) -> Result<(), LexError> {
        let line = self.line;
        let parts = self.parts(true)?;
        self.tokens.push(Token { line, kind: Kind::Word(parts) });
        Ok(())
    }

    /// Reads up to the next blank or operator if `is_delimited`, or else to the end of the input.
    fn parts(&mut self, is_delimited: bool) -> Result<Vec<Part>, LexError> {
        let line = self.line;
        let mut parts: Vec<Part> = Vec::new();
        let mut text = String::new();
        let flush = |text: &mut String, parts: &mut Vec<Part>, quoted: bool| {
            if !text.is_empty() || quoted {
                parts.push(Part::Text(std::mem::take(text), quoted));
            }
        };
        while let Some(c) = self.peek(0) {
            match c {
                '\'' => {
                    flush(&mut text, &mut parts, false);
                    self.next();
                    loop {
                        match self.next() {
                            Some('\'') => break,
                            Some(c) => text.push(c),
                            None => return Err((line, "the single quote that starts here is never closed".to_owned())),
                        }
                    }
                    flush(&mut text, &mut parts, true);
                }
                '"' => {
                    flush(&mut text, &mut parts, false);
                    self.next();
                    self.quoted(line, Some('"'), &mut parts)?;
                }
                '$' if self.peek(1) == Some('\'') => {
                    flush(&mut text, &mut parts, false);
                    self.at += 2;
                    parts.push(Part::Text(self.ansi_quoted(line)?, true));
                }
                '$' => {
                    flush(&mut text, &mut parts, false);
                    parts.push(self.dollar(line, false)?);
                }
                '`' => {
                    flush(&mut text, &mut parts, false);
                    parts.push(self.backquoted(line, false)?);
                }
                '\\' => {
                    self.next();
                    match self.next() {
                        Some('\n') | None => {}
                        Some(c) => {
                            flush(&mut text, &mut parts, false);
                            parts.push(Part::Text(c.to_string(), true));
                        }
                    }
                }
                '<' if placeholder::length(&self.chars[self.at..]).is_some() => {
                    let length = placeholder::length(&self.chars[self.at..]).unwrap_or_default();
                    text.extend(&self.chars[self.at..self.at + length]);
                    self.at += length;
                }
                c if is_delimited && (c.is_whitespace() || ";&|<>()".contains(c)) => break,
                c => {
                    self.next();
                    text.push(c);
                }
            }
        }
        flush(&mut text, &mut parts, false);
        Ok(parts)
    }

    /// Reads the rest of `$'...'`.
    fn ansi_quoted(&mut self, line: usize) -> Result<String, LexError> {
        let mut text = String::new();
        loop {
            match self.next() {
                None => return Err((line, "the single quote that starts here is never closed".to_owned())),
                Some('\'') => return Ok(text),
                Some('\\') => match self.next() {
                    Some('n') => text.push('\n'),
                    Some('t') => text.push('\t'),
                    Some('r') => text.push('\r'),
                    Some(c @ ('\\' | '\'' | '"')) => text.push(c),
                    Some(first @ '0'..='7') => {
                        let mut code = first.to_digit(8).unwrap_or_default();
                        for _ in 0..2 {
                            let Some(digit) = self.peek(0).and_then(|c| c.to_digit(8)) else { break };
                            code = code * 8 + digit;
                            self.next();
                        }
                        text.extend(char::from_u32(code));
                    }
                    other => text.extend(['\\'].into_iter().chain(other)),
                },
                Some(c) => text.push(c),
            }
        }
    }

    /// Reads quoted text with expansions, up to `end`. `None` is the end of the input.
    fn quoted(&mut self, line: usize, end: Option<char>, parts: &mut Vec<Part>) -> Result<(), LexError> {
        let mut text = String::new();
        loop {
            match self.peek(0) {
                next if next == end => {
                    self.next();
                    parts.push(Part::Text(text, true));
                    return Ok(());
                }
                None => return Err((line, "the double quote that starts here is never closed".to_owned())),
                Some(c @ ('$' | '`')) => {
                    parts.push(Part::Text(std::mem::take(&mut text), true));
                    parts.push(if c == '$' { self.dollar(line, true)? } else { self.backquoted(line, true)? });
                }
                Some('\\') if self.peek(1).is_some_and(|c| Some(c) == end || "\\$`\n".contains(c)) => {
                    self.next();
                    text.extend(self.next().filter(|c| *c != '\n'));
                }
                Some(_) => text.extend(self.next()),
            }
        }
    }

    fn backquoted(&mut self, line: usize, quoted: bool) -> Result<Part, LexError> {
        self.next();
        let mut command = String::new();
        loop {
            match self.next() {
                Some('`') => return Ok(Part::Command(command, quoted)),
                Some(c) => command.push(c),
                None => return Err((line, "the backquote that starts here is never closed".to_owned())),
            }
        }
    }

    /// Reads an expansion that starts with `$`.
    fn dollar(&mut self, line: usize, quoted: bool) -> Result<Part, LexError> {
        self.next();
        let is_name = super::is_name_char;
        match self.peek(0) {
            Some('(') => {
                self.next();
                let inner = self.until_closed(line)?;
                let arithmetic = inner.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'));
                Ok(match arithmetic {
                    Some(sum) => Part::Arithmetic(sum.to_owned()),
                    None => Part::Command(inner, quoted),
                })
            }
            Some('{') => {
                self.next();
                let mut inner = String::new();
                let mut depth = 0;
                loop {
                    match self.next() {
                        Some('}') if depth == 0 => break,
                        Some(c) => {
                            depth += i32::from(c == '{') - i32::from(c == '}');
                            inner.push(c);
                        }
                        None => return Err((line, "`${` is never closed".to_owned())),
                    }
                }
                // Only a leading `#` (length) belongs to the name: in `${PWD##*/}` it is an operator.
                let own = inner.strip_prefix('#').unwrap_or(&inner);
                let length =
                    if own.starts_with(['@', '*', '?']) { 1 } else { own.find(|c| !is_name(c)).unwrap_or(own.len()) };
                let end = inner.len() - own.len() + length;
                let (name, rest) = inner.split_at(end);
                Ok(Part::Variable { name: name.to_owned(), rest: rest.to_owned(), quoted })
            }
            Some(c) if c.is_ascii_digit() || "@*#?$!".contains(c) => {
                self.next();
                Ok(Part::Variable { name: c.to_string(), rest: String::new(), quoted })
            }
            Some(c) if is_name(c) => {
                let mut name = String::new();
                while let Some(c) = self.peek(0).filter(|c| is_name(*c)) {
                    name.push(c);
                    self.next();
                }
                Ok(Part::Variable { name, rest: String::new(), quoted })
            }
            _ => Ok(Part::Text("$".to_owned(), quoted)),
        }
    }

    /// Returns the text up to the parenthesis that closes the one just read.
    fn until_closed(&mut self, line: usize) -> Result<String, LexError> {
        let mut inner = String::new();
        let mut depth = 0_usize;
        let mut quote = None;
        loop {
            let Some(c) = self.next() else {
                return Err((line, "the parenthesis that opens here is never closed".to_owned()));
            };
            match (quote, c) {
                (None | Some('"'), '\\') => {
                    inner.push(c);
                    inner.extend(self.next());
                    continue;
                }
                (Some(open), c) if open == c => quote = None,
                (None, '\'' | '"') => quote = Some(c),
                (None, '(') => depth += 1,
                (None, ')') if depth == 0 => return Ok(inner),
                (None, ')') => depth -= 1,
                _ => {}
            }
            inner.push(c);
        }
    }
}

/// Returns the text of a word that contains no expansion.
pub fn plain(token: &Token) -> Option<String> {
    let Kind::Word(parts) = &token.kind else { return None };
    fn text(part: &Part) -> Option<&str> {
        if let Part::Text(text, _) = part { Some(text) } else { None }
    }
    parts.iter().map(text).collect()
}

#[test]
fn words_are_split_as_in_a_shell() {
    let show = |text: &str| -> Vec<String> {
        let show = |token: &Token| match &token.kind {
            Kind::Operator(operator) => (*operator).to_owned(),
            Kind::Word(_) => plain(token).unwrap_or_else(|| "?".to_owned()),
        };
        tokens(text, 1).unwrap().iter().map(show).collect()
    };
    assert_eq!(
        show("tc 'a b' \"c\"d \\\n e # f\ng&&h 2>/dev/null"),
        ["tc", "a b", "cd", "e", ";", "g", "&&", "h", ">", "/dev/null"]
    );
    assert_eq!(show("cat <<EOF\ntc x\nEOF\nls $(a (b) ')')"), ["cat", "<<", "tc x\n", ";", "ls", "?"]);
    assert_eq!(
        show("stop pod/<pod name> <x >y; a <in>out"),
        ["stop", "pod/<pod name>", ">", "y", ";", "a", ">", "out"]
    );
    assert_eq!(tokens("a\nb 'c\nd", 1).unwrap_err().0, 2);
    assert_eq!(tokens("a\nb", 5).unwrap()[2].line, 6);
}

#[test]
fn input_and_append_redirections_are_kept_on_request() {
    let words = |tokens: Vec<Token>| tokens.iter().filter_map(plain).collect::<Vec<_>>();
    let script = "envsubst <in >>out 2>&1; echo '>>' >new; cat <<-'E'\n\t$a\nE";
    assert_eq!(words(tokens(script, 1).unwrap())[..9], ["envsubst", ">", "out", ">", "1", "echo", ">>", ">", "new"]);
    assert_eq!(
        words(tokens_with_files(script, 1).unwrap()),
        ["envsubst", "0<", "in", "1>>", "out", "2>&", "1", "echo", ">>", "1>", "new", "cat", "0<<'", "$a\n"]
    );
}
