//! The settings for which no other is better in both cost and pain (the Pareto front).

use super::score::Score;

/// Settings in the order of rising cost and falling pain. Of settings with equal results, the first
/// in the order of `K` is kept.
#[derive(Clone, Debug)]
pub(crate) struct Front<K> {
    points: Vec<(Score, K)>,
}

impl<K> Default for Front<K> {
    fn default() -> Self {
        Self { points: Vec::new() }
    }
}

impl<K: Ord> Front<K> {
    /// Adds a setting and removes those that are now worse. Returns `false` if a setting that is at
    /// least as good is present.
    pub(crate) fn add(&mut self, score: Score, key: K) -> bool {
        let cost = |score: &Score| (score.cost(), score.pain);
        let at = self
            .points
            .partition_point(|(known, _)| cost(known) < cost(&score));
        let same = self
            .points
            .get(at)
            .filter(|(known, _)| cost(known) == cost(&score));
        let is_beaten = match same {
            Some((_, known)) => *known <= key,
            None => at > 0 && self.points[at - 1].0.pain <= score.pain,
        };
        if is_beaten {
            return false;
        }
        let worse = self.points[at..]
            .iter()
            .take_while(|(known, _)| known.pain >= score.pain);
        let end = at + worse.count();
        self.points.splice(at..end, [(score, key)]);
        true
    }

    /// Whether a setting with this score could be added.
    pub(crate) fn can_add(&self, score: &Score) -> bool {
        let mut points = self.points.iter();
        !points.any(|(known, _)| known.cost() < score.cost() && known.pain <= score.pain)
    }

    /// All settings, the cheapest first.
    pub(crate) fn into_points(self) -> Vec<(Score, K)> {
        self.points
    }

    /// All settings, the cheapest first.
    pub(crate) fn points(&self) -> &[(Score, K)] {
        &self.points
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn score(pod_seconds: i64, pain: i64) -> Score {
        Score {
            pod_seconds,
            pain,
            pain_worst: pain,
            ..Score::default()
        }
    }

    /// Compares the result with a simple algorithm, for every sequence of four out of nine scores.
    #[test]
    fn the_front_does_not_depend_on_the_order_in_which_settings_are_added() {
        let scores: Vec<_> = (0..9).map(|index| score(index / 3, index % 3)).collect();
        for code in 0..9_usize.pow(4) {
            let sequence: Vec<_> = (0..4)
                .map(|place| code / 9_usize.pow(place) % 9)
                .map(|index| scores[index])
                .collect();
            let mut front = Front::default();
            for (order, score) in sequence.iter().enumerate() {
                front.add(*score, order);
            }
            let beats =
                |a: &Score, b: &Score| a.pod_seconds <= b.pod_seconds && a.pain <= b.pain && a != b;
            let mut expected: Vec<_> = sequence
                .iter()
                .enumerate()
                .filter(|(order, score)| {
                    !sequence.iter().any(|other| beats(other, score))
                        && !sequence[..*order].contains(score)
                })
                .map(|(order, score)| (*score, order))
                .collect();
            expected.sort_by_key(|(score, _)| score.pod_seconds);
            assert_eq!(front.into_points(), expected, "{sequence:?}");
        }
    }
}
