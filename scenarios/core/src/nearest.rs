//! The valid word nearest to one that is not valid.

/// The candidate nearest to `word`, if one is near enough to be meant: at most a third of its letters differ, or it begins
/// with it. Of several as near, one of the same letters is the likeliest: fingers swap them.
pub fn nearest<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let word = word.to_lowercase();
    let letters = |word: &str| {
        let mut letters: Vec<char> = word.chars().collect();
        letters.sort_unstable();
        letters
    };
    let distance = |candidate: &'a str| {
        let lower = candidate.to_lowercase();
        (strsim::damerau_levenshtein(&word, &lower), letters(&word) != letters(&lower), candidate)
    };
    candidates
        .into_iter()
        .map(distance)
        .filter(|(distance, _, candidate)| {
            *distance <= (candidate.chars().count().max(3) / 3).min(6)
                || (word.len() >= 3 && candidate.to_lowercase().starts_with(&word))
        })
        .min()
        .map(|(_, _, candidate)| candidate)
}

/// `; did you mean ...?` or nothing.
pub fn hint<'a>(word: &str, candidates: impl IntoIterator<Item = &'a str>) -> String {
    nearest(word, candidates).map_or_else(String::new, |word| format!("; did you mean `{word}`?"))
}
