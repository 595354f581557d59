//! Lets an answer begin with one short sentence, and shortens the messages that it quotes.

use std::ops::Range;

use flyball_text::screen::Screen;

use crate::words::shortened;

/// The first sentence takes at most so many lines of this screen.
const LINES_MAX: usize = 3;
const SCREEN: Screen = Screen::terminal(80);
/// Of a longer message, the middle is left out.
const MESSAGE_MAX: usize = 300;

const QUOTE_START: &str = " (\"";
const QUOTE_END: &str = "\")";

/// Where a long sentence can end, the best first, with the words that then begin the next one.
const JOINTS: [(&str, &str); 7] = [
    ("; ", ""),
    (", but ", "But "),
    (", so ", "So "),
    (", and ", ""),
    (", which ", "That "),
    (", because ", "That is because "),
    (": ", ""),
];
/// Only such a word is capitalized, because any other can be a name.
const COMMON_WORDS: &str = "a an all each if in it its no nothing one that the there these this \
                            changes while windows with without";

/// An answer, divided after its first sentence.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Opening {
    pub(super) sentence: String,
    /// It can be empty.
    pub(super) rest: String,
}

impl Opening {
    pub(super) fn of(answer: &str) -> Self {
        let end = own_words(answer, ". ").next();
        let (sentence, rest) = answer.split_at(end.map_or(answer.len(), |at| at + 1));
        let mut opening = Self {
            sentence: sentence.to_owned(),
            rest: rest.trim_start().to_owned(),
        };

        while !fits(&opening.sentence) && (opening.move_message() || opening.move_clause()) {}
        opening
    }

    /// Gives a quoted message a sentence of its own.
    fn move_message(&mut self) -> bool {
        let Some(quote) = quotes(&self.sentence).pop() else {
            return false;
        };

        let message = &self.sentence[quote.start + 2..quote.end - 1];
        self.rest = joined(&format!("The message is {message}."), &self.rest);
        self.sentence.replace_range(quote, "");
        true
    }

    /// Ends the sentence at the best joint that makes it fit.
    fn move_clause(&mut self) -> bool {
        let found = JOINTS.iter().find_map(|(joint, begin)| {
            let ends = own_words(&self.sentence, joint);
            let end = ends.filter(|end| fits(&self.sentence[..=*end])).last()?;
            Some((
                end,
                format!("{begin}{}", &self.sentence[end + joint.len()..]),
            ))
        });
        let Some((end, clause)) = found else {
            return false;
        };

        self.rest = joined(&capitalized(&clause), &self.rest);
        self.sentence.replace_range(end.., ".");
        true
    }
}

/// The text with short quotes. Our own words stay whole.
pub(super) fn with_short_quotes(text: &str) -> String {
    let mut short = text.to_owned();
    for quote in quotes(text).into_iter().rev() {
        let message = quote.start + QUOTE_START.len()..quote.end - QUOTE_END.len();
        short.replace_range(message.clone(), &shortened(&text[message], MESSAGE_MAX));
    }
    short
}

fn fits(sentence: &str) -> bool {
    // The first test saves the work for a text that can't fit.
    sentence.len() <= 4 * LINES_MAX * SCREEN.width()
        && SCREEN.paragraph("", sentence).lines().count() <= LINES_MAX
}

/// The quoted messages with their brackets, and the space in front. One ends where our own punctuation follows.
fn quotes(text: &str) -> Vec<Range<usize>> {
    let mut quotes: Vec<Range<usize>> = Vec::new();

    loop {
        let from = quotes.last().map_or(0, |quote| quote.end);
        let Some(start) = text[from..].find(QUOTE_START).map(|at| from + at) else {
            return quotes;
        };

        let message = start + QUOTE_START.len();
        let ends = text[message..].match_indices(QUOTE_END);
        let mut ends = ends.map(|(at, _)| message + at + QUOTE_END.len());
        let is_end = |end: &usize| *end == text.len() || text[*end..].starts_with(['.', ',', ';']);
        match ends.find(is_end) {
            Some(end) => quotes.push(start..end),
            None => return quotes,
        }
    }
}

/// The positions of `words` outside of quoted messages and brackets.
fn own_words<'t>(text: &'t str, words: &'t str) -> impl Iterator<Item = usize> + use<'t> {
    let mut quotes = quotes(text).into_iter().peekable();
    let mut depth = 0_usize;

    text.char_indices().filter_map(move |(at, letter)| {
        quotes.next_if(|quote| quote.end <= at);
        match letter {
            _ if quotes.peek().is_some_and(|quote| quote.contains(&at)) => return None,
            '(' => depth += 1,
            ')' => depth = depth.saturating_sub(1),
            _ => {}
        }
        (depth == 0 && text[at..].starts_with(words)).then_some(at)
    })
}

fn capitalized(clause: &str) -> String {
    let word = clause.split(' ').next().unwrap_or_default();
    if COMMON_WORDS.split(' ').any(|common| common == word) {
        clause[..1].to_uppercase() + &clause[1..]
    } else {
        clause.to_owned()
    }
}

fn joined(first: &str, second: &str) -> String {
    format!("{first} {second}").trim_end().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_full_stop_in_a_message_does_not_end_the_sentence() {
        let opening = Opening::of("web waits (\"no \"claim\" found. Sorry\"). CPU is at 0.5%.");

        assert_eq!(
            opening.sentence,
            "web waits (\"no \"claim\" found. Sorry\")."
        );
        assert_eq!(opening.rest, "CPU is at 0.5%.");
    }

    #[test]
    fn a_long_message_gets_a_sentence_of_its_own() {
        let message = "no node fits; ".repeat(20);
        let opening = Opening::of(&format!("web waits (\"{message}\"), and fails. Sorry."));

        assert_eq!(opening.sentence, "web waits, and fails.");
        assert_eq!(
            opening.rest,
            format!("The message is \"{message}\". Sorry.")
        );
    }

    #[test]
    fn a_long_sentence_ends_after_a_clause() {
        let words = "very ".repeat(30);
        let opening = Opening::of(&format!(
            "web stays: it is {words}low; if it stays {words}low, it ends."
        ));

        assert_eq!(opening.sentence, format!("web stays: it is {words}low."));
        assert_eq!(opening.rest, format!("If it stays {words}low, it ends."));
    }

    #[test]
    fn only_a_quoted_message_is_shortened() {
        let words = "word ".repeat(100);

        assert_eq!(with_short_quotes(&words), words);
        assert!(with_short_quotes(&format!("It fails (\"{words}\").")).contains(" ... "));
    }
}
