//! Charts that people wrote themselves. `helm template` makes manifests of them, on this machine and without a cluster.

use std::path::{Path, PathBuf};
use std::process::Command;

use faultline_import as import;
use faultline_report::report::command::quoted;

use super::{Failure, input};

/// The file that makes a chart of a folder.
const CHART: &str = "Chart.yaml";
/// Its own values, which count whatever others are named.
const VALUES: &str = "values.yaml";
/// The folder of its templates.
const TEMPLATES: &str = "templates";
/// What is said of a chart where nobody can fill it in.
const NO_HELM: &str = "a chart of Helm is no YAML yet: install `helm`, or name what `helm template` prints";

/// Takes the charts out of `paths`, and the values that are named beside them. What comes back are their manifests, each with the command
/// that prints them. Of charts whose values are known by themselves those stay, and so do single files where there is no `helm`.
///
/// # Errors
/// A file cannot be read, or `helm` refuses a chart.
pub(super) fn manifests(paths: &mut Vec<PathBuf>) -> Result<Vec<(String, String)>, Failure> {
    let named = paths.clone();
    paths.retain(|path| !is_brought_along(path, &named));
    let mut charts: Vec<PathBuf> = Vec::new();
    for chart in paths.iter().filter_map(|path| chart_of(path)) {
        if !charts.contains(&chart) {
            charts.push(chart);
        }
    }
    let (values, others): (Vec<PathBuf>, Vec<PathBuf>) = paths.iter().cloned().partition(|path| is_values(path));
    let (mut manifests, mut known) = (Vec::new(), Vec::new());
    for chart in &charts {
        let own = chart.join(VALUES);
        if !is_own(chart) && is_known(&own) {
            known.push(own);
            continue;
        }
        // Values that lie in another of the charts are that one's.
        let is_its = |path: &&PathBuf| !is_same(path, &own) && chart_of(path).is_none_or(|of| is_same(&of, chart));
        match fill_in(chart, values.iter().filter(is_its))? {
            Some(filled) => manifests.push(filled),
            None if others.contains(chart) => return Err(Failure::Input(format!("{}: {NO_HELM}", chart.display()))),
            None => return Ok(Vec::new()),
        }
    }
    if !charts.is_empty() {
        let is_taken = |path: &PathBuf| charts.contains(path) || home(path).is_some_and(|home| charts.contains(&home));
        paths.retain(|path| !is_taken(path) && (manifests.is_empty() || !values.contains(path)));
        known.retain(|own| !paths.iter().any(|path| is_same(path, own)));
        paths.splice(0..0, known);
    }
    Ok(manifests)
}

/// Whether a path is of a chart within another one that is named too, and whose values go before its own.
fn is_brought_along(path: &Path, named: &[PathBuf]) -> bool {
    let above = path.ancestors().skip(1).filter(|folder| folder.ends_with("charts")).filter_map(Path::parent).map(here);
    let mut ways = above
        .filter(|chart| is_whole(chart) && (is_own(chart) || is_known(&chart.join(VALUES))))
        .flat_map(|chart| [chart.join(VALUES), chart.join(CHART), chart]);
    ways.any(|way| named.iter().any(|path| is_same(path, &way)))
}

/// Whether a path is a chart: its folder, or a packed one.
pub(super) fn is_whole(path: &Path) -> bool {
    path.join(CHART).is_file() || path.extension().is_some_and(|ending| ending == "tgz")
}

/// The chart that is meant: by itself, by a file that says nothing without the others, or by its values.
fn chart_of(path: &Path) -> Option<PathBuf> {
    if is_whole(path) {
        return Some(path.to_owned());
    }
    if let Some(home) = home(path) {
        let says_enough = || import::is_yaml(&path.to_string_lossy()) && !read(path).contains("{{");
        return (path.ends_with(CHART) || !says_enough()).then_some(home);
    }
    path.parent().map(here).filter(|folder| folder.join(CHART).is_file() && is_values(path) && is_own(folder))
}

/// The chart of which a file is a part: its `Chart.yaml`, or one of its templates.
fn home(path: &Path) -> Option<PathBuf> {
    let of_templates = || path.ancestors().skip(1).find(|folder| folder.ends_with(TEMPLATES))?.parent();
    let folder = if path.ends_with(CHART) { path.parent() } else { of_templates() };
    folder.map(here).filter(|folder| folder.join(CHART).is_file())
}

/// The folder that a path without any means is this one.
fn here(folder: &Path) -> PathBuf {
    if folder.as_os_str().is_empty() { PathBuf::from(".") } else { folder.to_owned() }
}

fn is_same(path: &Path, other: &Path) -> bool {
    path == other || path.canonicalize().is_ok_and(|path| other.canonicalize().is_ok_and(|other| path == other))
}

/// The text of a file; none if it cannot be read, which whoever needs it says.
fn read(path: &Path) -> String {
    input::read(path).unwrap_or_default()
}

/// Whether a file holds values: YAML that is no object of Kubernetes.
fn is_values(path: &Path) -> bool {
    import::is_yaml(&path.to_string_lossy())
        && path.is_file()
        && home(path).is_none()
        && !read(path).lines().any(|line| line.starts_with("apiVersion:"))
}

/// Whether a file holds values of a chart whose defaults are known.
fn is_known(values: &Path) -> bool {
    import::is_values_of_known_chart(&read(values))
}

/// Whether a chart starts servers itself and is no copy of Bitnami's. Others bring charts along, whose values say it all.
fn is_own(chart: &Path) -> bool {
    let kinds = ["StatefulSet", "Deployment", "DaemonSet", "Kafka"];
    let starts = |text: String| {
        text.lines().filter_map(|line| line.strip_prefix("kind:")).any(|kind| kinds.contains(&kind.trim()))
    };
    let pattern = chart.join(TEMPLATES).join("**").join("*.y*ml");
    let mut templates = glob::glob(&pattern.to_string_lossy()).into_iter().flatten().flatten();
    !read(&chart.join(CHART)).contains("bitnami") && templates.any(|path| starts(read(&path)))
}

/// What `helm template` prints, and the command as a user would type it; `None` if there is no `helm`.
fn fill_in<'a>(chart: &Path, values: impl Iterator<Item = &'a PathBuf>) -> Result<Option<(String, String)>, Failure> {
    let bad = |why: String| Failure::Input(format!("{}: {why}", chart.display()));
    let mut words = vec!["template".to_owned()];
    words.extend(release(chart));
    words.push(chart.display().to_string());
    words.extend(values.flat_map(|path| ["--values".to_owned(), path.display().to_string()]));
    let output = match Command::new("helm").args(&words).arg("--skip-tests").output() {
        Ok(output) => output,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(bad(format!("`helm` does not start: {error}"))),
    };
    let command = format!("helm {}", quoted(words));
    if !output.status.success() {
        let said = String::from_utf8_lossy(&output.stderr);
        return Err(bad(format!("`{command}` does not fill it in: {}", said.trim())));
    }
    let text = String::from_utf8(output.stdout).map_err(|error| bad(error.to_string()))?;
    Ok(Some((command, text)))
}

/// What the release is called: like the chart's folder, if that can be a name.
fn release(chart: &Path) -> Option<String> {
    let folder = chart.canonicalize().ok()?;
    let name = folder.file_stem()?.to_str()?;
    let is_name = name.len() < 54
        && name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.ends_with(|c: char| c.is_ascii_alphanumeric())
        && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-');
    is_name.then(|| name.to_owned())
}
