//! Which series in the result of a query a request is about.

use flyball_api::selector::{Labels, Requirement};
use flyball_series::source::Metric;
use flyball_series::source::request::{Request, Subject};

#[derive(Clone, Copy)]
pub(in crate::metrics::sources) struct Filter<'a> {
    /// Those of the autoscaler's selector, unless the metric already applies them.
    requirements: &'a [Requirement],
    /// The label that names objects, and the name of the described one.
    object: Option<(&'a str, &'a str)>,
}

impl<'a> Filter<'a> {
    pub(in crate::metrics::sources) fn new(request: &'a Request<'_>, metric: &'a Metric) -> Self {
        let label = metric
            .object
            .as_ref()
            .and_then(|object| object.label.as_deref());
        let name = match request.subject {
            Subject::Object { name, .. } if !request.subject.is_source() => Some(name),
            _ => None,
        };

        Self {
            requirements: if metric.for_selector.is_some() {
                &[]
            } else {
                request.series.requirements()
            },
            object: label.zip(name),
        }
    }

    pub(in crate::metrics::sources) const fn is_everything(self) -> bool {
        self.requirements.is_empty() && self.object.is_none()
    }

    pub(in crate::metrics::sources) fn matches(self, labels: &Labels) -> bool {
        let value = |label: &str| labels.get(label).map(String::as_str);
        self.requirements
            .iter()
            .all(|one| one.matches(value(one.key())))
            && self
                .object
                .is_none_or(|(label, name)| value(label) == Some(name))
    }

    /// The labels without which no series matches.
    pub(super) fn needed_labels(self) -> impl Iterator<Item = &'a str> {
        let needed = self.requirements.iter().filter(|one| !one.matches(None));
        needed
            .map(Requirement::key)
            .chain(self.object.map(|(label, _)| label))
    }
}
