//! The past of one container of a workload, in all of its pods and for up to two weeks.

use flyball_manifest::scaled_workload::Input;

use super::StartRecord;
use super::cpu_use::CpuUse;
use super::memory::MemoryRecord;

/// By default, nothing is recorded.
#[derive(Clone, Debug, Default)]
pub struct ContainerRecord {
    /// Its CPU usage.
    pub cpu: Input<CpuUse>,
    /// Its working sets.
    pub memory: Input<MemoryRecord>,
    /// The highest memory of the program itself, in bytes. Unlike the working set, it has no page cache.
    pub peak_without_cache: Input<f64>,
    /// Its OOM kills, from the oldest.
    pub oom_kills: Input<Vec<OomKill>>,
    /// How it has started.
    pub start: Input<StartRecord>,
}

/// The end of a container that had too little memory.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct OomKill {
    /// In Unix seconds.
    pub at: i64,
    /// Its memory limit then, in bytes; `None` if it had none, or that is not recorded.
    pub limit: Option<f64>,
}
