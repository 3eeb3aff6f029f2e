//! Renders the manual as pages of the site, so that the site's texts can link to it.

use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result};
use pulldown_cmark::{CowStr, Event, Options, Parser, Tag, TagEnd, html};

/// The pages outside `docs`, each with its name on the site.
const TOP: [(&str, &str); 4] = [
    ("README.md", "index.html"),
    ("ARCHITECTURE.md", "ARCHITECTURE.html"),
    ("CONTRIBUTING.md", "CONTRIBUTING.html"),
    ("CHANGELOG.md", "CHANGELOG.html"),
];

/// Writes the pages to `out`, with the directories that they have in the repository.
pub(crate) fn write(root: &Path, out: &Path) -> Result<()> {
    fs::create_dir_all(out)?;
    for (source, name) in TOP {
        fs::write(out.join(name), page(root, &root.join(source))?)?;
    }
    for path in crate::files(&root.join("docs"))? {
        if path.extension().is_some_and(|extension| extension == "md") {
            let target = out.join(path.strip_prefix(root)?).with_extension("html");
            fs::create_dir_all(target.parent().context("a file has a directory")?)?;
            fs::write(target, page(root, &path)?)?;
        }
    }
    Ok(())
}

fn page(root: &Path, path: &Path) -> Result<String> {
    let text = fs::read_to_string(path).with_context(|| path.display().to_string())?;
    let mut events = Vec::from_iter(Parser::new_ext(&text, Options::ENABLE_TABLES));
    let mut title = None;
    let mut is_dropped = false;
    for index in 0..events.len() {
        match &events[index] {
            Event::Start(Tag::Heading { level, .. }) => {
                let words = heading(&events[index..]);
                let id = Some(anchor(&words).into());
                events[index] =
                    Event::Start(Tag::Heading { level: *level, id, classes: Vec::new(), attrs: Vec::new() });
                title.get_or_insert(words);
            }
            Event::Start(Tag::Link { link_type, dest_url, title, id }) => {
                events[index] = match destination(root, path, dest_url) {
                    Some(url) => {
                        let (link_type, title, id) = (*link_type, title.clone(), id.clone());
                        Event::Start(Tag::Link { link_type, dest_url: url.into(), title, id })
                    }
                    None => {
                        is_dropped = true;
                        Event::Text(CowStr::Borrowed(""))
                    }
                };
            }
            Event::End(TagEnd::Link) if std::mem::take(&mut is_dropped) => {
                events[index] = Event::Text(CowStr::Borrowed(""))
            }
            _ => {}
        }
    }
    // The screenshots show the site that the reader has open, and would add a tenth to its size.
    let mut is_image = false;
    events.retain(|event| {
        let was_image = is_image;
        is_image = matches!(event, Event::Start(Tag::Image { .. })) || was_image && *event != Event::End(TagEnd::Image);
        !was_image && !is_image
    });

    let up = "../".repeat(path.strip_prefix(root)?.components().count());
    let mut out = String::from("<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n");
    out += "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n<title>";
    html::push_html(&mut out, [Event::Text(title.unwrap_or_default().into())].into_iter());
    out += &format!(
        "</title>\n<link rel=\"icon\" href=\"{up}icon.svg\">\n<link rel=\"stylesheet\" href=\"{up}page.css\">\n\
         <link rel=\"stylesheet\" href=\"{up}manual.css\">\n\
         <nav><a href=\"{up}index.html\">Simulator</a> <a href=\"{up}manual/index.html\">Manual</a></nav>\n<main>\n"
    );
    html::push_html(&mut out, events.into_iter());
    Ok(out + "</main>\n</html>\n")
}

/// Returns the text of the heading that `events` start with.
fn heading(events: &[Event<'_>]) -> String {
    let mut text = String::new();
    for event in events.iter().take_while(|event| !matches!(event, Event::End(TagEnd::Heading(_)))) {
        if let Event::Text(words) | Event::Code(words) = event {
            text += words;
        }
    }
    text
}

/// Returns the id that GitHub gives a heading, which the manual's links use.
fn anchor(heading: &str) -> String {
    let kept = heading.chars().filter(|c| c.is_alphanumeric() || " -_".contains(*c));
    kept.collect::<String>().to_lowercase().replace(' ', "-")
}

/// Returns the address of a link's target on the site; `None` for a file of the repository that the site lacks.
fn destination(root: &Path, page: &Path, url: &str) -> Option<String> {
    if url.contains("://") || url.starts_with('#') {
        return Some(url.to_owned());
    }
    let (file, fragment) = url.split_at(url.find('#').unwrap_or(url.len()));
    let target = page.parent()?.join(file).canonicalize().ok()?;
    if let Some((source, name)) = TOP.into_iter().find(|(source, _)| target == root.join(source)) {
        return Some(format!("{}{name}{fragment}", file.strip_suffix(source)?));
    }
    let stem = file.strip_suffix(".md").filter(|_| target.starts_with(root.join("docs")))?;
    Some(format!("{stem}.html{fragment}"))
}
