//! The error for an unknown command or flag, with what the user may have meant. A wrong tip is worse than none.

use std::ffi::OsString;

use clap::error::{ContextKind, ContextValue, ErrorKind};

use super::missing::for_missing_files;
use super::{TASKS, rows};

/// Each command, and the names that other tools have for its task.
const SYNONYMS: [(&str, &str); 12] = [
    (
        "explain",
        "describe get inspect list ls show status top watch why",
    ),
    ("doctor", "check debug diagnose health status"),
    ("timeline", "events history log logs"),
    ("bundle", "dump export"),
    ("lint", "analyze audit check fix scan test verify"),
    ("simulate", "plan run test try"),
    ("panel", "dashboard gui open serve ui web"),
    ("tune", "advise optimize recommend suggest"),
    (
        "backtest",
        "advise analyze optimize recommend report suggest",
    ),
    ("up", "demo example init run start try"),
    ("controller", "assist install operator pause resume run"),
    ("adopt", "migrate"),
];

/// A word with more wrong letters is another word, and no typing error.
const WRONG_LETTERS_MAX: usize = 2;

/// The message if clap has refused the command line `words`.
pub(crate) fn for_refusal(words: &[OsString], mut refusal: clap::Error) -> String {
    if let Some(message) = for_unknown_command(words, &refusal) {
        return message;
    }

    let command = words.get(1).and_then(|word| word.to_str());
    if let Some(message) = command.and_then(|name| for_missing_files(name, &refusal)) {
        return message;
    }

    if refusal.kind() == ErrorKind::UnknownArgument {
        remove_wrong_tips(&mut refusal);
    }
    refusal.render().to_string()
}

/// clap offers any flag with some of the same letters, or else to pass the unknown one as a name.
fn remove_wrong_tips(refusal: &mut clap::Error) {
    let text = |kind| refusal.get(kind).map(ToString::to_string);
    let both = text(ContextKind::InvalidArg).zip(text(ContextKind::SuggestedArg));

    if both.is_some_and(|(typed, flag)| !is_similar(&typed, &flag)) {
        refusal.remove(ContextKind::SuggestedArg);
        // It has that flag, too.
        refusal.remove(ContextKind::Usage);
    }
    refusal.remove(ContextKind::Suggested);
}

fn is_similar(typed: &str, known: &str) -> bool {
    known.starts_with(typed)
        || typed.starts_with(known)
        || strsim::damerau_levenshtein(typed, known) <= WRONG_LETTERS_MAX
}

/// `None` unless the reason is that Flyball has no such command.
fn for_unknown_command(words: &[OsString], refusal: &clap::Error) -> Option<String> {
    let typed = refusal.get(ContextKind::InvalidSubcommand)?.to_string();
    // clap reports the same for a word after a command that has its own subcommands.
    let is_unknown = refusal.kind() == ErrorKind::InvalidSubcommand;
    if !is_unknown || words.get(1)?.to_str()? != typed {
        return None;
    }

    let mut meant = with_synonym(&typed);
    if meant.is_empty() {
        meant = with_similar_name(refusal);
        meant.retain(|name| is_similar(&typed, name));
    }

    // Unlike clap's suggestions, the tasks have no hidden command.
    let listed = TASKS.iter().flat_map(|(_, commands)| *commands);
    let mut suggestions = rows(listed.filter(|(name, _)| meant.contains(name)));
    if !suggestions.is_empty() {
        suggestions.insert_str(0, "\nDid you mean this?\n");
    }

    Some(format!(
        "error: unrecognized subcommand '{typed}'\n\
         {suggestions}\n\
         `flyball --help` lists all commands."
    ))
}

fn with_synonym(typed: &str) -> Vec<&'static str> {
    SYNONYMS
        .iter()
        .filter(|(_, synonyms)| synonyms.split(' ').any(|synonym| synonym == typed))
        .map(|(command, _)| *command)
        .collect()
}

fn with_similar_name(refusal: &clap::Error) -> Vec<&str> {
    match refusal.get(ContextKind::SuggestedSubcommand) {
        Some(ContextValue::Strings(names)) => names.iter().map(String::as_str).collect(),
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use clap::Parser as _;

    use super::*;
    use crate::Cli;

    fn message(line: &str) -> Option<String> {
        let words: Vec<_> = line.split(' ').map(OsString::from).collect();
        let refusal = Cli::try_parse_from(&words).unwrap_err();
        for_unknown_command(&words, &refusal)
    }

    #[test]
    fn each_synonym_and_a_typing_error_lead_to_their_command() {
        for (command, guesses) in SYNONYMS.into_iter().chain([("explain", "explian")]) {
            for guess in guesses.split(' ') {
                let text = message(&format!("flyball {guess} hpa/web")).unwrap();
                assert!(text.contains(&format!("\n  {command} ")), "{text}");
            }
        }
    }

    #[test]
    fn only_a_typing_error_gets_a_similar_word_as_a_tip() {
        for (line, tip) in [
            ("flyball explain --detials", Some("'--details'")),
            ("flyball lint --all", Some("'--all-namespaces'")),
            ("flyball explain --no-headers", None),
            ("flyball explain --sort-by", None),
            ("flyball simulate web --replicas", None),
            ("flyball apply", None),
        ] {
            let words: Vec<_> = line.split(' ').map(OsString::from).collect();
            let text = for_refusal(&words, Cli::try_parse_from(&words).unwrap_err());

            match tip {
                Some(tip) => assert!(text.contains(tip), "{text}"),
                None => assert!(
                    !text.contains("tip:") && !text.contains("Did you"),
                    "{text}"
                ),
            }
            assert!(!text.contains("--no-render"), "{text}");
        }
    }

    #[test]
    fn a_hidden_command_is_never_suggested() {
        for line in ["flyball check", "flyball check-relase"] {
            let text = message(line).unwrap();
            assert!(!text.contains("check-release"), "{text}");
        }
    }

    #[test]
    fn a_mistake_after_a_known_command_keeps_its_own_message() {
        for line in ["flyball shadow status", "flyball up --status"] {
            assert_eq!(message(line), None, "{line}");
        }
    }
}
