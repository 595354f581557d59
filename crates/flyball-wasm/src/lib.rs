//! The simulator for a browser, without generated glue. JavaScript calls [`reserve`], writes the scenario's UTF-8 text to the
//! address it gets, calls [`simulate`], and reads as many bytes as that returns from the address that [`result`] returns.
//! `run.mjs` does so under Node. The static page calls [`respond`] in the same way, with one of its requests.

use std::cell::RefCell;

use flyball_api::InputError;
use flyball_panel_engine::{Background, respond_with};
use flyball_scenario::output::report::Report;
use flyball_scenario::scenario::read::Document;
use flyball_sim::recording::Recording;
use serde_json::json;

thread_local! {
    /// The scenario's text, then the result.
    static TEXT: RefCell<Vec<u8>> = const { RefCell::new(Vec::new()) };
}

#[cfg(target_arch = "wasm32")]
#[link(wasm_import_module = "page")]
unsafe extern "C" {
    /// Tells the page how many percent of a search are done.
    safe fn progress(percent: u32);
}

#[cfg(not(target_arch = "wasm32"))]
const fn progress(_percent: u32) {}

/// Makes room for the text of a scenario and returns where it has to be written.
#[unsafe(no_mangle)]
pub extern "C" fn reserve(bytes: usize) -> *mut u8 {
    TEXT.with_borrow_mut(|text| {
        *text = vec![0; bytes];
        text.as_mut_ptr()
    })
}

/// Runs the scenario and returns the length of the result in bytes.
#[unsafe(no_mangle)]
pub extern "C" fn simulate() -> usize {
    TEXT.with_borrow_mut(|text| {
        *text = answer(text).into_bytes();
        text.len()
    })
}

/// Answers a request of the page and returns the length of the result in bytes. The text is the route, a line break, and the request
/// as JSON. The result is `+` and the response, or `-` and why there is none.
#[unsafe(no_mangle)]
pub extern "C" fn respond() -> usize {
    TEXT.with_borrow_mut(|text| {
        *text = response(&String::from_utf8_lossy(text)).into_bytes();
        text.len()
    })
}

fn response(text: &str) -> String {
    let (route, request) = text.split_once('\n').unwrap_or((text, "null"));
    let request = serde_json::from_str(request).map_err(Into::into);
    // The page stops a search by ending its worker.
    let mut go_on = |percent: u8| {
        progress(percent.into());
        true
    };
    match request
        .and_then(|request| respond_with(route, request, &Background::default(), &mut go_on))
    {
        Ok(response) => format!("+{}", response.text),
        Err(why) => format!("-{why}"),
    }
}

/// Where the result is, until the next call.
#[unsafe(no_mangle)]
pub extern "C" fn result() -> *const u8 {
    TEXT.with_borrow(Vec::as_ptr)
}

/// The report of a scenario as JSON on one line, or `{"error": …}`.
#[must_use]
pub fn answer(scenario: &[u8]) -> String {
    let report = report(scenario).map(|report| json!(report));
    report
        .unwrap_or_else(|error| json!({"error": error}))
        .to_string()
}

fn report(scenario: &[u8]) -> Result<Report, InputError> {
    let open = |name: &str| Err(format!("{name} cannot be opened in a browser"));
    let refused = |refused: flyball_scenario::scenario::read::Refused| {
        let problems = refused.0.iter().map(|problem| {
            let line = problem.line;
            let column = problem.column;
            let message = &problem.message;
            format!("{line}:{column}: {message}")
        });
        problems.collect::<Vec<_>>().join("\n")
    };
    let document = Document::read(scenario, &open).map_err(refused)?;
    let scenario = document.scenario().map_err(refused)?;
    let world = scenario.world().map_err(InputError::new)?;
    Ok(Report::of(&world, &Recording::of(&world)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scenario_becomes_its_report_and_a_broken_one_an_error_with_its_place() {
        let ramp = include_bytes!("../../../scenarios/article-ramp.yaml");
        assert!(answer(ramp).contains(r#""autoscalers":[{"#));
        let broken = answer(b"duration: 10m\nworkload: []\n");
        assert!(broken.starts_with(r#"{"error":"2:1: "#), "{broken}");
    }
}
