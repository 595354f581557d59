//! The embedded API server through its service, in process and in virtual time.

mod application;
mod applies;
mod autoscalers;
mod client;
mod content;
mod deletion;
mod discovery;
mod gates;
mod objects;
mod policies;
mod quotas;
mod scale;
mod watches;
mod workloads;
mod world;
