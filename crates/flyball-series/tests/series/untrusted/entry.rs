//! What must hold for any bytes. The tests and the fuzzer both run it.

use flyball_series::history::History;
use flyball_series::plan::Plan;
use flyball_series::{Format, Scrape};
use serde_json::{from_value, json};

/// The first line is a selector, and the rest are responses, separated by a zero byte. Nothing panics, values are finite, and it does
/// not matter in which pieces a response arrives.
pub(crate) fn exposition(bytes: &[u8]) {
    let mut parts = bytes.splitn(2, |byte| *byte == b'\n');
    let selector = String::from_utf8_lossy(parts.next().unwrap_or_default());
    let metrics = json!([{"name": "g", "gauge": selector}, {"name": "r", "rate": selector}, {"name": "h", "histogram": selector, "quantile": 0.9}]);
    let source = json!({"spec": {"pods": {"selector": {}, "port": 80}, "metrics": metrics}});
    let Some(plan) = from_value(source).ok().and_then(|source| Plan::of(&source)) else {
        return;
    };
    let responses = parts.next().unwrap_or_default().split(|byte| *byte == 0);
    for format in [Format::Text, Format::OpenMetrics] {
        let [whole, pieces] = [usize::MAX, 1 + bytes.len() % 7].map(|size| {
            let mut history = History::default();
            let results = responses.clone().zip(0..).map(|(body, number)| {
                let mut scrape = Scrape::new(&plan, format);
                body.chunks(size).try_for_each(|piece| scrape.feed(piece))?;
                let samples = scrape.finish();
                samples.map(|samples| history.add(&plan, &samples, number * 3000))
            });
            results.collect::<Vec<_>>()
        });
        assert_eq!(whole, pieces);
        assert!(
            whole
                .iter()
                .flatten()
                .flatten()
                .flatten()
                .all(|value| value.is_finite())
        );
    }
}
