//! The autoscaling API of Kubernetes as plain data: types, quantities, selectors, defaults, validation.
//!
//! Everything here is a pure function of its input: no client, no cache, no clock.
//!
//! Where to change what. Paths of other crates begin with their name, and commands follow `cargo xtask`.
//!
//! - How many pods a ResourceQuota allows: `pod/quota.rs`; `pod/quota/gather.rs` collects its inputs. Then run `suite diagnosis/quotas`.
//! - A pod's requests and limits: `pod/admitted.rs` adds them up, and `pod/running.rs` chooses the pod. Then add a form to `flyball-e2e`'s
//!   `pod_forms.rs`.
//!
//! # Example
//!
//! Read an autoscaler, give it the API server's defaults, and validate it:
//!
//! ```
//! use flyball_api::autoscaling::v2::HorizontalPodAutoscaler;
//! use flyball_api::defaults;
//! use flyball_api::validation::{Options, validate_create};
//!
//! let manifest = r#"{
//!     "metadata": {"name": "web", "namespace": "shop"},
//!     "spec": {
//!         "scaleTargetRef": {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"},
//!         "maxReplicas": 10
//!     }
//! }"#;
//! let mut hpa: HorizontalPodAutoscaler = serde_json::from_str(manifest)?;
//!
//! defaults::apply(&mut hpa);
//! assert_eq!(hpa.spec.min_replicas, Some(1));
//! assert!(validate_create(&hpa, &Options::default()).is_empty());
//!
//! hpa.spec.min_replicas = Some(20);
//! let problems = validate_create(&hpa, &Options::default());
//! assert_eq!(
//!     problems[0].to_string(),
//!     "spec.maxReplicas: Invalid value: 10: must be greater than or equal to `minReplicas`"
//! );
//! # Ok::<(), serde_json::Error>(())
//! ```

#![cfg_attr(
    not(test),
    warn(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        clippy::cast_possible_wrap,
        clippy::cast_precision_loss
    )
)]

pub mod autoscaling;
pub mod defaults;
pub mod deployer;
pub mod duration;
pub mod field;
pub mod field_selector;
pub mod gates;
mod go_json;
pub mod go_text;
mod input_error;
pub mod json;
pub mod keda;
pub mod kinds;
pub mod list;
pub mod meta;
pub mod metric_kind;
pub mod name;
pub mod object;
pub mod options;
pub mod pod;
pub mod printing;
pub mod protobuf;
pub mod quantity;
pub mod scale;
pub mod selector;
pub mod simulation;
pub mod strategy;
pub mod target;
pub mod time;
pub mod validation;
pub mod vertical;
pub mod wire;

pub use input_error::InputError;
