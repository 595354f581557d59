//! The query of a rule for one request, and the words for its errors.

use flyball_client::prometheus::QueryError;
use flyball_manifest::adapter::catalog::rule_match::RuleMatch;
use flyball_series::source::request::{Request, Subject};

use super::RuleError;

/// **Bound:** the characters of a query in an error, which becomes a condition and an event.
const QUOTED_MAX: usize = 400;
/// Parts of the errors that Thanos and VictoriaMetrics send in place of a partial answer.
const STORE_ERRORS: [&str; 2] = ["proxy Series()", "vmstorage"];

pub(super) struct RuleQuery<'a> {
    pub(super) rule: &'a RuleMatch,
    pub(super) text: String,
    /// The names of the described objects.
    pub(super) objects: &'a [&'a str],
}

impl<'a> RuleQuery<'a> {
    /// `pods` are the names of the selected pods, if the request is about pods.
    pub(super) fn new(
        rule: &'a RuleMatch,
        request: &'a Request<'a>,
        pods: &'a [&'a str],
    ) -> Result<Self, RuleError> {
        let title = rule.title();
        let objects = match &request.subject {
            Subject::Pods if pods.is_empty() => {
                let why = format!("{title} has it, but no pod matches the selector");
                return Err(RuleError::NoValue(why));
            }
            Subject::Pods => pods,
            Subject::Object { name, .. } => std::slice::from_ref(name),
            Subject::External => &[],
        };

        let text = rule.query(request, objects).map_err(|why| {
            let why = format!("{title} has no query for this request: {why}");
            // The adapter does not find such a custom metric.
            if rule.lacks_namespace_label() && rule.kind.is_some() {
                return RuleError::NoValue(why);
            }
            RuleError::Failed(why)
        })?;
        Ok(Self {
            rule,
            text,
            objects,
        })
    }

    /// A sentence with the rule, the query, and what became of it.
    pub(super) fn report(&self, outcome: &str) -> String {
        let mut quoted = self.text.split_whitespace().collect::<Vec<_>>().join(" ");
        if let Some((end, _)) = quoted.char_indices().nth(QUOTED_MAX) {
            quoted.replace_range(end.., "...");
        }
        format!("{} sent `{quoted}`: {outcome}", self.rule.title())
    }

    pub(super) fn failed(&self, error: &QueryError) -> RuleError {
        let advice = match error {
            QueryError::TimedOut(_) => "; the controller's --pod-metrics-timeout sets the limit",
            QueryError::TooLarge(_) => {
                "; the controller's --pod-metrics-max-bytes sets Flyball's limit"
            }
            _ => "",
        };
        RuleError::Failed(self.report(&(describe(error) + advice)))
    }
}

/// An error of Prometheus, without its series. A rule can read those of any namespace, which the user may not see.
pub(super) fn describe(error: &QueryError) -> String {
    let mut text = error.to_string();
    let lacks_store = matches!(error, QueryError::Partial(_))
        || STORE_ERRORS.iter().any(|part| text.contains(part));

    if let Some(start) = text.find('{') {
        // A long message is cut, perhaps within a series.
        let end = text.rfind('}').filter(|end| text.rfind('{') < Some(*end));
        text.replace_range(start..end.map_or(text.len(), |end| end + 1), "{...}");
    }
    if lacks_store {
        text += "; with --adapter-partial-responses, Prometheus decides whether a part of its data is enough";
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_shows_no_labels_of_series() {
        let failed = |text: &str| describe(&QueryError::Failed(text.to_owned()));
        let error = r#"found duplicate series for the match group {pod="pay"} on the right: [{team="a"}, {team="b"}]"#;

        assert!(failed(error).ends_with("for the match group {...}]"));
        assert!(failed(r#"{a="b"}, {team="a"#).ends_with(": {...}"));
        assert!(failed("summ(a{}): unknown func").ends_with("unknown func"));
        assert!(failed("no such host").ends_with("no such host"));
    }
}
