//! The options of guests as settings: `guest.NAME`.

use super::Refusal;
use crate::nearest::hint;
use crate::scenario::Scenario;

const PREFIX: &str = "guest.";

/// Sets an option for all guests. The scenario must declare it, so that a misspelt name is an error.
pub(super) fn set(scenario: &mut Scenario, key: &str, value: &str) -> Result<(), Refusal> {
    let name = key.strip_prefix(PREFIX).filter(|_| !scenario.guests.is_empty()).ok_or(Refusal::Unknown)?;
    let known: Vec<String> = values(scenario).map(|(key, _)| key).collect();
    if !known.iter().any(|it| it == key) {
        let hint = hint(key, known.iter().map(String::as_str));
        return Err(Refusal::Invalid(format!("the scenario's guests have no option `{name}`{hint}")));
    }
    let guests = &mut scenario.guests;
    guests.processes.iter_mut().for_each(|guest| _ = guest.options.remove(name));
    match value {
        "" => guests.options.remove(name),
        _ => guests.options.insert(name.to_owned(), value.to_owned()),
    };
    Ok(())
}

/// Returns each option with its distinct values.
pub(super) fn values(scenario: &Scenario) -> impl Iterator<Item = (String, String)> {
    let guests = &scenario.guests;
    let own = guests.processes.iter().flat_map(|guest| guest.options.keys());
    let names: std::collections::BTreeSet<&String> = own.chain(guests.options.keys()).collect();
    names.into_iter().map(move |name| {
        let mut values: Vec<&str> = guests.processes.iter().filter_map(|guest| guests.option(guest, name)).collect();
        values.dedup();
        (format!("{PREFIX}{name}"), values.join(", "))
    })
}
