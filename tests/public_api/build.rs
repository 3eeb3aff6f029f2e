//! Validates `open-types.txt`, and sets `cfg(open = "PATH")` for each type in it.

const TABLES: [&str; 7] = ["messages", "timers", "observations", "settings", "faults", "invariants", "bugs"];
/// The checks of the crates that define the tables. No type of `sim`, such as a command's arguments, can be open.
const PINNED: [&str; 3] =
    [include_str!("pinned/models.rs"), include_str!("pinned/scenarios.rs"), include_str!("pinned/indirect.rs")];

fn open_type(line: &str) -> Result<&str, String> {
    let (table, path) = line.split_once(' ').ok_or("expected a table's name and a type's path")?;
    let path = path.trim();
    if !TABLES.contains(&table) {
        return Err(format!("`{table}` may not grow; expected one of {}", TABLES.join(", ")));
    }
    if !PINNED.iter().any(|checks| checks.contains(&format!("\"{path}\""))) {
        return Err(format!("`{path}` is no closed type of the models; expected a path as it is quoted in `pinned`"));
    }
    Ok(path)
}

fn main() {
    println!("cargo::rerun-if-changed=open-types.txt");
    println!("cargo::rustc-check-cfg=cfg(open, values(any()))");
    for (number, line) in (1..).zip(include_str!("open-types.txt").lines()) {
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        match open_type(line) {
            Ok(path) => println!("cargo::rustc-cfg=open=\"{path}\""),
            Err(problem) => println!("cargo::error=open-types.txt:{number}: {problem}"),
        }
    }
}
