//! Replicas of Prometheus behind one address. The API server sends each request to a random one. They scrape at different times, so
//! samples that belong together must come in one answer. One of them may also lack a time that the other has.

use flyball_client::prometheus::{Prometheus, QueryError, Series};

/// So many requests reach both of two replicas in 511 of 512 cases.
const TRIES: usize = 10;

/// Whether an address has several replicas.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Replicas {
    tries: usize,
}

impl Replicas {
    /// `query` is one for the time of a scrape, in which replicas differ. `at` is in Unix seconds.
    pub(crate) async fn detect(
        client: &Prometheus,
        query: &str,
        at: i64,
    ) -> Result<Self, QueryError> {
        let several = Self { tries: TRIES };
        let answers = several
            .ask(|| client.instant(query, Some(at)), |_| false)
            .await?;

        Ok(if answers.len() > 1 {
            several
        } else {
            Self { tries: 1 }
        })
    }

    /// Returns the first answer. If that is not whole, it adds the next one that differs.
    pub(crate) async fn ask<E, F: Future<Output = Result<Vec<Series>, E>>>(
        self,
        send: impl Fn() -> F,
        is_whole: impl Fn(&[Series]) -> bool,
    ) -> Result<Vec<Vec<Series>>, E> {
        let first = send().await?;

        if self.tries > 1 && !is_whole(&first) {
            for _ in 1..self.tries {
                let other = send().await?;
                if other != first {
                    return Ok(vec![first, other]);
                }
            }
        }
        Ok(vec![first])
    }
}
