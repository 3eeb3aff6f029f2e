//! Parses tokens into a syntax tree. A construct that is not closed ends with the script.

use super::command::literal;
use super::lex::{Kind, Part, Redirection, Token, plain};

/// Maximum nesting depth of compound commands.
const MAX_DEPTH: usize = 60;

/// A pipeline or a compound command.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Node {
    /// Commands joined by `|`.
    Pipeline(Vec<Simple>),
    /// `first && second`, or `first || second` if `or`.
    Then {
        /// The command that always runs.
        first: Box<Self>,
        /// The command that runs depending on the status of `first`.
        second: Box<Self>,
        /// Whether the operator is `||`.
        or: bool,
    },
    /// `{ ...; }`.
    Group(Vec<Self>),
    /// `( ... )`.
    Subshell(Vec<Self>),
    /// `command &`.
    Background(Box<Self>),
    /// `for name in words; do body; done`.
    For {
        /// The loop variable.
        name: String,
        /// The words to iterate over, before expansion.
        words: Vec<Vec<Part>>,
        /// The loop body.
        body: Vec<Self>,
    },
    /// `for ((i = 0; i < 5; i++))`.
    Count {
        /// The text between `((` and `))`.
        head: String,
        /// The loop body.
        body: Vec<Self>,
    },
    /// A `while` or `until` loop.
    While {
        /// The commands that are evaluated before each iteration.
        condition: Vec<Self>,
        /// Whether this is an `until` loop.
        until: bool,
        /// The loop body.
        body: Vec<Self>,
    },
    /// `if ...; then ...; fi`.
    If {
        /// The `if` branch, followed by the `elif` branches.
        arms: Vec<IfArm>,
        /// The `else` branch; empty if there is none.
        otherwise: Vec<Self>,
    },
    /// `case word in ... esac`.
    Case {
        /// The word to match.
        word: Vec<Part>,
        /// The arms, in order.
        arms: Vec<CaseArm>,
    },
    /// A function definition.
    Function {
        /// The function's name.
        name: String,
        /// The function's body.
        body: Vec<Self>,
    },
}

/// The condition and the body of an `if` or `elif`.
pub type IfArm = (Vec<Node>, Vec<Node>);
/// The patterns and the body of an arm of `case`.
pub type CaseArm = (Vec<Vec<Part>>, Vec<Node>);

impl Node {
    /// Returns whether this is `while true` or `for ((;;))`.
    pub fn is_endless_loop(&self) -> bool {
        match self {
            Self::While { condition, until: false, .. } => {
                matches!(&condition[..], [only] if matches!(only.literal(0), Some("true" | ":")))
            }
            Self::Count { head, .. } => head.split(';').nth(1).is_none_or(|condition| condition.trim().is_empty()),
            _ => false,
        }
    }

    /// Returns the word with index `at` of a pipeline's first command, if it is an unquoted literal.
    pub fn literal(&self, at: usize) -> Option<&str> {
        let Self::Pipeline(commands) = self else { return None };
        literal(commands.first()?.words.get(at)?)
    }
}

/// Returns the commands inside `body` if it is a single group or subshell, or else `body` itself.
pub fn ungrouped(body: &[Node]) -> &[Node] {
    if let [Node::Group(inner) | Node::Subshell(inner)] = body { inner } else { body }
}

/// A simple command.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Simple {
    /// Line number in the script.
    pub line: usize,
    /// The words of the command, before expansion.
    pub words: Vec<Vec<Part>>,
    /// The compound command that takes the place of a program. `words` then has only `!` and redirections. Only
    /// [`parse_with_files`] sets it.
    pub compound: Option<Box<Node>>,
}

/// Parses a script. The error holds a line and a message.
pub fn parse(tokens: &[Token]) -> Result<Vec<Node>, (usize, String)> {
    parse_all(tokens, false)
}

/// Like [`parse`], for the tokens of [`super::lex::tokens_with_files`]. A compound command that is redirected or is
/// part of a pipeline becomes a [`Simple::compound`].
pub fn parse_with_files(tokens: &[Token]) -> Result<Vec<Node>, (usize, String)> {
    parse_all(tokens, true)
}

fn parse_all(tokens: &[Token], pipes_compounds: bool) -> Result<Vec<Node>, (usize, String)> {
    let mut parser = Parser { tokens, at: 0, depth: 0, pipes_compounds };
    let mut nodes = Vec::new();
    while parser.at < tokens.len() {
        nodes.extend(parser.list(&[])?);
        // Skip an unmatched closing token.
        parser.at += 1;
    }
    Ok(nodes)
}

struct Parser<'a> {
    tokens: &'a [Token],
    at: usize,
    depth: usize,
    pipes_compounds: bool,
}

impl Parser<'_> {
    fn operator(&self) -> Option<&'static str> {
        match self.tokens.get(self.at)?.kind {
            Kind::Operator(operator) => Some(operator),
            Kind::Word(_) => None,
        }
    }

    fn word(&self) -> Option<String> {
        self.tokens.get(self.at).and_then(plain)
    }

    fn is_word(&self, word: &str) -> bool {
        self.word().as_deref() == Some(word)
    }

    fn skip(&mut self, operators: &[&str]) {
        while self.operator().is_some_and(|operator| operators.contains(&operator)) {
            self.at += 1;
        }
    }

    fn skip_word(&mut self, word: &str) -> bool {
        let is_next = self.is_word(word);
        self.at += usize::from(is_next);
        is_next
    }

    /// Parses commands up to one of the words in `ends`, a `)` or `;;`.
    fn list(&mut self, ends: &[&str]) -> Result<Vec<Node>, (usize, String)> {
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            let line = self.tokens.get(self.at).map_or(1, |token| token.line);
            return Err((line, format!("commands are nested more than {MAX_DEPTH} deep")));
        }
        let mut nodes = Vec::new();
        loop {
            self.skip(&[";", "&", "&&", "||", "|"]);
            let is_end = self.word().is_some_and(|word| ends.contains(&word.as_str()));
            if is_end || self.at >= self.tokens.len() || matches!(self.operator(), Some(")" | ";;")) {
                break;
            }
            let mut node = self.node()?;
            while let Some(operator @ ("&&" | "||")) = self.operator() {
                self.at += 1;
                self.skip(&[";"]);
                if self.at >= self.tokens.len() {
                    break;
                }
                let second = Box::new(self.node()?);
                node = Node::Then { first: Box::new(node), second, or: operator == "||" };
            }
            if self.operator() == Some("&") {
                self.at += 1;
                node = Node::Background(Box::new(node));
            }
            nodes.push(node);
        }
        self.depth -= 1;
        Ok(nodes)
    }

    fn node(&mut self) -> Result<Node, (usize, String)> {
        if !self.pipes_compounds || self.is_word("function") || self.is_function() {
            return self.command();
        }
        let mut commands = vec![self.stage()?];
        while self.operator() == Some("|") {
            self.at += 1;
            self.skip(&[";", "&"]);
            commands.push(self.stage()?);
        }
        if let [only] = &mut commands[..]
            && only.words.is_empty()
            && let Some(compound) = only.compound.take()
        {
            return Ok(*compound);
        }
        Ok(Node::Pipeline(commands))
    }

    fn starts_compound(&self, ahead: usize) -> bool {
        match self.tokens.get(self.at + ahead).map(|token| &token.kind) {
            Some(Kind::Word(parts)) => {
                matches!(literal(parts), Some("{" | "for" | "select" | "while" | "until" | "if" | "case"))
            }
            kind => kind == Some(&Kind::Operator("(")),
        }
    }

    /// Parses one command of a pipeline, which may be a compound command with redirections.
    fn stage(&mut self) -> Result<Simple, (usize, String)> {
        let line = self.tokens.get(self.at).map_or(1, |token| token.line);
        let mut words = Vec::new();
        if self.starts_compound(1) && self.skip_word("!") {
            words.push(vec![Part::Text("!".to_owned(), false)]);
        }
        if !self.starts_compound(0) {
            return Ok(self.simple());
        }

        let compound = Some(Box::new(self.command()?));
        while let Some([Token { kind: Kind::Word(sign), .. }, Token { kind: Kind::Word(operand), .. }]) =
            self.tokens.get(self.at..self.at + 2)
            && Redirection::of(sign).is_some()
        {
            words.extend([sign.clone(), operand.clone()]);
            self.at += 2;
        }
        Ok(Simple { line, words, compound })
    }

    fn command(&mut self) -> Result<Node, (usize, String)> {
        if self.operator() == Some("(") {
            self.at += 1;
            let body = self.list(&[])?;
            self.at += 1;
            return Ok(Node::Subshell(body));
        }
        let Some(word) = self.word() else { return Ok(self.pipeline()) };
        match word.as_str() {
            "{" => {
                self.at += 1;
                let body = self.list(&["}"])?;
                self.at += 1;
                Ok(Node::Group(body))
            }
            "for" | "select" => self.for_loop(),
            "while" | "until" => {
                self.at += 1;
                let condition = self.list(&["do"])?;
                Ok(Node::While { condition, until: word == "until", body: self.body()? })
            }
            "if" => self.conditional(),
            "case" => self.case(),
            "function" => {
                self.at += 1;
                self.function()
            }
            _ if self.is_function() => self.function(),
            _ => Ok(self.pipeline()),
        }
    }

    fn is_function(&self) -> bool {
        let operator = |ahead: usize| self.tokens.get(self.at + ahead).map(|token| &token.kind);
        operator(1) == Some(&Kind::Operator("("))
            && operator(2) == Some(&Kind::Operator(")"))
            && self.word().is_some_and(|name| !name.ends_with('='))
    }

    fn function(&mut self) -> Result<Node, (usize, String)> {
        let name = self.word().unwrap_or_default();
        self.at += 1;
        if self.operator() == Some("(") && self.tokens.get(self.at + 1).is_some_and(|it| it.kind == Kind::Operator(")"))
        {
            self.at += 2;
        }
        self.skip(&[";"]);
        // Only a group is accepted as the body: another function definition here would recurse without limit.
        let is_group = self.is_word("{") || self.operator() == Some("(");
        let body = if is_group { vec![self.node()?] } else { Vec::new() };
        Ok(Node::Function { name, body })
    }

    /// Parses `do ... done`.
    fn body(&mut self) -> Result<Vec<Node>, (usize, String)> {
        self.skip(&[";"]);
        self.skip_word("do");
        let body = self.list(&["done"])?;
        self.at += 1;
        Ok(body)
    }

    fn for_loop(&mut self) -> Result<Node, (usize, String)> {
        self.at += 1;
        if let Some(Token { kind: Kind::Word(parts), .. }) = self.tokens.get(self.at)
            && let [Part::Arithmetic(head)] = &parts[..]
        {
            self.at += 1;
            return Ok(Node::Count { head: head.clone(), body: self.body()? });
        }
        let name = self.word().unwrap_or_default();
        self.at += 1;
        let mut words = Vec::new();
        if self.skip_word("in") {
            while let Some(Token { kind: Kind::Word(parts), .. }) = self.tokens.get(self.at) {
                words.push(parts.clone());
                self.at += 1;
            }
        } else {
            words.push(vec![Part::Variable { name: "@".to_owned(), rest: String::new(), quoted: false }]);
        }
        Ok(Node::For { name, words, body: self.body()? })
    }

    fn conditional(&mut self) -> Result<Node, (usize, String)> {
        let mut arms = Vec::new();
        while self.is_word("if") || self.is_word("elif") {
            self.at += 1;
            let condition = self.list(&["then"])?;
            self.skip_word("then");
            arms.push((condition, self.list(&["elif", "else", "fi"])?));
        }
        let otherwise = if self.skip_word("else") { self.list(&["fi"])? } else { Vec::new() };
        self.skip_word("fi");
        Ok(Node::If { arms, otherwise })
    }

    fn case(&mut self) -> Result<Node, (usize, String)> {
        self.at += 1;
        let word = match self.tokens.get(self.at) {
            Some(Token { kind: Kind::Word(parts), .. }) => parts.clone(),
            _ => Vec::new(),
        };
        self.at += 1;
        self.skip(&[";"]);
        self.skip_word("in");
        let mut arms = Vec::new();
        loop {
            self.skip(&[";", ";;", "("]);
            if self.skip_word("esac") || self.at >= self.tokens.len() {
                return Ok(Node::Case { word, arms });
            }
            let mut patterns = Vec::new();
            while self.at < self.tokens.len() && self.operator() != Some(")") {
                if let Kind::Word(parts) = &self.tokens[self.at].kind {
                    patterns.push(parts.clone());
                }
                self.at += 1;
            }
            self.at += 1;
            arms.push((patterns, self.list(&["esac"])?));
        }
    }

    /// Parses a parenthesis in the middle of a command, as in an array assignment, and returns the words inside.
    fn parenthesised(&mut self) -> Vec<Vec<Part>> {
        let mut words = Vec::new();
        let mut depth = 0;
        while let Some(token) = self.tokens.get(self.at) {
            self.at += 1;
            match &token.kind {
                Kind::Operator("(") => depth += 1,
                Kind::Operator(")") if depth == 1 => break,
                Kind::Operator(")") => depth -= 1,
                Kind::Word(parts) => words.push(parts.clone()),
                Kind::Operator(_) => {}
            }
        }
        words
    }

    fn simple(&mut self) -> Simple {
        let line = self.tokens.get(self.at).map_or(1, |token| token.line);
        let mut words = Vec::new();
        while let Some(token) = self.tokens.get(self.at) {
            match &token.kind {
                Kind::Word(parts) => {
                    words.push(parts.clone());
                    self.at += 1;
                }
                Kind::Operator("(") => {
                    let elements = self.parenthesised();
                    words.last_mut().into_iter().for_each(|last| last.push(Part::Array(elements.clone())));
                }
                Kind::Operator(_) => break,
            }
        }
        Simple { line, words, compound: None }
    }

    fn pipeline(&mut self) -> Node {
        let mut commands = vec![self.simple()];
        while self.operator() == Some("|") {
            self.at += 1;
            self.skip(&[";"]);
            commands.push(self.simple());
        }
        Node::Pipeline(commands)
    }
}
