//! Ctrl-C and SIGTERM. A server gets them as one token: the first asks everything to end, and the second ends the process at once.
//! Any other command ends at once, but first completes the files that it is writing, and removes its temporary copies.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, LazyLock, Mutex, Once};

use flyball_render::private_folder::remove_all_before_exit;
use tokio_util::sync::CancellationToken;

#[cfg(unix)]
use self::unix as system;
#[cfg(windows)]
use self::windows as system;

/// The exit code that shells report after Ctrl-C.
const INTERRUPTED: i32 = 130;

/// Whether the command reacts to the signals itself.
static HAS_TOKEN: AtomicBool = AtomicBool::new(false);

/// The number of the signal that has arrived; 0 if none has.
static ARRIVED: LazyLock<Arc<AtomicUsize>> = LazyLock::new(Arc::default);

/// Held while a signal must not end the process.
static BUSY: Mutex<()> = Mutex::new(());

/// A signal that arrives during `work` ends the process afterwards. So `work` must not wait for another process.
pub(crate) fn uninterrupted<T>(work: impl FnOnce() -> T) -> T {
    clean_up_on_signal();

    let busy = BUSY.lock();
    let result = work();
    drop(busy);

    // Otherwise the next call could take the lock before the thread that has got the signal.
    end_if_signalled();
    result
}

/// From now on, a signal removes the temporary copies before it ends the process.
pub(crate) fn clean_up_on_signal() {
    static START: Once = Once::new();

    START.call_once(|| {
        // If this fails, a signal still ends the process, and the copies are private.
        let _ = system::watch(&ARRIVED, end_if_signalled);
    });
}

/// Ends the process by the signal that has arrived, if any. Ctrl-C also ends kustomize and Helm, and a command that has gone on
/// without them must not look successful.
pub(crate) fn end_if_signalled() {
    let signal = ARRIVED.load(Ordering::SeqCst);

    if signal != 0 && !HAS_TOKEN.load(Ordering::SeqCst) {
        let _busy = BUSY.lock();
        remove_all_before_exit();
        system::end_by(signal as i32);
    }
}

/// A token that is cancelled when the process is asked to end.
pub(crate) fn stop_token() -> std::io::Result<CancellationToken> {
    let (mut interrupt, mut terminate) = system::listen()?;
    HAS_TOKEN.store(true, Ordering::SeqCst);

    let stop = CancellationToken::new();
    let asked = stop.clone();
    tokio::spawn(async move {
        // The first signal, and the second.
        for again in [false, true] {
            tokio::select! {
                biased;
                _ = interrupt.recv() => {}
                _ = terminate.recv() => {}
            }
            if again {
                remove_all_before_exit();
                std::process::exit(INTERRUPTED);
            }
            asked.cancel();
        }
    });
    Ok(stop)
}
