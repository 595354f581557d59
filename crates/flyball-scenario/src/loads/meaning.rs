//! What the user can say about a file that has two readings, and the sentence that asks for it.

use std::str::FromStr;

use super::Reading;

/// One answer to a question that a file leaves open.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Meaning {
    /// `3/7/26` is 3 July.
    DayFirst,
    /// `3/7/26` is 7 March.
    MonthFirst,
    /// `26/03/07` is 7 March.
    YearFirst,
    /// `00:30` is half an hour.
    HoursMinutes,
    /// `00:30` is half a minute.
    MinutesSeconds,
    /// `1,200` is 1200.
    DecimalPoint,
    /// `1,200` is 1.2.
    DecimalComma,
    /// Nothing has happened where rows are missing.
    GapsZero,
    /// Nothing was recorded there.
    GapsUnrecorded,
    /// Rows with the same time are parts of the load, such as pods.
    RepeatsSum,
    /// They are samples of the whole load, whose times were rounded.
    RepeatsMean,
    /// An average is that of all pods together over some time, and not that of one pod.
    Total,
}

/// The answers to each question, with their names.
const QUESTIONS: [&[(Meaning, &str)]; 6] = [
    &[
        (Meaning::DayFirst, "day/month"),
        (Meaning::MonthFirst, "month/day"),
        (Meaning::YearFirst, "year/month"),
    ],
    &[
        (Meaning::HoursMinutes, "hh:mm"),
        (Meaning::MinutesSeconds, "mm:ss"),
    ],
    &[
        (Meaning::DecimalPoint, "decimal-point"),
        (Meaning::DecimalComma, "decimal-comma"),
    ],
    &[
        (Meaning::GapsZero, "gaps-zero"),
        (Meaning::GapsUnrecorded, "gaps-unrecorded"),
    ],
    &[
        (Meaning::RepeatsSum, "repeats-sum"),
        (Meaning::RepeatsMean, "repeats-mean"),
    ],
    &[(Meaning::Total, "total")],
];

fn all() -> impl Iterator<Item = (Meaning, &'static str)> {
    QUESTIONS.into_iter().flatten().copied()
}

impl Meaning {
    pub(super) fn name(self) -> &'static str {
        let found = all().find(|(meaning, _)| *meaning == self);
        found.map_or("", |(_, name)| name)
    }

    fn contradicts(self, other: Self) -> bool {
        let has = |answers: &[(Self, &str)], wanted| answers.iter().any(|(one, _)| *one == wanted);
        let mut questions = QUESTIONS.into_iter();

        self != other && questions.any(|answers| has(answers, self) && has(answers, other))
    }
}

impl FromStr for Meaning {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let found = all().find(|(_, name)| name.eq_ignore_ascii_case(text));

        found.map(|(meaning, _)| meaning).ok_or_else(|| {
            let names: Vec<_> = all().map(|(_, name)| name).collect();
            format!("use one of {}", names.join(", "))
        })
    }
}

impl Reading {
    /// The user's answer to the question that `meaning` is about. The last one counts.
    pub(super) fn answer(&self, meaning: Meaning) -> Option<Meaning> {
        let mut given = self.meanings.iter().copied();
        given.rfind(|one| *one == meaning || one.contradicts(meaning))
    }

    /// Asks the user to choose. Each reading has what `subject` is with it.
    pub(super) fn ask(&self, subject: &str, readings: &[(Meaning, String)]) -> String {
        let option = |(meaning, _): &(Meaning, String)| self.option("as", meaning.name());
        let options: Vec<_> = readings.iter().map(option).collect();
        let results: Vec<_> = readings.iter().map(|(_, text)| text.as_str()).collect();

        format!(
            "{subject} can mean {}; add {}",
            results.join(" or "),
            options.join(" or ")
        )
    }
}
