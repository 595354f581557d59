//! Compares the embedded API server's workload controllers with the real kube-controller-manager: both sides
//! get the same requests and must end with the same objects.
//!
//! # What is compared
//!
//! Controllers may take different steps at different speeds. So the comparison waits until nothing
//! has changed on either side for a while ([`run`]), and then compares every object of the script's
//! namespace completely. There are no written expectations: the real objects are the
//! expectation. Differences that are allowed between two correct servers are removed first
//! ([`state`]).
//!
//! # Who replaces the kubelet
//!
//! Neither side has a kubelet. On the real side run etcd, kube-apiserver and
//! kube-controller-manager; on ours the embedded API server with all its controllers except the one that runs
//! pods (`Controllers::WithoutPodLife`). So pods stay Pending, and deleted pods stay, until the
//! runner sends the requests of a kubelet ([`kubelet`]), the same on both sides. It does so only
//! when both sides have settled in the same state, so that it chooses the same pods. If a script
//! lets it run all pods, it handles one at a time, and every state in between is compared. There is
//! no scheduler either; if a template names a node, its pods are bound from the start.

pub(crate) mod kubelet;
pub mod mirror;
pub mod random;
pub mod run;
pub mod script;
pub(crate) mod state;
