//! The words for a metric whose API gave no value.

use crate::input::metric_error::{Cause, Unread};
use crate::statement::{Id, Statement};

impl Unread {
    pub(crate) const fn id(&self) -> Id {
        match self.cause {
            Cause::NoValues => Id::NoSeriesIsNotZero,
            Cause::NoApi => Id::MetricsApiMissing,
            Cause::Down | Cause::NoResponse => Id::MetricsApiUnreachable,
            Cause::NoMetric => Id::MetricNotFound,
            Cause::Denied => Id::MetricForbidden,
            Cause::UnknownKind | Cause::Other => Id::MetricError,
        }
    }

    /// What is wrong, for the column of a table.
    pub(crate) fn short_finding(&self) -> String {
        let Self { api, name, .. } = self;
        match self.cause {
            Cause::NoValues => format!("no values for {name}"),
            Cause::NoApi => format!("no {api} metrics API"),
            Cause::Down => format!("{api} metrics API is down"),
            Cause::NoResponse => format!("{api} metrics did not respond"),
            Cause::NoMetric => format!("no metric {name}"),
            Cause::Denied => format!("controller may not read {name}"),
            Cause::UnknownKind => "unknown kind in describedObject".to_owned(),
            Cause::Other => format!("the request for {name} fails"),
        }
    }

    /// What is wrong, as the part of a sentence.
    pub(crate) fn statement(&self) -> Statement {
        let Self {
            api, name, message, ..
        } = self;

        let text = match self.cause {
            Cause::NoValues => return no_values(api, name),
            Cause::NoApi => {
                format!("{name} can't be read, because nothing serves the {api} metrics API")
            }
            Cause::Down => format!("{name} can't be read, because the {api} metrics API is down"),
            Cause::NoResponse => {
                format!("{name} can't be read, because the {api} metrics API did not respond")
            }
            Cause::NoMetric => format!("the {api} metrics API has no metric {name}"),
            Cause::Denied => format!("the controller may not read {name}"),
            Cause::UnknownKind => {
                format!("the controller doesn't know the kind of object that {name} describes")
            }
            Cause::Other => format!("the request for {name} to the {api} metrics API fails"),
        };

        Statement::of(
            &[Id::MetricFailed, self.id()],
            format!("{text} (\"{message}\")"),
        )
    }
}

/// The API returned an empty list.
pub(super) fn no_values(api: &str, name: &str) -> Statement {
    let text = if api == "resource" {
        format!("the resource metrics API answers, but has no {name} values for the pods")
    } else {
        format!(
            "the {api} metrics API returns no value for {name}, which counts as a failure and not as 0"
        )
    };
    Statement::of(&[Id::MetricFailed, Id::NoSeriesIsNotZero], text)
}
