//! Which workload a reference probably means if none has its name. [`crate::resolve`] finds those that exist.

/// How many letters two names differ in, apart from a kind at their ends, which people often forget in a reference.
pub fn distance(one: &str, other: &str) -> usize {
    strsim::osa_distance(stem(one), stem(other)).min(strsim::osa_distance(one, other))
}

/// Whether a reference to `written` probably means the workload `name`.
pub(crate) fn is_meant(name: &str, written: &str) -> bool {
    // Short names such as `db` and `web` are always near each other.
    let most = (name.len().min(written.len()) / 3).min(2);
    let is_near = || {
        name.len().abs_diff(written.len()) <= most && strsim::osa_distance(name, written) <= most
    };
    stem(name) == stem(written) || is_near()
}

fn stem(name: &str) -> &str {
    let kinds = ["-deployment", "-deploy", "-statefulset"];
    let stem = kinds.iter().find_map(|kind| name.strip_suffix(kind));
    stem.unwrap_or(name)
}

/// Names among which those near another name are found, in a time that does not grow with their number.
#[derive(Clone, Debug, Default)]
pub struct SimilarNames {
    sorted: Vec<String>,
    /// Each name backwards, sorted, with its position in `sorted`.
    reversed: Vec<(String, usize)>,
}

impl SimilarNames {
    /// **Bound:** the names on each side of a name that are compared with it, in each of the two orders.
    const NEIGHBOURS: usize = 4;
    /// Up to this many names, all are compared.
    const FEW: usize = 64;

    /// Sorts the names.
    pub fn new<'n>(names: impl IntoIterator<Item = &'n str>) -> Self {
        let mut sorted: Vec<_> = names.into_iter().map(str::to_owned).collect();
        sorted.sort_unstable();
        sorted.dedup();
        let mut reversed: Vec<_> = sorted.iter().map(|name| backwards(name)).zip(0..).collect();
        reversed.sort_unstable();
        Self { sorted, reversed }
    }

    /// The names that a reference to `written` probably means, sorted. Of many names, only those that share the longest
    /// beginning or ending with it are compared, so one with typing errors at both ends can be missed.
    pub fn meant_by(&self, written: &str) -> Vec<&str> {
        let count = self.sorted.len();
        let reach = if count <= Self::FEW {
            count
        } else {
            Self::NEIGHBOURS
        };
        let around = |at: usize| at.saturating_sub(reach)..count.min(at + reach);
        let reversed = backwards(written);
        let by_ending = around(self.reversed.partition_point(|(name, _)| *name < reversed));
        let mut near: Vec<_> =
            around(self.sorted.partition_point(|name| **name < *stem(written))).collect();
        near.extend(
            self.reversed[by_ending]
                .iter()
                .map(|(_, position)| position),
        );
        near.sort_unstable();
        near.dedup();
        let names = near
            .into_iter()
            .map(|position| self.sorted[position].as_str());
        names.filter(|name| is_meant(name, written)).collect()
    }
}

fn backwards(name: &str) -> String {
    name.chars().rev().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_typing_error_at_either_end_is_found_among_many_names() {
        let mut names: Vec<_> = (0..1000).map(|number| format!("depot-{number}")).collect();
        names.push("checkout".to_owned());
        let names = SimilarNames::new(names.iter().map(String::as_str));
        for written in ["xheckout", "checkoux", "chekcout", "checkout-deployment"] {
            assert_eq!(names.meant_by(written), ["checkout"], "{written}");
        }
        assert_eq!(names.meant_by("basket"), [""; 0]);
    }
}
