//! Attaches the doubt of an edit that is not evaluated to the files that it may change.

use super::doubts::{self, Doubt};
use super::paths::{self, is_configuration, name};
use super::{Machines, Origin, Stored, Text};
use crate::{Kind, kind_of_options};

/// Number of doubts about unread files beyond which they are merged.
const MAX_PENDING: usize = 200;

impl Stored {
    /// Returns the kind of server that the file could configure, judging by its contents.
    pub(super) fn kind(&self) -> Option<Kind> {
        kind_of_options("", &self.text.plain()).filter(|kind| matches!(kind, Kind::Broker | Kind::Ensemble))
    }
}

impl Machines<'_> {
    /// Records an edit of the file at `path` that cannot be evaluated.
    pub(crate) fn not_followed(&mut self, host: &str, path: &str, doubt: Doubt) {
        let is_of_server = is_configuration(path) && !paths::is_backup_or_template(path);
        self.has_unknown_edit |= is_of_server;
        let origin = doubt.origin.clone();
        let remark = format!("{} is not followed: `{}` may differ from the simulated settings", doubt.what, name(path));
        // The deciding keys of a file that was found are reported with its server.
        let is_harmless = doubt.keys.is_empty();
        let is_found = self.doubt(host, path, doubt, true);
        if is_of_server && (is_harmless || !is_found) {
            self.remark(&origin, remark);
        }
    }

    /// Records that the file at `path` may have changed, and returns whether it was found. If `is_edit` is not set,
    /// the command may only have read it, so a default file does not become that of a server.
    pub(super) fn doubt(&mut self, host: &str, path: &str, doubt: Doubt, is_edit: bool) -> bool {
        if paths::is_uncertain(path) {
            self.doubt_matching(host, path, &doubt);
        }
        let is_wanted = is_configuration(path) || self.has(host, path);
        let Some((own, mut text)) = is_wanted.then(|| self.locate(host, path, &doubt.origin)).flatten() else {
            self.add_pending(host, path, doubt);
            return false;
        };

        text.doubt(doubt.clone());
        self.doubt_other_names(host, &own, &text, &doubt.origin);
        if let Some(file) = self.files.iter_mut().find(|file| file.host == host && file.path == own) {
            file.is_written |= is_edit || !text.is_shipped;
            file.text = text;
        }
        true
    }

    /// Records that any configuration whose path matches `pattern` may have changed, even one that is not read yet.
    pub(super) fn doubt_matching(&mut self, host: &str, pattern: &str, doubt: &Doubt) {
        let mut doubt = Doubt { is_blind: true, ..doubt.clone() };
        self.doubt_stored(host, pattern, &doubt);
        // ZooKeeper's servers cannot be given with `--set`, so a command that names neither them nor the file, and
        // runs before the file is first used, is taken to leave them alone.
        if doubt.keys == doubts::any() {
            doubt.keys = doubts::settings();
        }
        self.add_pending(host, pattern, doubt);
    }

    /// Like [`Self::doubt_matching`], for the files that have been read or written.
    pub(super) fn doubt_stored(&mut self, host: &str, pattern: &str, doubt: &Doubt) {
        for file in self.files.iter_mut().filter(|file| file.host == host && file.path != pattern) {
            if paths::may_be(pattern, &file.path) && (is_configuration(&file.path) || file.kind().is_some()) {
                file.text.doubt(doubt.clone());
            }
        }
    }

    fn add_pending(&mut self, host: &str, pattern: &str, doubt: Doubt) {
        if doubt.keys.is_empty() {
            return;
        }
        let entry = if self.pending.len() < MAX_PENDING {
            (host.to_owned(), pattern.to_owned(), doubt)
        } else {
            self.pending.retain(|(own, ..)| own != host);
            (host.to_owned(), "*".to_owned(), Doubt { keys: doubts::any(), is_blind: false, ..doubt })
        };
        if !self.pending.contains(&entry) {
            self.pending.push(entry);
        }
    }

    /// Doubts the `running` files of a kind if such a server starts with a file whose contents cannot be worked out.
    /// They may only be what that file was made from, or belong to other servers.
    pub(super) fn doubt_unknown_starts(&self, kind: Kind, running: &mut [Stored]) {
        for started in self.started.iter().filter(|file| file.kind().is_none()) {
            let name = name(&started.path);
            let is_of_zookeeper = name.contains("zoo") || name.contains("zk");
            if is_of_zookeeper != (kind == Kind::Ensemble) {
                continue;
            }

            let Text { lines, doubts, .. } = &started.text;
            let cause = lines.first().map(|line| &line.origin).or(doubts.first().map(|doubt| &doubt.origin));
            for file in running.iter_mut() {
                let origin = cause.or(file.text.lines.first().map(|line| &line.origin)).cloned().unwrap_or_default();
                let what = format_args!("the content of `{name}`, with which a server starts,");
                file.text.doubt(Doubt::new(doubts::any(), &origin, what));
            }
        }
    }

    /// Doubts the changes from `old` to `new` if the current Ansible task may not run.
    pub(super) fn doubt_guess(&self, old: &Text, new: &mut Text) {
        if let Some(guess) = &self.guess {
            new.doubt_differences(old, guess, "this condition, which depends on the host,");
        }
    }

    /// Doubts the files that may be the one at `path` under another name, now that it has the contents `text`.
    pub(super) fn doubt_other_names(&mut self, host: &str, path: &str, text: &Text, by: &Origin) {
        for file in self.files.iter_mut().filter(|file| file.host == host && file.path != path) {
            let is_pair = |pair: &[String; 2]| pair.contains(&file.path) && pair.iter().any(|own| own == path);
            let is_linked = self.links.iter().any(|(own, pair)| own == host && is_pair(pair));
            let is_alike = (path.contains('$') || file.path.contains('$'))
                && is_configuration(path)
                && paths::common_suffix_len(&file.path, path).is_some();
            if is_linked || is_alike {
                file.text.doubt_differences(
                    text,
                    by,
                    format_args!("the edit of `{path}`, which may be `{}`,", file.path),
                );
            }
        }
    }
}
