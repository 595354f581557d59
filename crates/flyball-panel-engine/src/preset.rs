//! The scenarios that the web UI offers: those of `scenarios/`, and the one that was passed to the
//! command.

use flyball_scenario::scenario::read::Document;
use serde::Serialize;

/// A scenario with a name.
#[derive(Clone, Debug, Serialize)]
pub struct Preset {
    /// A short name, which is used in addresses.
    pub name: String,
    /// The scenario as YAML.
    pub text: String,
}

/// The names and texts of the files in `scenarios/`.
const FILES: &[(&str, &str)] = include!(concat!(env!("OUT_DIR"), "/scenarios.rs"));

/// The presets. The one that was passed to the command is the first.
pub fn presets(own: Option<Preset>) -> Vec<Preset> {
    let known = scenarios().filter_map(|(name, text)| {
        // The web UI can't open files, so they are replaced by their points. Reading all scenarios
        // would delay its first picture.
        let text = if FILES
            .iter()
            .any(|(file, _)| is_data(file) && text.contains(file))
        {
            Document::read(text.as_bytes(), &scenario_data).ok()?.text()
        } else {
            text.to_owned()
        };
        let name = name.to_owned();
        Some(Preset { name, text })
    });
    own.into_iter().chain(known).collect()
}

fn is_data(file: &str) -> bool {
    file.strip_suffix(".yaml").is_none()
}

/// The names and texts of the built-in scenarios.
pub fn scenarios() -> impl Iterator<Item = (&'static str, &'static str)> {
    let named = FILES.iter();
    named.filter_map(|(name, text)| Some((name.strip_suffix(".yaml")?, *text)))
}

/// The text of a file that a built-in scenario uses.
///
/// # Errors
/// There is no such file.
pub fn scenario_data(wanted: &str) -> Result<String, String> {
    let found = FILES.iter().find(|(name, _)| *name == wanted);
    let (_, text) = found.ok_or("there is no such file")?;
    Ok((*text).to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_scenario_is_a_preset() {
        let files = FILES
            .iter()
            .filter_map(|(name, _)| name.strip_suffix(".yaml"));
        let presets = presets(None);
        assert_eq!(presets.len(), files.count());
        for Preset { name, text } in presets {
            let document = Document::read(text.as_bytes(), &|_| Err(String::new())).unwrap();
            assert!(document.scenario().unwrap().world().is_ok(), "{name}");
        }
    }

    #[test]
    fn addresses_that_people_have_saved_still_have_their_scenario() {
        let saved = "article-ramp article-spike canary-shared-labels diurnal-week external-every-3-seconds flapping \
            memory-never-shrinks metric-kinds metric-outage nodes-full queue-from-zero quota-bound retry-storm \
            rollout-under-load short-period-behavior short-period-flags slow-jvm";
        for name in saved.split_whitespace() {
            assert!(scenarios().any(|(known, _)| known == name), "{name}");
        }
    }
}
