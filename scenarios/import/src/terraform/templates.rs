//! Fills the plain placeholders of a file that Terraform renders with `templatefile` or `template_file`.

use std::path::Path;

use hcl_edit::expr::Expression;
use hcl_edit::structure::{Block, Body};

use super::{File, Module, modules};
use crate::Findings;
use crate::compose::project::{normal, sibling_path};
use crate::properties::source::has_placeholder;

/// A template with the values that could be evaluated. Its lines keep their numbers.
pub(crate) struct Filled {
    pub(crate) text: String,
    /// `FILE:LINE` of the call.
    pub(crate) place: String,
}

/// Fills the template `name` from `files`, which are all Terraform files of a repository. Returns `None` unless a root
/// module renders it once, and no optional `.tfvars` file could change its variables.
pub(crate) fn fill(name: &str, text: &str, files: &[(&str, &str)]) -> Option<Filled> {
    let base = Path::new(name).file_name()?.to_str()?;
    let has_directives = text.contains("%{") || text.contains("$${");
    let mentions: usize = files.iter().map(|(_, code)| code.matches(&format!("{base}\"")).count()).sum();
    if !text.contains("${") || has_directives || mentions != 1 {
        return None;
    }

    let parsed = files.iter().map(|(name, code)| File::parse(name, code, &mut Findings::default()));
    let parsed: Vec<File> = parsed.collect::<Option<_>>()?;
    let caller = parsed.iter().find(|file| file.text.contains(&format!("{base}\"")))?;
    let home = modules::directory(caller);
    let is_called =
        |file: &File| file.modules().any(|(source, _)| modules::called(file, source).as_ref() == Some(&home));
    let is_automatic = |file: &File| file.name.ends_with("terraform.tfvars") || file.name.ends_with(".auto.tfvars");
    let is_optional = |file: &File| {
        file.name.ends_with(".tfvars") && !(is_automatic(file) && modules::directory(file) == home)
            || file.name.ends_with("override.tf")
    };
    if parsed.iter().any(|file| is_called(file) || is_optional(file)) {
        return None;
    }

    let mut own = Vec::from_iter(parsed.iter().filter(|file| modules::directory(file) == home));
    // Terraform loads `terraform.tfvars` before the `.auto.tfvars` files.
    own.sort_by_key(|file| file.name.ends_with(".auto.tfvars"));
    let mut module = Module::new(own, None, &|_| None);
    for (path, variables) in calls(&caller.body) {
        let line = caller.place(path).line;
        let path = module.evaluate(caller, path, 0);
        if normal(&sibling_path(&caller.name, &path.scalar()?.replace("${path.module}", "."))) != normal(name) {
            continue;
        }

        let mut filled = text.to_owned();
        for (key, value) in module.evaluate(caller, variables, 0).entries() {
            if let Some(value) = value.scalar().filter(|value| !has_placeholder(value) && !value.contains('\n')) {
                filled = filled.replace(&format!("${{{}}}", key.name), value);
            }
        }
        let place = format!("{}:{line}", caller.name);
        return (filled != text).then_some(Filled { text: filled, place });
    }
    None
}

/// Returns the path and the variables of a `template_file` block.
fn template_file(block: &Block) -> Option<(&Expression, &Expression)> {
    if block.labels.first()?.as_str() != "template_file" {
        return None;
    }
    let file = block.body.get_attribute("template")?.value.as_func_call()?;
    Some((file.args.get(0)?, &block.body.get_attribute("vars")?.value))
}

/// Returns the path and the variables of each template that a body renders, including the calls of `templatefile` in
/// lists and in the arguments of other functions.
fn calls(body: &Body) -> Vec<(&Expression, &Expression)> {
    let mut found = Vec::from_iter(body.blocks().flat_map(|block| calls(&block.body)));
    found.extend(body.blocks().filter_map(template_file));
    let mut pending = Vec::from_iter(body.attributes().map(|attribute| &attribute.value));
    while let Some(expression) = pending.pop() {
        match expression {
            Expression::FuncCall(call) if call.name.name.as_str() == "templatefile" => {
                found.extend(call.args.get(0).zip(call.args.get(1)));
            }
            Expression::FuncCall(call) => pending.extend(call.args.iter()),
            Expression::Array(items) => pending.extend(items.iter()),
            _ => {}
        }
    }
    found
}
