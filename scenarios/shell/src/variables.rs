//! Shell variables: scalars, indexed and associative arrays, and function scopes.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::{Interpreter, Limit, MAX_EXPANSION, MAX_VALUE, Unknown};

/// The subscript of an array element.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Key {
    Index(i64),
    Name(String),
}

/// A variable. As in bash, a scalar is an array with the single index 0.
#[derive(Clone, Debug, Default)]
pub(super) struct Variable {
    pub elements: BTreeMap<Key, String>,
    pub is_associative: bool,
    /// Whether the value came from outside the script, where an array can only be written as a list of words.
    is_external: bool,
    /// Total length of the elements.
    bytes: usize,
}

impl Variable {
    pub(super) fn of(values: impl IntoIterator<Item = String>) -> Self {
        let elements: BTreeMap<Key, String> = (0..).map(Key::Index).zip(values).collect();
        Self { bytes: elements.values().map(String::len).sum(), elements, ..Self::default() }
    }

    /// Returns the index after the highest one in use.
    pub(super) fn next_index(&self) -> i64 {
        match self.elements.range(..=Key::Index(i64::MAX)).next_back() {
            Some((Key::Index(last), _)) => last.saturating_add(1),
            _ => 0,
        }
    }

    /// Resolves a negative index, which counts from the end.
    fn absolute(&self, key: Key) -> Key {
        match key {
            Key::Index(index) if index < 0 => Key::Index(index.saturating_add(self.next_index())),
            key => key,
        }
    }

    pub(super) fn element(&self, key: Key) -> Option<&String> {
        self.elements.get(&self.absolute(key))
    }
}

/// A variable's earlier value, to be restored later.
pub(super) type Saved = (String, Option<Rc<Variable>>);

/// The variables of a shell. Clones share the values.
#[derive(Clone, Debug, Default)]
pub struct Variables {
    values: BTreeMap<String, Rc<Variable>>,
    /// For each active function call, the variables that its `local` declarations hide.
    scopes: Vec<Vec<Saved>>,
}

impl Variables {
    /// Returns the value of `$name`, if it is set.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.values.get(name).map(|variable| variable.element(Key::Index(0)).map_or("", String::as_str))
    }

    /// Sets a variable from outside the script. With a subscript, it is read as an array of its words.
    pub fn set_external(&mut self, name: &str, value: String) {
        self.values.insert(name.to_owned(), Rc::new(Variable { is_external: true, ..Variable::of([value]) }));
    }

    /// Unsets a variable, which makes its value unknown.
    pub fn unset(&mut self, name: &str) {
        self.values.remove(name);
    }

    /// Unsets the variables whose values `keeps` rejects.
    pub fn retain(&mut self, keeps: impl Fn(&str) -> bool) {
        self.values.retain(|_, variable| variable.elements.values().all(|value| keeps(value)));
    }

    /// Returns a variable for access by subscript.
    pub(super) fn array(&self, name: &str) -> Option<Rc<Variable>> {
        let variable = self.values.get(name)?;
        Some(match variable.is_external {
            true => Rc::new(Variable::of(self.get(name)?.split_whitespace().map(str::to_owned))),
            false => Rc::clone(variable),
        })
    }

    pub(super) fn is_associative(&self, name: &str) -> bool {
        self.values.get(name).is_some_and(|variable| variable.is_associative)
    }

    /// Replaces a variable with an empty array.
    pub(super) fn clear(&mut self, name: &str, is_associative: bool) {
        self.values.insert(name.to_owned(), Rc::new(Variable { is_associative, ..Variable::default() }));
    }

    pub(super) fn unset_element(&mut self, name: &str, key: Key) {
        if let Some(variable) = self.values.get_mut(name).map(Rc::make_mut) {
            variable.bytes -= variable.elements.remove(&variable.absolute(key)).map_or(0, |old| old.len());
        }
    }

    pub(super) fn save(&self, name: &str) -> Saved {
        (name.to_owned(), self.values.get(name).cloned())
    }

    pub(super) fn restore(&mut self, saved: Vec<Saved>) {
        for (name, variable) in saved.into_iter().rev() {
            match variable {
                Some(variable) => self.values.insert(name, variable),
                None => self.values.remove(&name),
            };
        }
    }

    pub(super) fn enter_function(&mut self) {
        self.scopes.push(Vec::new());
    }

    pub(super) fn leave_function(&mut self) {
        let hidden = self.scopes.pop().unwrap_or_default();
        self.restore(hidden);
    }

    /// Hides a variable until the current function returns.
    pub(super) fn make_local(&mut self, name: &str) {
        if let Some(scope) = self.scopes.last_mut()
            && !scope.iter().any(|(hidden, _)| hidden == name)
        {
            scope.push((name.to_owned(), self.values.remove(name)));
        }
    }
}

/// Returns the value of a variable or of a positional or special parameter, if it is set.
pub fn get(shell: &mut impl Interpreter, name: &str) -> Option<String> {
    if let Some(value) = shell.dynamic_variable(name) {
        return Some(value);
    }
    let state = shell.state();
    match (name, name.parse::<usize>(), &state.arguments) {
        ("#", _, Some(arguments)) => Some(arguments.len().to_string()),
        (_, Ok(number @ 1..), Some(arguments)) => Some(arguments.get(number - 1).cloned().unwrap_or_default()),
        _ => state.variables.get(name).map(str::to_owned),
    }
}

/// Assigns `name=value`.
pub fn set(shell: &mut impl Interpreter, name: &str, value: String) {
    set_element(shell, name, Key::Index(0), value);
}

/// Assigns `name=(values...)`.
pub(super) fn set_array<I: Interpreter>(shell: &mut I, name: &str, values: impl IntoIterator<Item = String>) {
    shell.state().variables.clear(name, false);
    for (index, value) in (0..).zip(super::capped(shell, values, I::MAX_ELEMENTS)) {
        set_element(shell, name, Key::Index(index), value);
    }
}

/// Assigns `name[key]=value`.
pub(super) fn set_element<I: Interpreter>(shell: &mut I, name: &str, key: Key, value: String) {
    let used = shell.state().variables.values.get(name).map_or(0, |variable| variable.bytes);
    let value = if value.len() > MAX_VALUE || used + value.len() > MAX_EXPANSION {
        shell.report(Limit::Value(name));
        shell.unknown(Unknown::Parameter { text: name, value: None })
    } else {
        shell.stored(value)
    };
    let variable = Rc::make_mut(shell.state().variables.values.entry(name.to_owned()).or_default());
    let key = variable.absolute(key);
    if variable.elements.len() >= I::MAX_ELEMENTS && !variable.elements.contains_key(&key) {
        return shell.report(Limit::Items(I::MAX_ELEMENTS));
    }
    variable.is_external = false;
    variable.bytes += value.len();
    variable.bytes -= variable.elements.insert(key, value).map_or(0, |old| old.len());
}
