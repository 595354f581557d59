//! The causes of an error of the connection.

use std::error::Error;
use std::io;

use tower::BoxError;

/// The error and each of its causes.
pub(crate) fn causes(error: &BoxError) -> impl Iterator<Item = &(dyn Error + 'static)> {
    let first: &(dyn Error + 'static) = &**error;

    std::iter::successors(Some(first), |&error| {
        // The source of an io::Error skips the error inside it.
        let inner = error
            .downcast_ref::<io::Error>()
            .and_then(io::Error::get_ref);
        inner.map_or_else(|| error.source(), |inner| Some(inner))
    })
}

/// The error with its causes, down to the operating system's. The outermost message of hyper's
/// client is left out, because it says nothing.
pub fn reasons(error: &BoxError) -> String {
    let mut text = String::new();
    let mut next: Option<&(dyn Error + 'static)> = Some(&**error);
    while let Some(error) = next {
        let reason = error.to_string();
        // Some errors already contain the message of their cause.
        if !error.is::<hyper_util::client::legacy::Error>() && !text.contains(&reason) {
            let separator = if text.is_empty() { "" } else { ": " };
            text = format!("{text}{separator}{reason}");
        }
        next = error.source();
    }
    text
}
