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

/// Shorter work, or a shorter wait for a cluster, is not shown.
const QUIET: Duration = Duration::from_secs(1);

static SHOWN: Mutex<Option<ProgressBar>> = Mutex::new(None);
static IS_LOGGING_IN: AtomicBool = AtomicBool::new(false);
/// Whether the line of [`with_activity`] may still appear.
static HAS_ACTIVITY: AtomicBool = AtomicBool::new(false);
static PAUSES: AtomicUsize = AtomicUsize::new(0);

/// Runs a command. After a second, and until its first result, a line says what it does, unless there is more exact progress.
pub(crate) fn with_activity<T>(activity: &'static str, command: impl FnOnce() -> T) -> T {
    if ProgressBar::no_length().is_hidden() {
        return command();
    }

    HAS_ACTIVITY.store(true, Ordering::SeqCst);
    thread::spawn(move || {
        let clock = Clock::system();
        let start_ms = clock.now_ms();

        thread::sleep(QUIET);
        while HAS_ACTIVITY.load(Ordering::SeqCst) {
            let seconds = (clock.now_ms() - start_ms) / 1000;
            show(format!("{activity}: {seconds} s"), || {
                HAS_ACTIVITY.load(Ordering::SeqCst) && PAUSES.load(Ordering::SeqCst) == 0
            });
            thread::sleep(EVERY);
        }
    });

    let result = command();
    end_activity();
    result
}

/// Removes that line for good. A result may end in the middle of a line, or reach the terminal later through a pipe.
pub(crate) fn end_activity() {
    if HAS_ACTIVITY.swap(false, Ordering::SeqCst) && PAUSES.load(Ordering::SeqCst) == 0 {
        remove();
    }
}

/// While it exists, the line of the activity leaves the terminal to other progress, or to a user who types.
pub(crate) struct Pause(());

impl Pause {
    pub(crate) fn new() -> Self {
        PAUSES.fetch_add(1, Ordering::SeqCst);
        remove();
        Self(())
    }
}

impl Drop for Pause {
    fn drop(&mut self) {
        remove();
        PAUSES.fetch_sub(1, Ordering::SeqCst);
    }
}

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
    // While this is locked, no line appears.
    let shown = shown();

    match &*shown {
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

    let _pause = Pause::new();
    let show_waits = async {
        let clock = Clock::system();
        clock.sleep(QUIET).await;

        loop {
            let names = match &awaited(cluster)[..] {
                [] => "the API server".to_owned(),
                names => names.join(", "),
            };
            show(format!("Waiting for {names}"), || true);
            clock.sleep(EVERY).await;
        }
    };
    tokio::select! {
        biased;
        result = read => result,
        never = show_waits => never,
    }
}

fn show(message: String, is_wanted: impl Fn() -> bool) {
    // While this is locked, no plugin starts, and no pause begins.
    let mut shown = shown();
    if IS_LOGGING_IN.load(Ordering::SeqCst) || !is_wanted() {
        return;
    }

    let line = shown.get_or_insert_with(|| {
        let style = ProgressStyle::with_template("{wide_msg}");
        ProgressBar::no_length().with_style(style.expect("the template is valid"))
    });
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
    let _pause = Pause::new();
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

    result.unwrap_or_else(|panic| std::panic::resume_unwind(panic))
}
