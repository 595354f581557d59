//! Shows the progress of long work on a terminal. Prints nothing if stderr is not a terminal.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::Duration;

use flyball_clock::Clock;
use flyball_cluster::client::Cluster;
use flyball_cluster::client::waits::awaited;
use indicatif::{ProgressBar, ProgressStyle};

/// How often the line is updated.
const EVERY: Duration = Duration::from_millis(100);

/// A shorter wait for a cluster is not shown.
const QUIET: Duration = Duration::from_secs(1);

static SHOWN: Mutex<Option<ProgressBar>> = Mutex::new(None);
static IS_LOGGING_IN: AtomicBool = AtomicBool::new(false);

/// Leaves the terminal to a credential plugin, or takes it back.
pub(crate) fn make_way(is_logging_in: bool) {
    IS_LOGGING_IN.store(is_logging_in, Ordering::SeqCst);
    remove();
}

fn remove() {
    if let Some(bar) = shown().take() {
        bar.finish_and_clear();
    }
}

/// Takes the progress off the terminal while `print` runs, so that it doesn't stay between the results.
pub(crate) fn hidden_during<T>(print: impl FnOnce() -> T) -> T {
    let bar = shown().clone();

    match bar {
        Some(bar) => bar.suspend(print),
        None => print(),
    }
}

fn shown() -> MutexGuard<'static, Option<ProgressBar>> {
    SHOWN.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Runs `read`. If that takes long, a line says which responses of the cluster it waits for.
pub(crate) async fn while_reading<T>(cluster: &Cluster, read: impl Future<Output = T>) -> T {
    if ProgressBar::no_length().is_hidden() {
        return read.await;
    }

    let show = async {
        let clock = Clock::system();
        clock.sleep(QUIET).await;

        loop {
            show_wait(&awaited(cluster));
            clock.sleep(EVERY).await;
        }
    };
    let result = tokio::select! {
        biased;
        result = read => result,
        never = show => never,
    };

    remove();
    result
}

fn show_wait(names: &[String]) {
    // While this is locked, no plugin starts.
    let mut shown = shown();
    if IS_LOGGING_IN.load(Ordering::SeqCst) {
        return;
    }

    let line = shown.get_or_insert_with(|| {
        let style = ProgressStyle::with_template("Waiting for {wide_msg}");
        ProgressBar::no_length().with_style(style.expect("the template is valid"))
    });
    let message = match names {
        [] => "the API server".to_owned(),
        _ => names.join(", "),
    };
    if line.message() != message {
        line.set_message(message);
    }
}

/// Runs `work`, which counts the finished parts of `all`, and shows the count.
pub(crate) fn watch<T: Send>(
    what: &'static str,
    all: usize,
    work: impl FnOnce(&AtomicUsize) -> T + Send,
) -> T {
    let done = AtomicUsize::new(0);
    let bar = ProgressBar::new(all as u64).with_message(what);
    if let Ok(style) = ProgressStyle::with_template("{wide_bar} {pos} of {len} {msg}, {eta} left") {
        bar.set_style(style);
    }
    *shown() = Some(bar.clone());

    let result = thread::scope(|scope| {
        let work = scope.spawn(|| work(&done));
        while !work.is_finished() {
            bar.set_position(done.load(Ordering::Relaxed) as u64);
            thread::sleep(if bar.is_hidden() {
                Duration::from_millis(1)
            } else {
                EVERY
            });
        }
        work.join()
    });

    remove();
    result.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}
