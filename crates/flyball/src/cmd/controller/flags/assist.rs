//! The flags that make `flyball controller` work alongside the built-in controller, and not in its place.

use flyball_hpa::assist::Way;

#[derive(Debug, clap::Args)]
pub(crate) struct AssistArgs {
    /// Select assist mode, and choose how it scales up early. `wake` makes the built-in controller sync at once, which needs
    /// Kubernetes 1.37; on older releases, add --manage-scale-down. `write` raises the replica count directly. The flags
    /// --horizontal-pod-autoscaler-* then describe the built-in controller
    #[arg(
        long,
        value_name = "WAY",
        num_args = 0..=1,
        require_equals = true,
        default_missing_value = "wake",
        conflicts_with_all = ["kinds", "take_over", "explain_events", "record"]
    )]
    pub(crate) assist: Option<Way>,

    /// In assist mode, scale down the autoscalers that have the annotation autoscaling.flyball.dev/manage-scale-down and
    /// behavior.scaleDown.selectPolicy: Disabled. Includes --idle-pods-first
    #[arg(long)]
    pub(crate) manage_scale_down: bool,
}
