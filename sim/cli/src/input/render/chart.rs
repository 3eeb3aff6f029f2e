//! Custom Helm charts. `helm template` renders them to manifests locally, without a cluster.

use std::path::{Path, PathBuf};

use faultline_import as import;
use faultline_report::text::command::quoted;

use super::Error;
use super::remote::Remotes;
use crate::input;
use crate::input::render;

/// The file that marks a directory as a chart.
const CHART: &str = "Chart.yaml";
/// File with the chart's default values. They always apply, and other values files override them.
const VALUES: &str = "values.yaml";
/// The chart's template directory.
const TEMPLATES: &str = "templates";
/// Error for a chart that cannot be rendered because `helm` is missing.
const NO_HELM: &str = "a Helm chart must be rendered first: install `helm`, or pass the output of `helm template`";

/// Removes the charts and their values files from `paths`, and returns each chart's manifests with the command that
/// rendered them.
///
/// For charts with known defaults, the values files stay in `paths`. Single files also stay if `helm` is missing.
///
/// # Errors
/// A file cannot be read, or `helm` rejects a chart.
pub(crate) fn manifests(paths: &mut Vec<PathBuf>, is_offline: bool) -> Result<Vec<(String, String)>, String> {
    let named = paths.clone();
    paths.retain(|path| !is_subchart(path, &named));
    let mut charts: Vec<PathBuf> = Vec::new();
    for chart in paths.iter().filter_map(|path| chart_of(path)) {
        if !charts.contains(&chart) {
            charts.push(chart);
        }
    }
    let (values, others): (Vec<PathBuf>, Vec<PathBuf>) = paths.iter().cloned().partition(|path| is_values(path));
    let mut manifests = Vec::new();
    let mut known = Vec::new();
    for chart in &charts {
        let own = chart.join(VALUES);
        if !is_own(chart) && is_known(&own) {
            known.push(own);
            continue;
        }
        // Values files inside another chart belong to that chart.
        let is_its = |path: &&PathBuf| !is_same(path, &own) && chart_of(path).is_none_or(|of| is_same(&of, chart));
        match render_chart(chart, values.iter().filter(is_its), is_offline)? {
            Some(filled) => manifests.push(filled),
            None if others.contains(chart) || others.contains(&chart.join(CHART)) => {
                return Err(format!("{}: {NO_HELM}", chart.display()));
            }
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

/// Returns whether `path` belongs to a subchart of one of the `named` charts. The parent chart's values take
/// precedence.
fn is_subchart(path: &Path, named: &[PathBuf]) -> bool {
    let above = path.ancestors().skip(1).filter(|dir| dir.ends_with("charts")).filter_map(Path::parent).map(here);
    let mut ways = above
        .filter(|chart| is_whole(chart) && (is_own(chart) || is_known(&chart.join(VALUES))))
        .flat_map(|chart| [chart.join(VALUES), chart.join(CHART), chart]);
    ways.any(|way| named.iter().any(|path| is_same(path, &way)))
}

/// Returns whether `path` is a complete chart: a directory or an archive.
pub(crate) fn is_whole(path: &Path) -> bool {
    path.join(CHART).is_file() || path.extension().is_some_and(|ending| ending == "tgz")
}

/// Returns the chart that `path` belongs to. The path may be the chart itself, a file that cannot be used without the
/// chart, or a values file.
fn chart_of(path: &Path) -> Option<PathBuf> {
    if is_whole(path) {
        return Some(path.to_owned());
    }
    if let Some(home) = home(path) {
        let is_self_contained = || import::is_yaml(&path.to_string_lossy()) && !read(path).contains("{{");
        return (path.ends_with(CHART) || !is_self_contained()).then_some(home);
    }
    path.parent().map(here).filter(|dir| dir.join(CHART).is_file() && is_values(path) && is_own(dir))
}

/// Returns the chart that contains `path` as its `Chart.yaml` or as a template.
fn home(path: &Path) -> Option<PathBuf> {
    let of_templates = || path.ancestors().skip(1).find(|dir| dir.ends_with(TEMPLATES))?.parent();
    let dir = if path.ends_with(CHART) { path.parent() } else { of_templates() };
    dir.map(here).filter(|dir| dir.join(CHART).is_file())
}

/// Maps the empty path to the current directory.
fn here(dir: &Path) -> PathBuf {
    if dir.as_os_str().is_empty() { PathBuf::from(".") } else { dir.to_owned() }
}

fn is_same(path: &Path, other: &Path) -> bool {
    path == other || path.canonicalize().is_ok_and(|path| other.canonicalize().is_ok_and(|other| path == other))
}

/// Returns the text of a file, or an empty string if it is unreadable. The code that imports the file reports the
/// error.
fn read(path: &Path) -> String {
    input::read_imported(path).unwrap_or_default()
}

/// Returns whether a file holds Helm values: YAML that is not a Kubernetes object.
fn is_values(path: &Path) -> bool {
    import::is_yaml(&path.to_string_lossy())
        && path.is_file()
        && home(path).is_none()
        && !read(path).lines().any(|line| line.starts_with("apiVersion:"))
}

/// Returns whether a file holds values for a chart with known defaults.
fn is_known(values: &Path) -> bool {
    import::is_values_of_known_chart(&read(values))
}

/// Returns whether a chart defines its own servers and is not a copy of Bitnami's chart. Other charts only wrap
/// subcharts, so their values files describe them completely.
fn is_own(chart: &Path) -> bool {
    let kinds = ["StatefulSet", "Deployment", "DaemonSet", "Kafka"];
    let starts = |text: String| {
        text.lines().filter_map(|line| line.strip_prefix("kind:")).any(|kind| kinds.contains(&kind.trim()))
    };
    let pattern = chart.join(TEMPLATES).join("**").join("*.y*ml");
    let mut templates = glob::glob(&pattern.to_string_lossy()).into_iter().flatten().flatten();
    !read(&chart.join(CHART)).contains("bitnami") && templates.any(|path| starts(read(&path)))
}

/// Runs `helm template` and returns the command line and its output, or `None` if `helm` is not installed.
fn render_chart<'a>(
    chart: &Path,
    values: impl Iterator<Item = &'a PathBuf>,
    is_offline: bool,
) -> Result<Option<(String, String)>, String> {
    let bad = |why: String| format!("{}: {why}", chart.display());
    let mut words = vec!["template".to_owned()];
    words.extend(release(chart));
    words.push(local(chart));
    for path in values {
        words.extend(["--values".to_owned(), csv_field(local(path))]);
    }
    let command = format!("helm {}", quoted(&words));
    words.push("--skip-tests".to_owned());

    // A template can read any file of its chart.
    input::disk::note_read_by_tool(chart);
    let remotes = Remotes::of_chart(chart);
    if !is_offline {
        remotes.announce("Helm");
    } else if !remotes.found.is_empty() || !remotes.unreadable.is_empty() {
        // A schema does not change the manifests. The flag is passed only if needed, since it came with Helm 3.16.
        words.push("--skip-schema-validation".to_owned());
    }

    match render::run("helm", &words, is_offline) {
        Ok(text) => Ok(Some((command, text))),
        Err(Error::NotInstalled) => Ok(None),
        Err(Error::Stopped(why)) => Err(bad(format!("`{command}` {why}"))),
        Err(Error::Failed(why)) => {
            // That advice names a flag of Helm's, not of ours.
            let why = why.replace("Use --debug flag to render out invalid YAML", "");
            let remedy = match why.contains("helm dependency") {
                true => format!("Run `helm dependency build {}` first.", quoted([local(chart)])),
                false => "If the chart needs values, pass their file too.".to_owned(),
            };
            Err(bad(format!("`{command}` failed: {}\n{remedy}", why.trim())))
        }
    }
}

/// Returns a path as an argument that Helm takes neither for a flag nor for a URL.
fn local(path: &Path) -> String {
    let text = path.display().to_string();
    let is_ambiguous = text.trim_start().starts_with('-') || text.contains(':');
    if is_ambiguous && path.is_relative() { format!("./{text}") } else { text }
}

/// Quotes a path for `--values`, which Helm parses as a line of CSV.
fn csv_field(path: String) -> String {
    if path.contains([',', '"', '\n', '\r']) { format!("\"{}\"", path.replace('"', "\"\"")) } else { path }
}

/// Returns the Helm release name: the chart's directory name, if Helm accepts it.
fn release(chart: &Path) -> Option<String> {
    let dir = chart.canonicalize().ok()?;
    let name = dir.file_stem()?.to_str()?;
    let is_name = name.len() < 54
        && name.starts_with(|c: char| c.is_ascii_lowercase())
        && name.ends_with(|c: char| c.is_ascii_alphanumeric())
        && name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-');
    is_name.then(|| name.to_owned())
}
