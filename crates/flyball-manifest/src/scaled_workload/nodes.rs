//! The size of the nodes on which a workload runs. A larger node may exist, but its labels or taints may keep these pods away.

use flyball_api::quantity::Quantity;
use serde::Deserialize as _;
use serde_json::Value;

/// What a node can allocate to pods.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodeSize {
    /// In thousandths of a core.
    pub cpu: i64,
    /// In bytes.
    pub memory: i64,
}

impl NodeSize {
    /// `None` if its status lacks either amount.
    pub(super) fn of_node(node: &Value) -> Option<Self> {
        let milli = |resource: &str| {
            let amount = Quantity::deserialize(&node["status"]["allocatable"][resource]);
            amount.ok().map(|amount| amount.milli_value())
        };
        Some(Self {
            cpu: milli("cpu")?,
            memory: milli("memory")? / 1000,
        })
    }
}
